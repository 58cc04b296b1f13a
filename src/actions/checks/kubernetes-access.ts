import { z } from "zod";
import type { StatefulSet } from "../../kubernetes/workload.ts";
import { FailureError } from "../../lib/failure.ts";
import { operatorOf } from "../../vocabulary/kubernetes-operators.ts";
import { PERMISSIONS, type SelfHealer } from "../../vocabulary/kubernetes-role.ts";
import { defineCheck } from "../action.ts";
import { asSentence } from "../sentence.ts";

/** An emergency must not wait for an API server that is unavailable. */
const TIMEOUT_MS = 4000;

/** Never fails, so that one runbook serves clusters with and without Kubernetes. */
export const kubernetesAccess = defineCheck({
  name: "kubernetes.access",
  summary: "Ask whether sealwatch can read and act in Kubernetes",
  input: z.strictObject({}),
  output: z.object({
    configured: z.boolean().describe("The cluster has `kubernetes` in the configuration."),
    in_pods: z.boolean().describe("It is configured, or the nodes are discovered as pods."),
    reads: z.boolean().describe("It is configured, and the API server showed the StatefulSet just now."),
    acts: z.boolean().describe("It reads, and `readOnly` is not set. Each action still checks its own permission."),
    namespace: z.string().describe("The StatefulSet's namespace; empty if none is configured."),
    stateful_set: z.string().describe("The StatefulSet's name; empty if none is configured."),
    owner: z.string().describe("Its controller, as kubectl names it; empty if it has none, or was not read."),
    operator: z.string().describe("`Bank-Vaults`, `openbao-operator` or `the operator of OWNER`; else empty."),
    operator_deployment: z.string().describe("The operator under `selfHealing`, as `NAMESPACE/NAME`; else empty."),
    maintenance_annotation: z.string().describe("The operator is known to refuse changes without it; else empty."),
    unsealer: z.string().describe("The container that seems to enter key shares; else empty."),
    data_volume: z.string().describe("The claim template with the data; empty unless it reads."),
    container: z.string().describe("The server's container; empty unless it reads."),
    image: z.string().describe("The image that a new pod gets; empty unless it reads."),
    summary: z.string().describe("Its access as a sentence without a full stop, with the reason if it cannot read."),
  }),
  sentence: (result) => asSentence(result.summary),
  policy: [],
  kubernetes: [PERMISSIONS.getStatefulSet],
  read: async ({ cluster, services, signal }) => {
    const workload = services.workload?.(cluster.name);
    const in_pods = workload !== undefined || cluster.runsInPods === true;
    const unable = { in_pods, reads: false, acts: false, ...describeSet({}, []) };
    if (workload === undefined)
      return { configured: false, ...unable, namespace: "", stateful_set: "", summary: "Kubernetes is not configured" };
    const { namespace, statefulSet, readOnly, selfHealing } = workload.settings;
    const location = { configured: true, in_pods, namespace, stateful_set: statefulSet };
    try {
      const set = await workload.statefulSet({ signal, timeoutMs: TIMEOUT_MS });
      const may = readOnly ? "may only read" : "can act on";
      const summary = `sealwatch ${may} the StatefulSet ${statefulSet} in namespace ${namespace}`;
      return { ...location, ...describeSet(set, selfHealing), reads: true, acts: !readOnly, summary };
    } catch (error) {
      if (signal.aborted || !(error instanceof FailureError)) throw error;
      return { ...location, ...unable, summary: `sealwatch ${error.message}` };
    }
  },
});

function describeSet(set: Partial<StatefulSet>, healers: readonly SelfHealer[]) {
  const { owner = "", unsealer = "", dataVolume = "", container = "", image = "" } = set;
  const { name, maintenance } = operatorOf({ owner });
  const deployment = healers.findLast(({ kind }) => kind === "operator");
  return {
    owner,
    operator: name,
    operator_deployment: deployment === undefined ? "" : `${deployment.namespace}/${deployment.name}`,
    maintenance_annotation: maintenance ?? "",
    unsealer,
    data_volume: dataVolume,
    container,
    image,
  };
}
