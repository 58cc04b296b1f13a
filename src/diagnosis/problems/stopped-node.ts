import { defineProblem } from "../problem.ts";

export const stoppedNode = defineProblem({
  name: "stopped-node",
  severity: "warning",
  says: "{node} of {cluster} does not run: its machine answers, and nothing listens at its port.",
  helps: [
    "Read the end of its log.",
    { orders: "unseal", text: "Start it with the data that it has." },
    "With auto-unseal it may end again and again because its key service is away: then fix that first.",
  ],
  runbook: "lost-peer",
  alert: "VaultNodeUnreachable",
  // Time for a machine to be upgraded or rebooted.
  settlesMs: 300_000,
  find: ({ nodes }) => nodes.flatMap(({ name, contact }) => (contact === "closed" ? [{ node: name }] : [])),
});
