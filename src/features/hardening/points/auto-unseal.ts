import {
  evaluateNodes,
  binaryOf,
  type Evidence,
  type NodeAssessment,
  type HardeningPoint,
  type FixStep,
} from "../point.ts";
import type { NodeReading } from "../read-nodes.ts";

/** A restarted node unseals without people. */
export const autoUnseal: HardeningPoint = {
  name: "auto-unseal",
  evaluate: (evidence) => evaluateNodes(evidence, evaluateNode, fixSteps(evidence)),
};

function evaluateNode({ seal }: NodeReading): NodeAssessment {
  if ("why" in seal) return ["unknown", seal.why];
  const { type, recoverySeal, migration, initialized } = seal.value;
  if (!initialized) return ["unknown", "it is uninitialized"];
  if (migration) return ["unknown", "a seal migration is under way"];
  if (type !== "shamir") return ["good", `the ${type} seal unseals it`];
  // Some versions name the type of the recovery keys here.
  return recoverySeal ? ["good", "it unseals by itself"] : ["bad", "it needs key shares after every restart"];
}

const TRANSIT = `seal "transit" {
  address = "<TRANSIT_ADDRESS>"
  token = "<TRANSIT_TOKEN>"
  mount_path = "transit/"
  key_name = "<TRANSIT_KEY>"
}`;

function fixSteps(evidence: Evidence): readonly FixStep[] {
  return [
    {
      text: "Follow the runbook seal-migration, which takes a snapshot first and watches each node. Afterwards the cluster and its new snapshots are lost if the key is.",
    },
    {
      text: "One node at a time, standbys first, add your KMS's seal, such as this one, and restart:",
      config: TRANSIT,
    },
    {
      text: "Then the key holders each run this against that node:",
      command: `${binaryOf(evidence)} operator unseal -migrate`,
    },
  ];
}
