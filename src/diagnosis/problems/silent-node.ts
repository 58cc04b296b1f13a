import { defineProblem } from "../evaluation/problem.ts";
import { withWorkingStorage } from "../observation/storage-errors.ts";

export const silentNode = defineProblem({
  name: "silent-node",
  severity: "warning",
  traits: { doctorRule: "reachable", failsDoctor: true },
  says: "{node} of {cluster} accepts connections, but times out: it is busy or hangs, or the network is slow. It still has its data.",
  helps: "Check its <log>log, </log>disk and CPU. Do not remove it.",
  forbids: { remove: "{node} times out, but is not lost", "peers.json": "{node} times out, but is not lost" },
  runbook: "lost-peer",
  alert: "VaultNodeUnreachable",
  settlesMs: 300_000,
  find: (state) =>
    withWorkingStorage(state).flatMap(({ name, contact }) => (contact === "silent" ? [{ node: name }] : [])),
});
