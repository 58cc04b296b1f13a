import { diskFindings } from "../facts/machines.ts";
import { defineProblem, thresholdsOf } from "../evaluation/problem.ts";
import { isDiskFull } from "../evaluation/shortages.ts";

export const diskFull = defineProblem({
  name: "disk-full",
  severity: "critical",
  says: "A disk of {node} ({cluster}) is almost full: the node fails if it holds its data or only audit log.",
  helps:
    "Move rotated audit logs and old snapshots away, or enlarge the volume. Do not delete anything in Vault's data directory.",
  runbook: "disk-full",
  alert: "VaultDiskFull",
  hasOwnRule: true,
  settlesMs: 0,
  needs: ["machines"],
  explains: ["disk-low"],
  doubt: ({ last }) => last.machines?.value.failure,
  find: (state) => diskFindings(state.machines, (disk) => isDiskFull(disk, thresholdsOf(state))),
});
