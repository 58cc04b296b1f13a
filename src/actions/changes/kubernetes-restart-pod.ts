import { z } from "zod";
import { DIAGNOSIS_POLICY } from "../../diagnosis/diagnosis.ts";
import type { Pod, StatefulSet } from "../../kubernetes/workload.ts";
import { PERMISSIONS } from "../../vocabulary/kubernetes-role.ts";
import { mergePolicy } from "../../vocabulary/vault-policy.ts";
import { isOlderVersion, tagOf, versionOfTag } from "../../vocabulary/version.ts";
import { defineAction, type ActionContext, type Precondition, type Probe } from "../action.ts";
import { orUnknown, refusedCall } from "../shared/calls.ts";
import { evaluateEviction } from "../shared/kubernetes/budgets.ts";
import { readLossFacts } from "../shared/kubernetes/loss.ts";
import { objectToOlderImage } from "../shared/kubernetes/older-image.ts";
import {
  isOutdated,
  KUBERNETES_LIMITS,
  ordinalOf,
  podNameOf,
  readBeforeCall,
  readPermittedFact,
  resolvePod,
  statefulSetText,
  workloadOf,
} from "../shared/kubernetes/workload.ts";
import { kubectlCommand } from "../shared/manual-command.ts";
import { RAFT_VIEW_POLICY } from "../shared/raft.ts";

const Input = z.strictObject({
  node: z.string().describe("The name of the node."),
  uid: z.string().describe("The pod's uid, from `kubernetes.pod`. The call is refused for any other pod."),
  leader: z.boolean().default(false).describe("The node may be the leader."),
  unsealed: z.boolean().default(true).describe("The node may be unsealed."),
  update: z.boolean().default(false).describe("The pod may come back with another image."),
});
type Input = z.infer<typeof Input>;

/** An eviction, never a plain delete, so that the API server holds it to the PodDisruptionBudget. */
export const kubernetesRestartPod = defineAction({
  name: "kubernetes.restart-pod",
  summary: "Evict a node's pod, so that it is recreated",
  danger: "disruptive",
  effect: "once",
  remedy: "restart",
  input: Input,
  output: z.object({ evicted: z.string().describe("The name of the pod.") }),
  policy: mergePolicy([...RAFT_VIEW_POLICY, ...DIAGNOSIS_POLICY]),
  grants: [],
  kubernetes: [PERMISSIONS.getStatefulSet, PERMISSIONS.getPod, PERMISSIONS.listBudgets, PERMISSIONS.evictPod],
  ...KUBERNETES_LIMITS,
  explain: ({ node, uid }, context) => ({
    call: `evict the pod of ${node} (uid ${uid}) from ${statefulSetText(context)}`,
    cost: `${node} gets SIGTERM, and is unavailable until its new pod is running and unsealed. With a Shamir seal, that needs key shares.`,
    proof: `The pod of ${node} with this uid is gone. That does not prove that a new one works.`,
  }),
  preconditions: readFacts,
  perform: async (context, { node, uid }) => {
    const name = podNameOf(context, node);
    const pod = await readBeforeCall(context, async (workload) => await workload.pod(name, context));
    if (pod?.uid !== uid) throw refusedCall(`cannot evict the pod ${name}: ${replaced(name, pod)}; check it again`);
    await workloadOf(context).change({ kind: "evict", pod }, context);
    return { evicted: name };
  },
  manualCommand: async (context, { node, uid }) =>
    kubectlCommand(context, { kind: "evict", pod: { name: podNameOf(context, node), uid, resourceVersion: "" } }),
  probe: async (context, { node, uid }) => {
    const name = podNameOf(context, node);
    return await orUnknown(context, async () => evaluatePod(name, uid, await workloadOf(context).pod(name, context)));
  },
  // The official charts give a pod 10 s to terminate, and Kubernetes' default is 30 s.
  verifyWithinMs: 120_000,
});

async function readFacts(context: ActionContext, input: Input): Promise<readonly Precondition[]> {
  const { node, uid, leader: mayLead, unsealed: mayBeUnsealed } = input;
  const workload = workloadOf(context);
  const target = resolvePod(context, node);
  const name = target.pod;
  const [set, pod] = await Promise.all([workload.statefulSet(context), workload.pod(name, context)]);
  if (pod?.uid !== uid) return [{ name: "pod", ok: false, value: pod?.uid ?? null, text: replaced(name, pod) }];
  const [loss, budgets, permitted, version] = await Promise.all([
    readLossFacts(context, { ...target, isPodReady: pod.isReady, mayLead, mayBeUnsealed }),
    workload.budgets(pod.labels, context),
    readPermittedFact(context, PERMISSIONS.evictPod, { pods: [name] }),
    readVersionFacts(context, node, set),
  ]);
  const { allows, why } = evaluateEviction(pod, budgets);
  const budget = { name: "budget", ok: allows, value: allows, text: why };
  return [podFact(pod, set), templateFact(pod, set, input), ...version, ...loss, budget, permitted];
}

/** The cluster is polled only if a newer version is known to have been active, so a sealed node usually needs no token. */
async function readVersionFacts(
  context: ActionContext,
  node: string,
  set: StatefulSet,
): Promise<readonly Precondition[]> {
  const { cluster, services, signal } = context;
  const { nodeHistory } = (await services.lastLayout?.(cluster.name)) ?? {};
  if (!isOlderVersion(versionOfTag(tagOf(set.image)), nodeHistory?.value.version)) return [];
  const evaluation = await services.diagnose?.(cluster, { signal });
  const text = evaluation && objectToOlderImage(evaluation, [node], { settings: workloadOf(context).settings, set });
  return text === undefined ? [] : [{ name: "version", ok: false, value: set.image, text }];
}

function replaced(name: string, pod: Pod | undefined): string {
  return pod === undefined
    ? `there is no pod ${name} now`
    : `the pod ${name} was replaced since this run checked it, and not by this run (its uid is now ${pod.uid})`;
}

function podFact(pod: Pod, set: StatefulSet): Precondition {
  const fact = (ok: boolean, text: string) => ({
    name: "pod",
    ok,
    value: pod.uid,
    text: `the pod ${pod.name} ${text}`,
  });
  if (pod.isTerminating) return fact(false, "is already being deleted");
  if (pod.ownerUid !== set.uid) return fact(false, `does not belong to the StatefulSet ${set.name}`);
  if ((ordinalOf(pod.name, set.name) ?? 0) >= set.replicas)
    return fact(false, `would not come back: the StatefulSet ${set.name} is scaled to ${set.replicas}`);
  const hasClaims = set.claimTemplates.length > 0;
  const volumes = hasClaims ? "with its volume claims" : "and has NO volume claim: data inside the pod is lost";
  return fact(true, `is the one that this run checked; the StatefulSet ${set.name} recreates it, ${volumes}`);
}

/** After a `helm upgrade`, the restart of one pod is an upgrade of that node, from which there is no way back. */
function templateFact(pod: Pod, set: StatefulSet, { update }: Input): Precondition {
  const fact = { name: "template", value: { image: set.image, revision: set.updateRevision } };
  if (!set.isObserved) return { ...fact, ok: false, text: "Kubernetes has not yet seen the StatefulSet's last change" };
  if (pod.image === set.image) {
    const rest = isOutdated(pod, set) ? ", but with other changes that were made to the StatefulSet" : "";
    return { ...fact, ok: true, text: `it comes back with the same image, ${set.image}${rest}` };
  }
  const change = `it runs ${pod.image}, and comes back with ${set.image}`;
  return { ...fact, ok: update, text: update ? change : `${change}: that is an upgrade, not just a restart` };
}

function evaluatePod(name: string, uid: string, pod: Pod | undefined): Probe {
  if (pod === undefined) return { verdict: "done", evidence: `the pod ${name} is gone, and no new one is there yet` };
  if (pod.uid !== uid) return { verdict: "done", evidence: `${name} is a new pod (uid ${pod.uid})` };
  if (pod.isTerminating)
    return {
      verdict: "under-way",
      evidence: `the pod ${name} is terminating; if that lasts, check that its host is reachable`,
    };
  return { verdict: "not-done", evidence: `the pod ${name} is still the same, and is not being deleted` };
}
