import { isLocalFailure } from "../observation/observation.ts";
import { defineProblem } from "../evaluation/problem.ts";

export const unreachedNode = defineProblem({
  name: "unreached-node",
  severity: "warning",
  traits: { doctorRule: "reachable", failsDoctor: true },
  says: "sealwatch cannot connect to {node} of {cluster}: its machine or the network to it is down.",
  helps:
    "Check whether its machine is running. If it is, check the network, firewall and DNS between sealwatch and {node}.",
  runbook: "lost-peer",
  alert: "VaultNodeUnreachable",
  settlesMs: 300_000,
  find: ({ nodes }) =>
    nodes.flatMap((node) =>
      node.contact === "unreached" && !isLocalFailure(node) ? [{ node: node.name, detail: node.why.message }] : [],
    ),
});
