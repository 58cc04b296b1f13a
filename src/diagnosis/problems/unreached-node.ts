import { isOwnSide } from "../picture.ts";
import { defineProblem } from "../problem.ts";

export const unreachedNode = defineProblem({
  name: "unreached-node",
  severity: "warning",
  says: "sealwatch cannot connect to {node} of {cluster}: its machine or the network to it is down.",
  helps:
    "Look whether its machine runs. If it does, look at the network, the firewall and the name between sealwatch and {node}.",
  runbook: "lost-peer",
  alert: "VaultNodeUnreachable",
  settlesMs: 300_000,
  find: ({ nodes }) =>
    nodes.flatMap((node) =>
      node.contact === "unreached" && !isOwnSide(node) ? [{ node: node.name, detail: node.why.message }] : [],
    ),
});
