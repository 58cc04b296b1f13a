import { z } from "zod";
import type { Host } from "../../kubernetes/workload.ts";
import { FailureError } from "../../lib/failure.ts";
import { PERMISSIONS } from "../../vocabulary/kubernetes-role.ts";
import { defineCheck } from "../action.ts";
import { asSentence } from "../sentence.ts";
import { KUBERNETES_LIMITS, podNameOf, workloadOf } from "../shared/kubernetes/workload.ts";

/** Reading hosts takes a ClusterRole, which many sites do not give. So a refusal is a result. */
export const kubernetesHost = defineCheck({
  name: "kubernetes.host",
  summary: "Read the state of the Kubernetes node under a pod",
  input: z.strictObject({ node: z.string().describe("The name of the Vault node.") }),
  output: z.object({
    known: z.boolean().describe("The pod is on a host, and sealwatch may read hosts."),
    name: z.string().describe("The host's name; empty if the pod is on none."),
    ready: z.boolean().describe("Its kubelet says that it is ready."),
    troubles: z
      .array(z.string())
      .describe("`gone`, `silent`, `not ready`, `cordoned`, and conditions such as `DiskPressure`."),
    summary: z.string().describe("All of that as a sentence without a full stop."),
  }),
  sentence: (result) => asSentence(result.summary),
  policy: [],
  kubernetes: [PERMISSIONS.getPod, PERMISSIONS.getHost],
  ...KUBERNETES_LIMITS,
  read: async (context, { node }) => {
    const workload = workloadOf(context);
    const pod = podNameOf(context, node);
    const name = (await workload.pod(pod, context))?.host ?? "";
    const unknown = { known: false, name, ready: false, troubles: [] };
    if (name === "") return { ...unknown, summary: `The pod ${pod} is on no host` };
    try {
      const host = await workload.host(name, context);
      const problems = problemsOf(host);
      const state = problems.length === 0 ? "ready, without pressure" : problems.join(", ");
      return {
        known: true,
        name,
        ready: host?.isReady === true,
        troubles: problems,
        summary: `The host ${name}: ${state}`,
      };
    } catch (error) {
      if (!(error instanceof FailureError) || error.reason !== "denied") throw error;
      return { ...unknown, summary: `The state of the host ${name} is unknown: ${error.message}` };
    }
  },
});

function problemsOf(host: Host | undefined): string[] {
  if (host === undefined) return ["gone"];
  const readiness = { true: [], false: ["not ready"], undefined: ["silent"] }[`${host.isReady}`];
  return [...readiness, ...(host.isCordoned ? ["cordoned"] : []), ...host.pressures];
}
