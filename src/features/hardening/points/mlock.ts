import { formatBytes } from "../../../lib/bytes.ts";
import { evaluateNodes, type Evidence, type NodeAssessment, type HardeningPoint, type FixStep } from "../point.ts";
import type { NodeReading } from "../read-nodes.ts";

/**
 * Keys cannot be written to swap. mlock is only one way to that: OpenBao has none, and with raft it would hold the whole
 * database in memory, so there the swap goes instead.
 */
export const mlock: HardeningPoint = {
  name: "mlock",
  evaluate: (evidence) => evaluateNodes(evidence, evaluateNode, fixSteps(evidence)),
};

function evaluateNode({ settings, swapBytes }: NodeReading): NodeAssessment {
  if ("value" in settings && settings.value.locksMemory) return ["good", "its memory is locked"];
  if ("why" in swapBytes) return ["unknown", swapBytes.why];
  if (swapBytes.value === 0) return ["good", "its machine has no swap"];
  const swap = `its machine has ${formatBytes(swapBytes.value)} of swap`;
  return "why" in settings
    ? ["unknown", `${swap}, and mlock is not known (${settings.why})`]
    : ["bad", `its memory is not locked, and ${swap}`];
}

function fixSteps(evidence: Evidence): readonly FixStep[] {
  return [
    {
      text: "Check that each of these machines has the memory for it, turn swap off, and remove it from /etc/fstab:",
      command: "sudo swapoff -a",
    },
    aboutMlock(evidence),
    { text: "Encrypted swap, or MemorySwapMax=0 for the service, protects too, but sealwatch sees neither." },
  ];
}

function aboutMlock({ product, nodes }: Evidence): FixStep {
  if (product === "openbao") return { text: "OpenBao has no mlock to switch on." };
  if (nodes.some(({ seal }) => "value" in seal && seal.value.storageType === "raft"))
    return { text: "Leave disable_mlock = true: with raft, mlock holds the whole database in memory." };
  return { text: "Or give the process CAP_IPC_LOCK, set this and restart it:", config: "disable_mlock = false" };
}
