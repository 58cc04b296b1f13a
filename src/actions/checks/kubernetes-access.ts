import { z } from "zod";
import { FailureError } from "../../lib/failure.ts";
import { PERMISSIONS } from "../../lib/kubernetes-role.ts";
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
    reads: z.boolean().describe("It is configured, and the API server showed the StatefulSet just now."),
    acts: z.boolean().describe("It reads, and `readOnly` is not set. Each action still checks its own permission."),
    namespace: z.string().describe("The StatefulSet's namespace; empty if none is configured."),
    stateful_set: z.string().describe("The StatefulSet's name; empty if none is configured."),
    summary: z.string().describe("All of that as a sentence without a full stop, with the reason if it cannot read."),
  }),
  sentence: (result) => asSentence(result.summary),
  policy: [],
  kubernetes: [PERMISSIONS.getStatefulSet],
  read: async ({ cluster, services, signal }) => {
    const workload = services.workload?.(cluster.name);
    const unable = { reads: false, acts: false };
    if (workload === undefined)
      return { configured: false, ...unable, namespace: "", stateful_set: "", summary: "Kubernetes is not configured" };
    const { namespace, statefulSet, readOnly } = workload.settings;
    const location = { configured: true, namespace, stateful_set: statefulSet };
    try {
      await workload.statefulSet({ signal, timeoutMs: TIMEOUT_MS });
    } catch (error) {
      if (signal.aborted || !(error instanceof FailureError)) throw error;
      return { ...location, ...unable, summary: `sealwatch ${error.message}` };
    }
    const may = readOnly ? "may only read" : "can act on";
    const summary = `sealwatch ${may} the StatefulSet ${statefulSet} in namespace ${namespace}`;
    return { ...location, reads: true, acts: !readOnly, summary };
  },
});
