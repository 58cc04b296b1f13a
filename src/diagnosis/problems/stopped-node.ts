import { defineProblem } from "../problem.ts";

/** Its machine answers, and nothing listens at its port. */
export const stoppedNode = defineProblem({
  name: "stopped-node",
  severity: "warning",
  says: "{node} of {cluster} does not run: its machine answers, and nothing listens at its port.",
  helps:
    "Read the end of its log, and start it with the data that it has. With auto-unseal it may end again and again because its key service is away: then mend that first.",
  runbook: "lost-peer",
  alert: "VaultNodeUnreachable",
  // A machine that is upgraded or started anew.
  settlesMs: 300_000,
  find: ({ nodes }) => nodes.flatMap(({ name, contact }) => (contact === "closed" ? [{ node: name }] : [])),
});
