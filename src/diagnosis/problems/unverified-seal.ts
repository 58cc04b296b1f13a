import { adviceDuringRun, nodesOutsideSeal, UNVERIFIED_SEAL } from "../evaluation/intentional-seal.ts";
import { defineProblem, type Finding } from "../evaluation/problem.ts";

const STOP = "End the process of {node} from its host's console (SIGKILL if frozen), or power the host off.";

const HIDDEN: Finding = {
  says: "The seal of {cluster} may be incomplete: sealwatch cannot see every node.",
  helps: "Run `vault status` on each host, and stop the nodes that are not sealed. Confirm that in emergency-seal.",
};

/** A frozen or cut-off node keeps its keys in memory, and serves again with the tokens that it knew. */
export const unverifiedSeal = defineProblem({
  name: UNVERIFIED_SEAL,
  severity: "critical",
  traits: { doctorRule: "sealed", failsDoctor: true },
  says: "{node} may still be unsealed: it does not answer, and nobody has seen it sealed or stopped since {cluster} was sealed.",
  helps: [{ orders: "stop", isNeverWithheld: true, text: STOP }, "Then confirm that in emergency-seal."],
  runbook: "emergency-seal",
  alert: "VaultSealUnverified",
  settlesMs: 30_000,
  find: ({ last, nodes }) => {
    const operations = last.operations?.value;
    const { unverified, hasHiddenNodes } = nodesOutsideSeal(operations);
    const advice = adviceDuringRun(operations, {
      sealing: STOP,
      reopening: "Keep clients out until {node} is stopped, or has rejoined.",
    });
    const findings = unverified.map((node): Finding => {
      const isRunning = nodes.some(({ name, contact }) => name === node && contact === "silent");
      return { node, ...advice, ...(isRunning && { detail: "it accepts connections, so its process still runs" }) };
    });
    return hasHiddenNodes ? [...findings, HIDDEN] : findings;
  },
});
