import { diskFindings } from "../facts/machines.ts";
import { defineProblem, thresholdsOf } from "../evaluation/problem.ts";
import { isDiskLow } from "../evaluation/shortages.ts";

export const diskLow = defineProblem({
  name: "disk-low",
  severity: "warning",
  says: "A disk of {node} ({cluster}) is filling up.",
  helps:
    "Rotate audit logs, move old snapshots away or enlarge the volume. Do not delete anything in Vault's data directory.",
  runbook: "disk-full",
  alert: "VaultDiskLow",
  hasOwnRule: true,
  settlesMs: 0,
  needs: ["machines"],
  doubt: ({ last }) => last.machines?.value.failure,
  find: (state) => diskFindings(state.machines, (disk) => isDiskLow(disk, thresholdsOf(state))),
});
