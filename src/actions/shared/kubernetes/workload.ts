import type { Claim, Pod, StatefulSet, Workload } from "../../../kubernetes/workload.ts";
import { FailureError, toFailure } from "../../../lib/failure.ts";
import { describeGrant, grantsFor, type KubernetesNeed, type OwnObjects } from "../../../vocabulary/kubernetes-role.ts";
import type { ActionContext, Precondition } from "../../action.ts";
import { requiredService } from "../../services.ts";
import { refusedCall, unlessFailed } from "../calls.ts";

/** Longer than the ten seconds of a request, so that an error names the API server instead of the step. */
export const KUBERNETES_LIMITS = { readWithinMs: 25_000 } as const;

export function workloadOf({ cluster, services }: ActionContext): Workload {
  return requiredService(services.workload?.(cluster.name), {
    task: `ask Kubernetes about ${cluster.name}`,
    lack: "its StatefulSet is not configured",
    advice: "set clusters[].kubernetes, and ask kubernetes.access before this step",
  });
}

/** The ordinal of a pod of this StatefulSet; undefined for any other name. */
export function ordinalOf(pod: string, statefulSet: string): number | undefined {
  const ordinal = pod.slice(statefulSet.length + 1);
  return pod.startsWith(`${statefulSet}-`) && /^\d+$/u.test(ordinal) ? Number(ordinal) : undefined;
}

/** A node is not discovered while its pod has no address, so any name of the StatefulSet's pods is accepted too. */
export function podNameOf(context: ActionContext, node: string): string {
  const { pods, statefulSet } = workloadOf(context).settings;
  if (ordinalOf(node, statefulSet) === undefined) context.cluster.node(node);
  return pods.get(node) ?? node;
}

/** The target of an action on a pod. A pod that is no known node's has its own name as `node`. */
export type PodTarget = { readonly node: string; readonly pod: string };

/** SAFETY: the guard checks `node` in raft, and the call goes to `pod`. Throws `refused` if the name is ambiguous. */
export function resolvePod(context: ActionContext, name: string): PodTarget {
  const { pods, statefulSet } = workloadOf(context).settings;
  const pod = podNameOf(context, name);
  const nodes = context.cluster.nodes.map((node) => node.name);
  const meant = nodes.filter((node) => (pods.get(node) ?? node) === pod);
  if (meant.length > 1)
    throw refusedCall(`cannot tell whose pod ${pod} is: ${meant.join(" and ")} both have it; correct nodes[].pod`);
  const unplaced = nodes.find((node) => ordinalOf(pods.get(node) ?? node, statefulSet) === undefined);
  if (meant.length === 0 && unplaced !== undefined)
    throw refusedCall(`cannot tell whose pod ${pod} is: it may be that of ${unplaced}; give that node its \`pod\``);
  return { node: meant[0] ?? pod, pod };
}

export function nodeNameOf({ settings }: Workload, pod: Pick<Pod, "name">): string {
  return [...settings.pods].find(([, name]) => name === pod.name)?.[0] ?? pod.name;
}

/** The configured name serves while the StatefulSet cannot be read, so callers need not declare that permission. */
export async function readDataClaimName(context: ActionContext, node: string): Promise<string> {
  const [workload, pod] = [workloadOf(context), podNameOf(context, node)];
  const set = await unlessFailed(context, async () => await workload.statefulSet(context));
  return `${(set ?? workload.settings).dataVolume}-${pod}`;
}

/** The ordinals of the pods whose data claim exists, whether or not the pod does. */
export function ordinalsWithData(set: StatefulSet, claims: readonly Claim[]): readonly number[] {
  return claims
    .filter(({ isTerminating }) => !isTerminating)
    .flatMap(({ name }) => ordinalOf(name, `${set.dataVolume}-${set.name}`) ?? [])
    .sort((left, right) => left - right);
}

/** A new pod would differ from this one. True also while the controller has not seen the newest template. */
export function isOutdated(pod: Pod, { isObserved, updateRevision }: StatefulSet): boolean {
  return !isObserved || pod.revision !== updateRevision;
}

/** For a gate's texts. The manual has no configuration, and so no name. */
export function statefulSetText(context: ActionContext | undefined): string {
  const settings = context?.services.workload?.(context.cluster.name)?.settings;
  if (settings === undefined) return "the cluster's StatefulSet";
  return `the StatefulSet ${settings.statefulSet} in namespace ${settings.namespace}`;
}

const READ_ONLY = "kubernetes.readOnly is set, so sealwatch changes nothing in Kubernetes";

/** Checks with the API server, so that approvers are not asked for something that it will refuse. */
export async function readPermittedFact(
  context: ActionContext,
  call: KubernetesNeed,
  on?: OwnObjects,
): Promise<Precondition> {
  const workload = workloadOf(context);
  const name = "permitted";
  if (workload.settings.readOnly) return { name, ok: false, value: "read-only", text: READ_ONLY };
  const { doubt } = workload.settings;
  if (doubt !== undefined) return { name, ok: false, value: "foreign", text: doubt };
  const grants = grantsFor([call], workload.settings, on);
  const permissions = await Promise.all(grants.map(async (grant) => await workload.may(grant, context)));
  const missing = grants.filter((_, index) => permissions[index] !== true).map(describeGrant);
  if (missing.length === 0) return { name, ok: true, value: "permitted", text: "sealwatch's Role permits it" };
  const text = `sealwatch's Role lacks ${missing.join(" and ")}; \`sealwatch policy kubernetes\` prints the whole Role`;
  return { name, ok: false, value: "missing", text };
}

/** A read that `perform` makes before its call. A failure here is `refused`, because no change has been sent. */
export async function readBeforeCall<T>(context: ActionContext, read: (workload: Workload) => Promise<T>): Promise<T> {
  const workload = workloadOf(context);
  if (workload.settings.readOnly) throw refusedCall(`cannot make the call: ${READ_ONLY}; make the change by hand`);
  if (workload.settings.doubt !== undefined) throw refusedCall(`cannot make the call: ${workload.settings.doubt}`);
  try {
    return await read(workload);
  } catch (error) {
    if (context.signal.aborted || !(error instanceof FailureError)) throw error;
    throw new FailureError({ ...toFailure(error), reason: "refused" }, { cause: error });
  }
}
