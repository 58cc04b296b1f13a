import { z } from "zod";
import { ceremonyPolicy } from "../../diagnosis/facts/ceremonies.ts";
import { FailureError } from "../../lib/failure.ts";
import type { Endpoint } from "../../vault/endpoint.ts";
import { rootAttempt, type RootAttempt } from "../../vault/endpoints/keys.ts";
import type { VaultNode } from "../../vault/node.ts";
import { defineCheck, type ActionContext } from "../action.ts";
import { nodeRead, unlessFailed } from "../shared/calls.ts";

/**
 * Tracks the generation of a root token. A ceremony that was finished and one that was cancelled look the same
 * afterwards. Only the status is read, and it holds no share, OTP or token.
 */
export const rootGeneration = defineCheck({
  name: "vault.root-generation",
  summary: "See how far the key holders are with a root token",
  input: z.strictObject({}),
  output: z.object({
    node: z.string().describe("The active node, which holds the ceremony in its memory."),
    address: z.string().describe("The API address of that node, for the commands of the key holders."),
    needs_login: z.boolean().describe("It refuses key holders who have no token."),
    seen: z.boolean().describe("sealwatch may read the status. If not, the next five values are 0, empty or false."),
    started: z.boolean().describe("A ceremony is open."),
    attempt: z
      .string()
      .describe(
        "Distinguishes one ceremony from the next: the first 8 characters of its nonce, which are too few to use it.",
      ),
    progress: z.int().describe("Shares entered so far."),
    required: z.int().describe("Shares that it takes."),
    pgp_key: z.string().describe("The last 16 digits of the PGP key for which the token is encrypted; empty with OTP."),
    closed: z.boolean().describe("Every node refuses key holders who have no token."),
    unclosed_names: z.array(z.string()).describe("Nodes that accept them, or did not answer."),
  }),
  sentence: (result) => {
    if (!result.seen) return "sealwatch may not read the status of root token generation.";
    return result.started
      ? `Root token generation: ${result.progress}/${result.required} key shares.`
      : "No root token is being generated.";
  },
  policy: ceremonyPolicy(["root-token"]),
  read: async (context) => {
    const { cluster } = context;
    const active = await cluster.activeNode(nodeRead(context));
    const [open, unclosed] = await Promise.all([
      readUnlessRefused(context, active, rootAttempt.withoutToken),
      findUnclosed(context),
    ]);
    const product = await cluster.product(nodeRead(context));
    const guarded = product === "vault" ? rootAttempt.vault : rootAttempt.openbao;
    const status = open === "refused" ? await readUnlessRefused(context, active, guarded) : open;
    return {
      node: active.name,
      address: active.address,
      needs_login: open === "refused",
      ...(status === "refused" ? UNSEEN : describe(status)),
      closed: unclosed.length === 0,
      unclosed_names: unclosed,
    };
  },
});

const UNSEEN = { seen: false, started: false, attempt: "", progress: 0, required: 0, pgp_key: "" };

function describe({ started, nonce, progress, required, pgpFingerprint }: RootAttempt) {
  const attempt = started ? nonce.slice(0, 8) : "";
  return { seen: true, started, attempt, progress, required, pgp_key: pgpFingerprint.slice(-16).toUpperCase() };
}

async function findUnclosed(context: ActionContext): Promise<string[]> {
  const names = await Promise.all(
    context.cluster.nodes.map(async (node) => {
      const readStatus = async () => await readUnlessRefused(context, node, rootAttempt.withoutToken);
      return (await unlessFailed(context, readStatus)) === "refused" ? [] : [node.name];
    }),
  );
  return names.flat();
}

/** Vault refuses with 403. OpenBao returns 405 where a path is switched off, and 404 where its version lacks it. */
async function readUnlessRefused(
  context: ActionContext,
  node: VaultNode,
  endpoint: Endpoint<RootAttempt>,
): Promise<RootAttempt | "refused"> {
  try {
    return await node.read(endpoint, nodeRead(context));
  } catch (error) {
    if (error instanceof FailureError && ["denied", "refused", "not-found"].includes(error.reason)) return "refused";
    throw error;
  }
}
