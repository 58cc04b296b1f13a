import { isAllOpen, type Seal } from "../facts/operations.ts";
import { ON_PURPOSE, sealSentence, sealsInForce } from "../on-purpose.ts";
import { defineProblem, type Finding } from "../problem.ts";

const NO_START = "Do not start or restart a node with auto-unseal.";
const TO_LIFT = "When the incident is over, lift the seal with reopen-after-seal.";

/** Known from the recorded call, whichever runbook made it. */
export const sealedOnPurpose = defineProblem({
  name: ON_PURPOSE,
  severity: "critical",
  traits: { doctorRule: "sealed", failsDoctor: true },
  says: "Sealed on purpose. Do not unseal.",
  helps: `${NO_START} ${TO_LIFT}`,
  forbids: { unseal: "{node} was sealed on purpose", "peers.json": "the sealed nodes have their data" },
  runbook: "reopen-after-seal",
  alert: "VaultNodeSealed",
  hasOwnRule: true,
  settlesMs: 0,
  doubt: (seen) => (isAllOpen(seen) ? undefined : seen.last.operations?.value.unread),
  find: (seen) =>
    sealsInForce(seen.last.operations?.value).map((seal) => ({
      ...(seal.node !== undefined && { node: seal.node }),
      since: seal.at,
      says: sealSentence(seal, seen.at),
      ...adviceOn(seal),
    })),
});

function adviceOn({ by, run, reopening }: Seal): Finding {
  if (reopening === undefined) return { helps: `Ask ${by} (${run}). ${NO_START} ${TO_LIFT}` };
  return { helps: `Unseal only when ${reopening.run} asks for it.`, forbids: {} };
}
