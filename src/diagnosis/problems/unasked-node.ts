import { isLocalFailure } from "../observation/observation.ts";
import { defineProblem } from "../evaluation/problem.ts";

export const unaskedNode = defineProblem({
  name: "unasked-node",
  severity: "warning",
  traits: { doctorRule: "reachable", failsDoctor: true },
  says: "sealwatch cannot ask {node} of {cluster}, and the fault seems to be on its own side: it is not known whether {node} runs.",
  helps:
    "Check sealwatch's DNS, network and node discovery: its log names the reason. Meanwhile ask {node} from another machine: `vault status -address=…`.",
  runbook: "lost-peer",
  alert: "VaultNodeUnreachable",
  settlesMs: 300_000,
  find: ({ nodes }) =>
    nodes.flatMap((node) =>
      node.contact === "unreached" && isLocalFailure(node) ? [{ node: node.name, detail: node.why.message }] : [],
    ),
});
