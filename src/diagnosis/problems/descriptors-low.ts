import { defineProblem } from "../evaluation/problem.ts";

const MAX_USED = 0.8;

/** Once the limit is reached, the problem becomes `unreachable-leader`. */
export const descriptorsLow = defineProblem({
  name: "descriptors-low",
  severity: "warning",
  says: "{node}, the leader of {cluster}, is running out of file descriptors. At the limit it accepts no new connections.",
  helps:
    "Raise the limit with `prlimit --pid PID --nofile=65536`, and in its unit or container. `ss -tn` on its host shows which client leaves connections open.",
  runbook: "diagnose",
  alert: "VaultDescriptorsLow",
  settlesMs: 60_000,
  needs: ["processes"],
  find: ({ processes: { leader, byNode } }) => {
    const { openFiles = 0, maxFiles = Infinity } = byNode[leader] ?? {};
    return openFiles > maxFiles * MAX_USED ? [{ node: leader, detail: `${openFiles} of ${maxFiles} are open` }] : [];
  },
});
