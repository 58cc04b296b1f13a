import type { Budget, Change, Pod, SelfHealerState, Workload, WorkloadSettings } from "../../kubernetes/workload.ts";
import { exhaustive } from "../../lib/exhaustive.ts";
import { FailureError } from "../../lib/failure.ts";
import { PERMISSIONS, SELF_HEALER_RESOURCES, type Grant, type SelfHealer } from "../../vocabulary/kubernetes-role.ts";
import {
  claimsOf,
  makeObject,
  podNames,
  podsOf,
  reconcile,
  statefulSetOf,
  type Conditions,
  type KubernetesState,
  type Servers,
} from "./state.ts";

/**
 * A StatefulSet in memory. `test/support/contracts/workload.contract.ts` checks that it behaves like the real API
 * server.
 */
export type SimulatedKubernetes = {
  readonly workload: Workload;
  readonly state: KubernetesState;
  /**
   * The change takes effect before this returns, unless it throws. The promise settles when the pods have caught up.
   */
  readonly apply: (change: Change) => Promise<void>;
};

export function simulateKubernetes(
  settings: WorkloadSettings,
  { servers, conditions }: { readonly servers: Servers; readonly conditions: Conditions },
): SimulatedKubernetes {
  const healers = settings.selfHealing.map((healer) => switched(healer, true));
  const { statefulSet: name, dataVolume } = settings;
  const state: KubernetesState = {
    name,
    dataVolume,
    servers,
    conditions,
    pods: new Map(),
    claims: new Map(),
    made: 0,
    healers,
  };
  for (const kind of ["pods", "claims"] as const) for (const pod of podNames(state)) makeObject(state, kind, pod);
  // oxlint-disable-next-line typescript/promise-function-async -- a refusal is thrown at once, as the type says
  const apply = (change: Change): Promise<void> => {
    admit(state, permissionFor(change));
    applyChange(state, change);
    return reconcile(state);
  };
  return { state, apply, workload: { settings, ...readsOf(state), change: async (change) => await apply(change) } };
}

function readsOf(state: KubernetesState): Omit<Workload, "settings" | "change"> {
  const { conditions } = state;
  const read = async <T>(permission: Permission | undefined, respond: () => T): Promise<T> => {
    admit(state, permission);
    return await Promise.resolve(respond());
  };
  const isStranded = (host: string): boolean => conditions.stranded.some((pod) => host === `host-of-${pod}`);
  return {
    statefulSet: async () => await read(PERMISSIONS.getStatefulSet, () => statefulSetOf(state)),
    pod: async (name) => await read(PERMISSIONS.getPod, () => podsOf(state).find((pod) => pod.name === name)),
    pods: async () => await read(PERMISSIONS.listPods, () => podsOf(state)),
    events: async (name) => await read(PERMISSIONS.listEvents, () => (state.pods.has(name) ? conditions.events : [])),
    log: async () => await read(PERMISSIONS.getLog, () => ({ lines: conditions.log, isCut: false })),
    claims: async () => await read(PERMISSIONS.listClaims, () => claimsOf(state)),
    budgets: async () => await read(PERMISSIONS.listBudgets, () => budgetsOf(state)),
    host: async (name) =>
      await read(PERMISSIONS.getHost, () => ({
        isReady: isStranded(name) ? undefined : true,
        isCordoned: false,
        pressures: conditions.pressures,
      })),
    selfHealer: async (healer) =>
      await read(
        { verb: "get", ...SELF_HEALER_RESOURCES[healer.kind] },
        () => state.healers.find((each) => isSame(each, healer)) ?? refuse(`there is no ${healer.name}`),
      ),
    may: async (grant) => await read(undefined, () => !conditions.denied.includes(textOf(grant))),
  };
}

type Permission = Pick<Grant, "verb" | "resource">;

function textOf({ verb, resource }: Permission): string {
  return `${verb} ${resource}`;
}

function admit({ conditions }: KubernetesState, permission: Permission | undefined): void {
  if (!conditions.isApiUp) {
    const message = "cannot ask the Kubernetes API: ECONNREFUSED; check the address, the network and its certificate";
    throw new FailureError({ reason: "unreachable", retryable: true, message });
  }
  if (permission === undefined || !conditions.denied.includes(textOf(permission))) return;
  const message = `cannot ask the Kubernetes API: answered 403; permit \`${permission.verb}\` of \`${permission.resource}\` by a Role there`;
  throw new FailureError({ reason: "denied", retryable: false, message });
}

function permissionFor(change: Change): Permission {
  if ("healer" in change) return { verb: "patch", ...SELF_HEALER_RESOURCES[change.healer.kind] };
  if ("pod" in change) return PERMISSIONS.evictPod;
  if ("claim" in change) return PERMISSIONS.deleteClaim;
  return change.kind === "scale" ? PERMISSIONS.scale : PERMISSIONS.patchStatefulSet;
}

function applyChange(state: KubernetesState, change: Change): void {
  const { conditions } = state;
  switch (change.kind) {
    case "evict":
      return evict(state, change.pod.uid);
    case "delete-claim": {
      const claim = [...state.claims.values()].find(({ uid }) => uid === change.claim.uid) ?? refuse(REPLACED);
      return void (claim.isTerminating = true);
    }
    case "scale":
      return void (conditions.replicas = change.replicas);
    case "pause-rollout":
      return void Object.assign(conditions, { strategy: "OnDelete", isPaused: true });
    case "resume-rollout":
      return void Object.assign(conditions, { strategy: "RollingUpdate", isPaused: false });
    case "stop-healer":
    case "restore-healer": {
      const now = switched(change.healer, change.kind === "restore-healer");
      return void (state.healers = state.healers.map((each) => (isSame(each, now) ? now : each)));
    }
    default:
      return exhaustive(change);
  }
}

const REPLACED = "it was changed or replaced a moment ago";

function evict(state: KubernetesState, uid: string): void {
  const pod = podsOf(state).find((each) => each.uid === uid) ?? refuse(REPLACED);
  if (budgetsOf(state).some((budget) => protects(budget, pod))) refuse("it would violate the pod's disruption budget");
  state.pods.set(pod.name, { uid, isTerminating: true });
}

function protects({ allowed, healthy, desired }: Budget, { isReady }: Pod): boolean {
  return isReady ? allowed === 0 : healthy < desired;
}

function budgetsOf(state: KubernetesState): readonly Budget[] {
  const { maxUnavailable, replicas } = state.conditions;
  if (maxUnavailable === undefined) return [];
  const healthy = podsOf(state).filter(({ isReady, isTerminating }) => isReady && !isTerminating).length;
  const desired = Math.max(0, replicas - maxUnavailable);
  const allowed = Math.max(0, healthy - desired);
  return [{ name: state.name, isObserved: true, allowed, healthy, desired, alwaysEvictsUnready: false }];
}

export function switched({ kind, namespace, name }: SelfHealer, isActive: boolean): SelfHealerState {
  return {
    kind,
    namespace,
    name,
    resourceVersion: "1",
    isActive,
    setting: "1",
    stoppedFrom: isActive ? undefined : "1",
  };
}

function isSame(left: SelfHealer, right: SelfHealer): boolean {
  return left.kind === right.kind && left.name === right.name;
}

function refuse(why: string): never {
  const message = `cannot make the change at the Kubernetes API: ${why}; nothing was changed`;
  throw new FailureError({ reason: "refused", retryable: true, message });
}
