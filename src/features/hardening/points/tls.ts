import { evaluateNodes, type NodeAssessment, type HardeningPoint, type FixStep } from "../point.ts";
import type { NodeReading } from "../read-nodes.ts";

const FIX_STEPS: readonly FixStep[] = [
  {
    text: "In each of these listeners, replace tls_disable with a certificate and its key:",
    config: 'tls_cert_file = "<CERT_FILE>"\ntls_key_file = "<KEY_FILE>"',
  },
  { text: "Change http to https in api_addr, in retry_join, in every client and in sealwatch's own configuration." },
  { text: "Restart the nodes one at a time, standbys first: a reload does not switch TLS on." },
];

/** Every TCP listener has TLS. One on loopback counts too, because other processes of the machine reach it. */
export const tls: HardeningPoint = {
  name: "tls",
  evaluate: (evidence) => evaluateNodes(evidence, evaluateNode, FIX_STEPS),
};

function evaluateNode({ address, seal, settings }: NodeReading): NodeAssessment {
  const tcp = "value" in settings ? settings.value.listeners.filter(({ type }) => type === "tcp") : [];
  const open = tcp.filter(({ hasTls }) => !hasTls).map((listener) => listener.address);
  if (open.length > 0) return ["bad", `no TLS on ${open.join(" and ")}`];
  const hasResponded = "value" in seal;
  if (hasResponded && new URL(address).protocol === "http:") return ["bad", `it answers without TLS at ${address}`];
  if ("value" in settings) return ["good", "every TCP listener has TLS"];
  return ["unknown", hasResponded ? `TLS at its address, other listeners not known (${settings.why})` : settings.why];
}
