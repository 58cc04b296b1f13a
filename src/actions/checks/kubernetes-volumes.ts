import { z } from "zod";
import type { Claim } from "../../kubernetes/workload.ts";
import { PERMISSIONS } from "../../vocabulary/kubernetes-role.ts";
import { defineCheck, type ActionContext } from "../action.ts";
import { asSentence } from "../sentence.ts";
import { unlessFailed } from "../shared/calls.ts";
import { KUBERNETES_LIMITS, podNameOf, workloadOf } from "../shared/kubernetes/workload.ts";

/**
 * How full a volume is comes from the kubelet's metrics in Prometheus. The API exposes it only through `nodes/proxy`,
 * which would also let sealwatch run commands in every pod.
 */
export const kubernetesVolumes = defineCheck({
  name: "kubernetes.volumes",
  summary: "Read the volume claims of a node, and how full they are",
  input: z.strictObject({ node: z.string().describe("The name of the node.") }),
  output: z.object({
    claims: z
      .array(
        z.object({
          name: z.string().describe("The claim's name."),
          phase: z.string().describe("`Bound`, `Pending`, `Lost` or `Terminating`."),
          capacity: z.string().describe("Its size, like `10Gi`; empty until it is bound."),
          use_known: z.boolean().describe("Prometheus is configured, and has the kubelet's metrics of this one claim."),
          used_percent: z.number().describe("How full it is, 0 to 100; 0 if unknown."),
        }),
      )
      .describe("The node's claims that exist, in the order of the StatefulSet's templates."),
    data_name: z.string().describe("The name of the claim with raft's data."),
    data_uid: z
      .string()
      .describe("Distinguishes that claim from a later one of the same name; empty if there is none."),
    words: z.array(z.string()).describe("The claims as text, one line each."),
  }),
  sentence: (result, { node }) =>
    result.words.length === 0 ? `${node} has no volume claim.` : asSentence(result.words.join("; ")),
  policy: [],
  kubernetes: [PERMISSIONS.getStatefulSet, PERMISSIONS.listClaims],
  ...KUBERNETES_LIMITS,
  read: async (context, { node }) => {
    const workload = workloadOf(context);
    const pod = podNameOf(context, node);
    const [{ claimTemplates, dataVolume }, all] = await Promise.all([
      workload.statefulSet(context),
      workload.claims(context),
    ]);
    const dataName = `${dataVolume}-${pod}`;
    const own = claimTemplates.flatMap((template) => all.filter(({ name }) => name === `${template}-${pod}`));
    const claims = await Promise.all(own.map(async (claim) => await withUse(context, claim)));
    const descriptions = claims.map(({ name, phase, capacity, use_known: isKnown, used_percent: used }) =>
      [`${name}: ${phase}`, capacity, isKnown ? `${used} % full` : "use unknown"].filter(Boolean).join(", "),
    );
    return {
      claims,
      data_name: dataName,
      data_uid: own.find(({ name }) => name === dataName)?.uid ?? "",
      words: descriptions,
    };
  },
});

async function withUse(context: ActionContext, { name, phase, capacity, isTerminating }: Claim) {
  const labels = `{namespace="${workloadOf(context).settings.namespace}",persistentvolumeclaim="${name}"}`;
  const query = `100 * kubelet_volume_stats_used_bytes${labels} / kubelet_volume_stats_capacity_bytes${labels}`;
  const series = await unlessFailed(context, async () => await context.services.prometheus?.query(query, context));
  // Several series are claims of this name in several Kubernetes clusters.
  const used = series?.length === 1 ? series[0]?.points[0]?.[1] : undefined;
  const isKnown = used !== undefined && Number.isFinite(used);
  return {
    name,
    phase: isTerminating ? "Terminating" : phase,
    capacity,
    use_known: isKnown,
    used_percent: isKnown ? Math.round(used * 10) / 10 : 0,
  };
}
