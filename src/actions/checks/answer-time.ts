import { z } from "zod";
import { SLOW_REQUEST_MS } from "../../diagnosis/evaluation/limits.ts";
import { defineCheck } from "../action.ts";
import { RESPONSE_TIME_POLICY, measureResponseTimes, type ReadOutcome, type TimedNode } from "../shared/audit.ts";

const Outcome = z.enum(["answered", "refused", "hung", "failed", "sealed", "silent"]);

/**
 * Times `sys/health`, which is not audited, and a small authenticated read, which is. If health responds while the read
 * hangs or fails, an audit device is probably broken. OpenBao's standbys serve such reads themselves and have their own
 * audit files.
 */
export const answerTime = defineCheck({
  name: "vault.answer-time",
  summary: "Time sys/health and a small audited read on every node",
  input: z.strictObject({
    reads: z.int().min(1).max(3).default(1).describe("How many reads to make in a row; the slowest counts."),
  }),
  output: z.object({
    node: z
      .string()
      .describe(
        "The active node, which `outcome`, the times, `fast` and `suspected` describe; empty if there is none.",
      ),
    outcome: Outcome.describe(
      "The result of its read. `hung`: no answer within 2 s. `failed`: a server error. `silent`: no node is active.",
    ),
    health_ms: z.number().describe("How long its `sys/health` took, which is not audited; 0 if no node is active."),
    answer_ms: z.number().describe("Its slowest read, or the wait for one that hung; 0 if no node is active."),
    fast: z.boolean().describe("Every read was answered, each in less than a second."),
    suspected: z
      .boolean()
      .describe("An audit device may be broken: health answers, but the read hung, failed, or took a second or more."),
    answered: z.array(z.string()).describe("Nodes that answered the read, even slowly or with a refusal."),
    hung: z
      .array(z.string())
      .describe("Nodes that did not answer the read within 2 s, without standbys that only forward it."),
    failed: z
      .array(z.string())
      .describe("Nodes that answered the read with a server error, without standbys that only forward it."),
    nodes: z
      .array(
        z.object({
          node: z.string().describe("Its name in the configuration."),
          active: z.boolean().describe("It is unsealed and not a standby."),
          health_ms: z.number().describe("How long its `sys/health` took; 0 if it did not answer."),
          outcome: Outcome.describe(
            "The result of its read. A `sealed` or `silent` node was not asked, or refused the read.",
          ),
          answer_ms: z.number().describe("Its slowest read, or the wait for one that hung; 0 if it was not asked."),
        }),
      )
      .describe("One entry for each configured node."),
  }),
  sentence: (result) =>
    result.node === ""
      ? "No active node to measure."
      : result.fast
        ? `${result.node} answers a read in ${result.answer_ms} ms.`
        : `Read on ${result.node}: ${result.outcome} after ${result.answer_ms} ms.`,
  policy: RESPONSE_TIME_POLICY,
  read: async (context, { reads }) => {
    const nodes = await Promise.all(
      context.cluster.nodes.map(async (node) => await measureResponseTimes(context, node, reads)),
    );
    const active = nodes.find((each) => each.active) ?? NO_ACTIVE_NODE;
    const own = nodes.filter(({ forwards }) => forwards !== true);
    const { node, outcome, health_ms, answer_ms } = active;
    return {
      node,
      outcome,
      health_ms,
      answer_ms,
      fast: outcome === "answered" && answer_ms < SLOW_REQUEST_MS.page,
      suspected:
        outcome === "hung" || outcome === "failed" || (outcome === "answered" && answer_ms >= SLOW_REQUEST_MS.page),
      answered: named(nodes, "answered", "refused"),
      hung: named(own, "hung"),
      failed: named(own, "failed"),
      nodes,
    };
  },
});

function named(nodes: readonly TimedNode[], ...outcomes: readonly ReadOutcome[]): string[] {
  return nodes.filter(({ outcome }) => outcomes.includes(outcome)).map(({ node }) => node);
}

const NO_ACTIVE_NODE: TimedNode = { node: "", active: false, health_ms: 0, outcome: "silent", answer_ms: 0 };
