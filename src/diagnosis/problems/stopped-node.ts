import { defineProblem } from "../problem.ts";

export const stoppedNode = defineProblem({
  name: "stopped-node",
  severity: "warning",
  traits: { doctorRule: "reachable", failsDoctor: true },
  says: "{node} of {cluster} is not running: its host answers, but nothing listens on its port.",
  helps: [
    "Read the end of its log.<auto-unseal> With auto-unseal it exits at every start while its KMS is unavailable: fix that first.</auto-unseal>",
    { orders: "unseal", text: "Start it with the data that it has." },
  ],
  runbook: "lost-peer",
  alert: "VaultNodeUnreachable",
  // Time for a machine to be upgraded or rebooted.
  settlesMs: 300_000,
  find: ({ nodes }) => nodes.flatMap(({ name, contact }) => (contact === "closed" ? [{ node: name }] : [])),
});
