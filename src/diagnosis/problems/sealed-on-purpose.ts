import { areAllUnsealed, type Seal } from "../facts/operations.ts";
import {
  incompleteSealSentence,
  SEALED_ON_PURPOSE,
  sealSentence,
  sealsInForce,
} from "../evaluation/intentional-seal.ts";
import { defineProblem, type Finding } from "../evaluation/problem.ts";

const NO_START = "<auto-unseal>Do not start or restart a node with auto-unseal. </auto-unseal>";
const TO_LIFT = "When the incident is over, lift the seal with reopen-after-seal.";

/** This is known from the recorded runs, whichever runbook sealed the cluster. */
export const sealedOnPurpose = defineProblem({
  name: SEALED_ON_PURPOSE,
  severity: "critical",
  traits: { doctorRule: "sealed", failsDoctor: true },
  says: "Sealed on purpose. Do not unseal.",
  helps: `${NO_START}${TO_LIFT}`,
  forbids: { unseal: "{node} was sealed on purpose", "peers.json": "the sealed nodes have their data" },
  runbook: "reopen-after-seal",
  alert: "VaultNodeSealed",
  hasOwnRule: true,
  settlesMs: 0,
  doubt: (state) => (areAllUnsealed(state) ? undefined : state.last.operations?.value.unread),
  find: (state) =>
    sealsInForce(state.last.operations?.value).map((seal) => ({
      ...(seal.node !== undefined && { node: seal.node }),
      since: seal.at,
      says: [sealSentence(seal, state.at), incompleteSealSentence(state.last.operations?.value) ?? []].flat().join(" "),
      ...adviceOn(seal),
    })),
});

function adviceOn({ by, run, reopening }: Seal): Finding {
  if (reopening === undefined) return { helps: `Ask ${by} (${run}). ${NO_START}${TO_LIFT}` };
  return { helps: `Unseal only when ${reopening.run} asks for it.`, forbids: {} };
}
