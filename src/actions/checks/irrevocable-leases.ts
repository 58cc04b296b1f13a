import { z } from "zod";
import { defineCheck } from "../action.ts";
import { formatCount } from "../sentence.ts";
import { nodeRead } from "../shared/calls.ts";
import {
  describeErrors,
  IRREVOCABLE_POLICY,
  listIrrevocable,
  readCountedMounts,
  requireMount,
} from "../shared/irrevocable.ts";

const SHOWN_MOUNTS = 10;

/** Vault responds from memory, so this is cheap. It sees only the namespace of sealwatch's token. */
export const irrevocableLeases = defineCheck({
  name: "vault.irrevocable-leases",
  summary: "Read why a mount's leases are irrevocable",
  input: z.strictObject({
    mount: z
      .string()
      .default("")
      .describe("The mount's path or accessor; if empty, the mount with the most irrevocable leases."),
  }),
  output: z.object({
    node: z.string().describe("The active node, which has counted."),
    mount: z.string().describe("The mount's path, or its accessor if it has been removed."),
    leases: z.int().describe("How many of its leases Vault gave up revoking."),
    errors: z
      .string()
      .describe(
        "Their errors at the time when Vault gave up, as a list with one example for each of five kinds at most. Passwords in connection strings are hidden.",
      ),
    elsewhere: z.int().describe("How many irrevocable leases the other mounts have."),
    other_mounts: z.array(z.string()).describe("The ten of these with the most, each with its number: `aws/ (3)`."),
  }),
  sentence: (result) =>
    result.leases + result.elsewhere === 0
      ? "No irrevocable leases."
      : `${formatCount(result.leases, "irrevocable lease")} on ${result.mount}, ${result.elsewhere} on other mounts.`,
  policy: IRREVOCABLE_POLICY,
  read: async (context, { mount: wanted }) => {
    const active = await context.cluster.activeNode(nodeRead(context));
    const mounts = await readCountedMounts(context, active);
    const mount = wanted === "" && mounts[0] !== undefined ? mounts[0] : requireMount(mounts, wanted);
    const listed = await listIrrevocable(context, active, mount);
    const unlisted = mount.irrevocable - listed.length;
    const errors = [
      ...describeErrors(listed.map(({ error }) => error)),
      ...(unlisted > 0 ? [`${unlisted} that Vault did not list`] : []),
    ];
    const others = mounts.filter((other) => other !== mount && other.irrevocable > 0);
    return {
      node: active.name,
      mount: mount.name,
      leases: mount.irrevocable,
      errors: errors.map((line) => `- ${line}`).join("\n"),
      elsewhere: others.reduce((sum, { irrevocable }) => sum + irrevocable, 0),
      other_mounts: others.slice(0, SHOWN_MOUNTS).map(({ name, irrevocable }) => `${name} (${irrevocable})`),
    };
  },
});
