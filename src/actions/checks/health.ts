import { z } from "zod";
import type { SysHealth } from "../../vault/endpoints/health.ts";
import { defineCheck } from "../action.ts";
import { readNodeState } from "../shared/nodes.ts";

const NO_RESPONSE = { status_code: 0, initialized: false, sealed: false, standby: false, removed: false, version: "" };

/** A node that does not respond is a result, not a failure. */
export const health = defineCheck({
  name: "vault.health",
  summary: "Read a node's health",
  input: z.strictObject({ node: z.string().describe("The configured name of the node to ask.") }),
  output: z.object({
    reachable: z
      .boolean()
      .describe("The node answered with its health. If not, the other values are false, 0 or empty, and mean nothing."),
    unsealed: z.boolean().describe("The node is reachable, initialised, not removed and not sealed."),
    status_code: z.int().describe("The HTTP status of its `sys/health`; 0 if the node did not answer."),
    initialized: z.boolean().describe("The node holds a cluster's data."),
    sealed: z.boolean().describe("The node says that it is sealed. To know that it is not, read `unsealed`."),
    standby: z.boolean().describe("The node says that it is not the active one, which a sealed node says too."),
    removed: z
      .boolean()
      .describe("The node was removed from raft. Vault 1.19 and newer report this; OpenBao does not."),
    version: z.string().describe("The server's version as it reports it: `1.21.2`, `1.21.2+ent`."),
  }),
  sentence: (result, { node }) => {
    if (!result.reachable) return `${node} is unreachable.`;
    if (result.removed) return `${node} was removed from the cluster.`;
    if (!result.initialized) return `${node} is not initialized.`;
    return result.unsealed ? `${node} is unsealed, ${result.standby ? "standby" : "active"}.` : `${node} is sealed.`;
  },
  policy: [],
  read: async (context, { node: name }) => {
    const { state, health, failure } = await readNodeState(context, context.cluster.node(name));
    if (state === "unknown" && failure !== undefined) throw failure;
    return { reachable: health !== undefined, unsealed: state === "unsealed", ...describe(health) };
  },
});

function describe(health: SysHealth | undefined) {
  if (health === undefined) return NO_RESPONSE;
  return {
    status_code: health.statusCode,
    initialized: health.initialized,
    sealed: health.sealed,
    standby: health.standby,
    removed: health.removedFromCluster ?? false,
    version: health.version,
  };
}
