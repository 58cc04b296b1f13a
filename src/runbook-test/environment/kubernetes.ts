import type { Change, Workload } from "../../kubernetes/workload.ts";
import type { Timestamp } from "../../lib/clock.ts";
import { FailureError } from "../../lib/failure.ts";
import { simulateKubernetes, switched, type SimulatedKubernetes } from "../../sandbox/kubernetes/simulated-workload.ts";
import { reconcile, defaultConditions, type Conditions, type Servers } from "../../sandbox/kubernetes/state.ts";
import { createControls, type Simulation } from "../../sandbox/vault/simulated-cluster.ts";
import { nodeOf } from "../../sandbox/vault/state.ts";
import type { KubernetesChange, KubernetesSetting } from "../kubernetes-setting.ts";

const NAME = "vault";

/** The StatefulSet `vault` in the namespace `vault`, whose pods are the simulated cluster's nodes. */
export type TestKubernetes = SimulatedKubernetes & { readonly change: (change: KubernetesChange) => Promise<void> };

/** The setting's conditions are not applied yet. */
export function createTestKubernetes(
  { readOnly = false, selfHealing = [] }: KubernetesSetting,
  simulation: Simulation,
): TestKubernetes {
  const { nodes, settings } = simulation.state;
  const pods = new Map(nodes.map(({ name }, ordinal) => [name, `${NAME}-${ordinal}`]));
  const repository = settings.product === "vault" ? "hashicorp/vault" : "openbao/openbao";
  const healers = selfHealing.map((kind) => ({ kind, namespace: NAME, name: NAME }));
  const simulated = simulateKubernetes(
    { namespace: NAME, statefulSet: NAME, dataVolume: "data", readOnly, selfHealing: healers, pods },
    {
      servers: serversOf(simulation, repository),
      conditions: defaultConditions(nodes.length, `${repository}:${nodes[0]?.version}`),
    },
  );
  const { state } = simulated;
  const podsOf = (names: readonly string[] | undefined) => names?.map((name) => pods.get(name) ?? name);
  const change = async (given: KubernetesChange): Promise<void> => {
    const { healing, version } = given;
    const named = { stranded: podsOf(given.stranded), broken: podsOf(given.broken) };
    const next = {
      ...conditionsOf(given, simulation.clock.now()),
      ...named,
      image: version && `${repository}:${version}`,
    };
    Object.assign(
      state.conditions,
      Object.fromEntries(Object.entries(next).filter(([, value]) => value !== undefined)),
    );
    if (given.maxUnavailable !== undefined)
      state.conditions.maxUnavailable = given.maxUnavailable === "none" ? undefined : given.maxUnavailable;
    if (healing !== undefined) state.healers = healers.map((healer) => switched(healer, healing === "active"));
    for (const [name, pod] of state.pods) pod.isTerminating ||= podsOf(given.recreate)?.includes(name) === true;
    await reconcile(state);
  };
  return { ...simulated, change };
}

function conditionsOf(
  given: KubernetesChange,
  at: Timestamp,
): { [Key in keyof Conditions]?: Conditions[Key] | undefined } {
  const { api, whenScaled, events, replicas, strategy, managers, pressures, log } = given;
  const warning = { at, kind: "Pod", isWarning: true, count: 1 };
  return {
    isApiUp: api && api === "up",
    denied: given.deny,
    replicas,
    strategy,
    isPaused: given.paused,
    hasLivenessProbe: given.livenessProbe,
    isOrdered: given.ordered,
    deletesClaimsWhenScaled: whenScaled && whenScaled === "Delete",
    managers,
    owner: given.owner,
    unsealer: given.unsealer,
    pressures,
    log,
    events: events && Object.entries(events).map(([reason, message]) => ({ ...warning, reason, message })),
  };
}

function serversOf(simulation: Simulation, repository: string): Servers {
  const controls = createControls(simulation);
  const nameOf = (pod: string): string => simulation.state.nodes[Number(pod.slice(NAME.length + 1))]?.name ?? pod;
  return {
    inspect: (pod) => {
      const { running, sealed, frozen, version } = nodeOf(simulation.state, nameOf(pod));
      return { isRunning: running, isUnsealed: !sealed && !frozen, image: `${repository}:${version}` };
    },
    stop: async (pod) => await controls.stop(nameOf(pod)),
    start: async (pod, { image, isEmpty }) => {
      const name = nameOf(pod);
      await controls.stop(name);
      if (isEmpty) controls.removeData(name);
      controls.setVersion(name, image.slice(repository.length + 1));
      await controls.start(name);
    },
  };
}

type SendResult = { readonly settled: Promise<void> } | { readonly failure: FailureError };

type WorkloadDependencies = {
  /** The test environment's `send`: it may lose the call or its response, and returns undefined if the process dies. */
  readonly send: (
    arrive: () => {
      readonly reply: SendResult;
      readonly arrived: { readonly text: string; readonly target: string } | undefined;
    },
  ) => Promise<SendResult | undefined>;
  readonly die: () => Promise<never>;
};

/** The workload as one instance sees it: each change is a call at which the process can crash. */
export function simulatedWorkload({ workload, apply }: TestKubernetes, { send, die }: WorkloadDependencies): Workload {
  const arrive = (change: Change) => {
    try {
      const text = describe(change);
      return { reply: { settled: apply(change) }, arrived: { text, target: text } };
    } catch (error) {
      if (!(error instanceof FailureError)) throw error;
      return { reply: { failure: error }, arrived: undefined };
    }
  };
  return {
    ...workload,
    change: async (change) => {
      const sent = (await send(() => arrive(change))) ?? (await die());
      if ("failure" in sent) throw sent.failure;
      await sent.settled;
    },
  };
}

/** As a test expects it under `calls`: `evict vault-1`, `scale to 0`, `stop-healer argocd`. */
function describe(change: Change): string {
  if ("pod" in change) return `evict ${change.pod.name}`;
  if ("claim" in change) return `delete-claim ${change.claim.name}`;
  if ("healer" in change) return `${change.kind} ${change.healer.kind}`;
  return change.kind === "scale" ? `scale to ${change.replicas}` : change.kind;
}
