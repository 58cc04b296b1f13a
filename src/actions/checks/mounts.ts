import { z } from "zod";
import { isCoreMount } from "../../diagnosis/clients/probe-mount.ts";
import { defineCheck } from "../action.ts";
import { formatCount } from "../sentence.ts";
import { ALL_MOUNTS_POLICY, ALL_MOUNTS_WITHIN_MS, notChecked, readAllMounts } from "../shared/all-mounts.ts";
import { nodeRead } from "../shared/calls.ts";

/** A server whose plugin is missing still becomes active and lists the mount, but every request to it fails. */
export const mounts = defineCheck({
  name: "vault.mounts",
  summary: "Check that the plugin of every mount has loaded",
  input: z.strictObject({}),
  output: z.object({
    loaded: z.int().describe("How many secrets engines and auth methods run on the active node."),
    failed: z.array(z.string()).describe("The paths of those whose plugin did not load: `auth/ldap/`, `team/aws/`."),
    unchecked: z
      .array(z.string())
      .describe("API paths that could not be read, and mounts whose state is not reported."),
    summary: z.string().describe("All of that in sentences."),
  }),
  sentence: ({ summary }) => summary,
  policy: ALL_MOUNTS_POLICY,
  readWithinMs: ALL_MOUNTS_WITHIN_MS,
  read: async (context) => {
    const { mounts: all, unread } = await readAllMounts(context, await context.cluster.activeNode(nodeRead(context)));
    const paths = (state: "none" | undefined): string[] =>
      all
        .filter((mount) => mount.running === state && !isCoreMount(mount))
        .map(({ path }) => path)
        .sort();
    const [failed, unknown] = [paths("none"), paths(undefined)];
    const loaded = all.length - failed.length - unknown.length;
    const unchecked = [...unread, ...unknown];
    const fine = loaded === 0 ? "sealwatch cannot read the mounts." : `${formatCount(loaded, "mount")} loaded.`;
    const found = failed.length > 0 ? `${failed.join(", ")} did not load.` : fine;
    return { loaded, failed, unchecked, summary: `${found}${notChecked(unchecked)}` };
  },
});
