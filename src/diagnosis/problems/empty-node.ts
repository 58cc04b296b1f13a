import { defineProblem } from "../evaluation/problem.ts";

export const emptyNode = defineProblem({
  name: "empty-node",
  severity: "warning",
  traits: { doctorRule: "sealed", failsDoctor: true },
  says: "{node} of {cluster} has no data: it has not joined the cluster.",
  helps: [
    "Do not initialise it: that would make a second cluster.",
    { orders: "start", text: "If it had data before, reattach its volume." },
    "If it is new, it joins by itself when its `retry_join` names a running node.",
  ],
  runbook: "sealed-node",
  alert: "VaultNodeEmpty",
  settlesMs: 120_000,
  find: ({ nodes }) =>
    nodes.some(({ contact, status }) => contact !== "answers" || status.state !== "uninitialized")
      ? nodes.flatMap(({ name, status }) => (status?.state === "uninitialized" ? [{ node: name }] : []))
      : [],
});
