import { z } from "zod";
import { usesAutoUnseal } from "../../diagnosis/observation/node-state.ts";
import { defineCheck } from "../action.ts";
import { nodeRead } from "../shared/calls.ts";

export const sealStatus = defineCheck({
  name: "vault.seal-status",
  summary: "Read a node's seal status",
  input: z.strictObject({
    node: z.string().describe("The configured name of the node to ask. The check fails if it does not answer."),
  }),
  output: z.object({
    address: z.string().describe("The node's own API address, for commands that operators type."),
    sealed: z.boolean().describe("The node cannot read its storage, and serves no secrets."),
    initialized: z.boolean().describe("The node holds a cluster's data."),
    type: z
      .string()
      .describe(
        "The kind of seal, such as `shamir`, `transit` or `awskms`. Older servers say `shamir` with auto-unseal too.",
      ),
    auto_unseal: z
      .boolean()
      .describe(
        "The node unseals itself; its shares are recovery keys, which cannot unseal it. Use this rather than `type`.",
      ),
    threshold: z.int().describe("How many key shares are needed; with `auto_unseal`, how many recovery keys."),
    shares: z.int().describe("How many key shares or recovery keys were handed out."),
    progress: z.int().describe("How many shares have been given to this node in the current attempt to unseal it."),
    nonce: z
      .string()
      .describe(
        "The id of that attempt. It changes when the unseal is restarted, and is empty before the first share.",
      ),
    attempt: z
      .string()
      .describe(
        "The first 8 characters of `nonce`, for display. When it changes, the shares given so far no longer count.",
      ),
    recovery_seal: z.boolean().describe("The node reports that its shares are recovery keys."),
    migration: z.boolean().describe("A migration to another seal is pending."),
    version: z.string().describe("The server's version as it reports it: `1.21.2`, `1.21.2+ent`."),
  }),
  sentence: (result, { node }) => {
    if (!result.initialized) return `${node} is not initialized.`;
    if (!result.sealed) return `${node} is unsealed.`;
    if (result.auto_unseal && !result.migration) return `${node} is sealed, and uses auto-unseal.`;
    return `${node} is sealed${result.migration ? ", with a seal migration pending" : ""}. Unseal progress ${result.progress}/${result.threshold}.`;
  },
  policy: [],
  read: async (context, { node: name }) => {
    const node = context.cluster.node(name);
    const status = await node.sealStatus(nodeRead(context));
    return {
      address: node.address,
      sealed: status.sealed,
      initialized: status.initialized,
      type: status.type,
      auto_unseal: usesAutoUnseal(status),
      threshold: status.threshold,
      shares: status.shares,
      progress: status.progress,
      nonce: status.nonce,
      attempt: status.nonce.slice(0, 8),
      recovery_seal: status.recoverySeal,
      migration: status.migration,
      version: status.version,
    };
  },
});
