import { defineProblem, thresholdsOf } from "../evaluation/problem.ts";
import { isMemoryLow, memoryPercent } from "../evaluation/shortages.ts";

export const memoryLow = defineProblem({
  name: "memory-low",
  severity: "warning",
  says: "The machine of {node} ({cluster}) is running out of memory.",
  helps: "Find the process that holds the memory. If it is Vault, check the number of leases.",
  runbook: "diagnose",
  alert: "VaultMemoryLow",
  hasOwnRule: true,
  settlesMs: 900_000,
  needs: ["machines"],
  doubt: ({ last }) => last.machines?.value.failure,
  find: (state) =>
    state.machines.machines.flatMap(({ node, memory }) =>
      memory !== undefined && isMemoryLow(memory, thresholdsOf(state))
        ? [{ node, detail: `${Math.round(memoryPercent(memory))} % in use` }]
        : [],
    ),
});
