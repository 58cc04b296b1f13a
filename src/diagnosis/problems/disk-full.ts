import { fullDisks } from "../facts/machines.ts";
import { defineProblem, thresholdsOf } from "../evaluation/problem.ts";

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
  find: (state) => {
    const { diskFullPercent, diskFullFreeGibibytes } = thresholdsOf(state);
    return fullDisks(state.machines, diskFullPercent, diskFullFreeGibibytes * 2 ** 30);
  },
});
