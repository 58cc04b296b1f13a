import { z } from "zod";
import { parseVersion } from "../../vocabulary/version.ts";
import { defineCheck, type ActionContext } from "../action.ts";
import { ALL_MOUNTS_POLICY, ALL_MOUNTS_WITHIN_MS, notChecked, readAllMounts } from "../shared/all-mounts.ts";
import { nodeRead } from "../shared/calls.ts";
import { readNodeStates } from "../shared/nodes.ts";

/** Features that OpenBao 2.7 has only as external plugins. `openldap` is the older name of the LDAP secrets engine. */
const SEALS: ReadonlySet<string> = new Set(["alicloudkms", "awskms", "azurekeyvault", "gcpckms", "ocikms", "pkcs11"]);
const PLUGINS: ReadonlySet<string> = new Set(["kerberos", "ldap", "openldap", "radius"]);

export const removedFeatures = defineCheck({
  name: "vault.removed-features",
  summary: "Look for what is in use and OpenBao 2.7 removed",
  input: z.strictObject({
    target: z
      .string()
      .refine((text) => parseVersion(text) !== undefined, "a version like 2.7.2")
      .describe("The version that is to be installed."),
  }),
  output: z.object({
    applies: z.boolean().describe("It is OpenBao, and the upgrade crosses 2.7. If not, nothing else is read."),
    found: z.boolean().describe("One of `seal`, `storage` and `mounts` is not empty."),
    seal: z.string().describe("The seal's type, if it needs a KMS plugin. Whether it has one already is not checked."),
    storage: z.string().describe("The storage's type, if it was removed."),
    mounts: z.array(z.string()).describe("The paths of the mounts whose built-in plugin was removed."),
    unchecked: z.array(z.string()).describe("What could not be read, such as a path that the token's policy lacks."),
    summary: z.string().describe("All of that in sentences, with what to do."),
  }),
  sentence: ({ summary }) => summary,
  policy: ALL_MOUNTS_POLICY,
  readWithinMs: ALL_MOUNTS_WITHIN_MS,
  read: async (context, { target }) => {
    if (!(await crossesRemoval(context, target))) {
      const summary = "Does not apply: this upgrade does not cross OpenBao 2.7.";
      return { applies: false, found: false, seal: "", storage: "", mounts: [], unchecked: [], summary };
    }
    const used = await readUsedFeatures(context);
    const advice = adviceFor(used);
    const summary = `${advice || "Found nothing in use that OpenBao 2.7 removed."}${notChecked(used.unchecked)}`;
    return { applies: true, found: advice !== "", ...used, summary };
  },
});

/** Pre-releases of 2.7 count, and a version that cannot be read does not. */
function hasRemoval(version: string): boolean {
  const [major = 0, minor = 0] = parseVersion(version)?.numbers ?? [];
  return major > 2 || (major === 2 && minor >= 7);
}

async function crossesRemoval(context: ActionContext, target: string): Promise<boolean> {
  if (!hasRemoval(target) || (await context.cluster.product(nodeRead(context))) === "vault") return false;
  return (await readNodeStates(context)).some(({ health }) => !hasRemoval(health?.version ?? ""));
}

type UsedFeatures = {
  readonly seal: string;
  readonly storage: string;
  readonly mounts: string[];
  readonly unchecked: string[];
};

async function readUsedFeatures(context: ActionContext): Promise<UsedFeatures> {
  const active = await context.cluster.activeNode(nodeRead(context));
  const { type, recoverySeal, storageType } = await active.sealStatus(nodeRead(context));
  const { mounts, unread } = await readAllMounts(context, active);
  return {
    seal: SEALS.has(type) ? type : "",
    storage: storageType === "file" ? storageType : "",
    mounts: mounts
      .filter((mount) => PLUGINS.has(mount.type ?? "") && mount.running !== "external")
      .map(({ path }) => path)
      .sort(),
    // Before 2.4, an auto-unsealed node reports the type of its recovery seal.
    unchecked: [...(recoverySeal && type === "shamir" ? ["the type of auto-unseal"] : []), ...unread],
  };
}

function adviceFor({ seal, storage, mounts }: UsedFeatures): string {
  const sentences = [
    seal !== "" && `OpenBao 2.7 does not start with the ${seal} seal unless its KMS plugin is configured.`,
    mounts.length > 0 && `OpenBao 2.7 needs an external plugin for ${mounts.join(", ")}, or requests there fail.`,
    storage !== "" && `OpenBao 2.7 has no ${storage} storage: move the data with \`bao operator migrate\` first.`,
  ];
  return sentences.filter((sentence) => sentence !== false).join(" ");
}
