import { hasConfirmedLeader } from "../observation/leader-status.ts";
import { reportedClusterId } from "../observation/observation.ts";
import { defineProblem } from "../evaluation/problem.ts";

export const balancerDown = defineProblem({
  name: "balancer-down",
  severity: "critical",
  traits: { recovery: "last", affectsRequests: true },
  says: "{cluster} has a leader, but its address {node} reaches no unsealed node.",
  helps: "Check the load balancer and its health check. The nodes need no restart.",
  runbook: "diagnose",
  alert: "VaultBalancerDown",
  settlesMs: 60_000,
  find: ({ last, leaderStatus, nodes }) =>
    (hasConfirmedLeader(leaderStatus) ? (last.balancers?.value ?? []) : []).flatMap((view) => {
      if (view.contact !== "answers")
        return view.why.reason === "rate-limited" ? [] : [{ node: view.name, detail: view.why.message }];
      const { state } = view.status;
      const ours = nodes.flatMap(({ membership, status }) =>
        membership === "ours" && status !== undefined ? [reportedClusterId(status)] : [],
      );
      if (ours.length > 0 && ![undefined, ...ours].includes(reportedClusterId(view.status)))
        return [{ node: view.name, detail: "the node behind it belongs to another cluster" }];
      return ["sealed", "uninitialized", "removed"].includes(state)
        ? [{ node: view.name, detail: `the node behind it is ${state}` }]
        : [];
    }),
});
