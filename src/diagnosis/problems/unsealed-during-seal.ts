import { adviceDuringRun, nodesOutsideSeal, UNSEALED_DURING_SEAL } from "../evaluation/intentional-seal.ts";
import { defineProblem } from "../evaluation/problem.ts";

/** An OpenBao node serves reads alone, and a Vault node as soon as a quorum is unsealed. */
export const unsealedDuringSeal = defineProblem({
  name: UNSEALED_DURING_SEAL,
  severity: "critical",
  traits: { doctorRule: "sealed", failsDoctor: true },
  says: "{node} is unsealed, although {cluster} is meant to be sealed: stolen tokens may work there.",
  helps:
    "Close {node} with emergency-seal, and find out what unsealed it. If the incident is over, lift the seal with reopen-after-seal.",
  runbook: "emergency-seal",
  alert: "VaultUnsealedDuringSeal",
  settlesMs: 0,
  find: ({ last }) => {
    const operations = last.operations?.value;
    const advice = adviceDuringRun(operations, {
      sealing: "Close {node} now, as the open run says.",
      reopening: "Lock clients out now, or close {node} again with emergency-seal.",
    });
    return nodesOutsideSeal(operations).unsealed.map((node) => ({ node, ...advice }));
  },
});
