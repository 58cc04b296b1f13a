import type { Call } from "../../config/sections/calls.ts";
import type { Evaluation } from "../../diagnosis/evaluation/evaluation.ts";
import { isAlwaysAllowed } from "../../diagnosis/guards/instructions.ts";
import { usesAutoUnseal } from "../../diagnosis/observation/node-state.ts";
import { toFailure } from "../../lib/failure.ts";
import {
  REMEDY_FACT,
  SEQUENCE_FACTS,
  takesNodeDown,
  type HostCall,
  type HostCallInput,
  type HostCallNames,
} from "../../vocabulary/host-calls.ts";
import {
  ProgramFailure,
  type Action,
  type ActionContext,
  type Check,
  type Precondition,
  type Values,
} from "../action.ts";
import { clusterRemedy } from "../checks/cluster-remedy.ts";
import { refusedCall } from "../shared/calls.ts";
import { diagnose } from "../shared/diagnosis.ts";
import { describeCall } from "./custom-call.ts";
import { fillCall } from "./values.ts";

type Declared = { readonly call: Call; readonly own: Action | Check };

export type HostCalls = {
  /** The configured calls by name. */
  readonly declared: ReadonlyMap<string, Declared>;
  /** The calls that a cluster names now. */
  readonly namesOf: (cluster: string) => HostCallNames | undefined;
};

/** A call gets only the inputs that it takes. */
export function inputFor({ input: { shape } }: Declared["own"], { node, version }: HostCall): Values {
  return { ...("node" in shape && { node }), ...("version" in shape && version !== "" && { version }) };
}

/** Throws `refused` if the cluster no longer names one of the calls. */
export async function readHostFacts(
  context: ActionContext,
  input: HostCallInput,
  calls: HostCalls,
): Promise<readonly Precondition[]> {
  const { own } = declaredFor(context, input, calls);
  const [ofCall, ofCluster, ...verified] = await Promise.all([
    own.kind === "action" ? own.preconditions(context, inputFor(own, input)) : [],
    readClusterFacts(context, input),
    ...input.verify.map(async (each) => await readVerifyFact(context, each, declaredFor(context, each, calls))),
  ]);
  // A cluster that has never been seen unsealed has no id, and must still be started.
  const needed = ofCall.filter(({ name }) => name !== "identity" && name !== "call");
  return [callsFact(context, input, calls), ...ofCluster, ...verified, ...needed];
}

function declaredFor({ cluster }: ActionContext, { operation, call }: HostCall, calls: HostCalls): Declared {
  const declared = calls.declared.get(call);
  const isNamed = calls.namesOf(cluster.name)?.[operation] === call && cluster.operator.kind !== "read-only";
  if (declared !== undefined && isNamed) return declared;
  throw refusedCall(
    `cannot use ${call}: the configuration of ${cluster.name} no longer allows it to ${operation} nodes`,
  );
}

/** Binds the approval to every call of the sequence as it is resolved for its node. */
function callsFact(context: ActionContext, { sequence }: HostCallInput, calls: HostCalls): Precondition {
  const resolved = sequence.map((each) => {
    const { call, own } = declaredFor(context, each, calls);
    return { ...describeCall(fillCall(call, context, inputFor(own, each))), node: each.node, danger: call.danger };
  });
  const first = resolved.filter(({ node }) => node === resolved[0]?.node);
  const others = first.length < resolved.length ? ", and the same for the other nodes" : "";
  return {
    name: SEQUENCE_FACTS.calls,
    ok: true,
    value: resolved.map(({ value, danger }) => ({ value, danger })),
    text: `the configuration declares ${first.map(({ text }) => text).join(", then ")}${others}`,
  };
}

async function readVerifyFact(context: ActionContext, each: HostCall, { call, own }: Declared): Promise<Precondition> {
  const { node, version } = each;
  const fact = { name: `verify ${node}`, value: version };
  try {
    if (own.kind !== "check") throw refusedCall(`${call.name} is not a reading call`);
    await own.read(context, inputFor(own, each));
    return { ...fact, ok: true, text: `${version} can be installed on ${node}` };
  } catch (error) {
    if (context.signal.aborted) throw error;
    const why =
      error instanceof ProgramFailure
        ? `${call.name} failed: ${error.printed.text || "no output"}`
        : toFailure(error).message;
    const text = `do not stop ${node} until ${version} can be installed there (${why})`;
    return { ...fact, ok: false, text };
  }
}

/** An emergency stop waits for no poll. An outage or a start changes the leader and the health on purpose. */
async function readClusterFacts(context: ActionContext, input: HostCallInput): Promise<readonly Precondition[]> {
  const { remedy, sequence } = input;
  const keepsClusterUp = sequence.some(takesNodeDown) && remedy?.outage !== true && remedy?.kind !== "peers.json";
  if (!keepsClusterUp && (remedy === undefined || isAlwaysAllowed(remedy))) return [];
  const evaluation = await diagnose(context);
  return [
    ...(remedy === undefined ? [] : await readRemedyFacts(context, remedy, evaluation)),
    ...(keepsClusterUp ? stateFacts(evaluation, input) : []),
    ...sealFacts(evaluation, input),
  ];
}

/** The task's own guard, on the same poll as the other facts. */
async function readRemedyFacts(
  context: ActionContext,
  remedy: NonNullable<HostCallInput["remedy"]>,
  evaluation: Evaluation,
): Promise<readonly Precondition[]> {
  const services = { ...context.services, diagnose: async () => evaluation };
  const result = await clusterRemedy.read({ ...context, services }, remedy as Values);
  const [objection, check] = [result["objection"] as string, (result["check_first"] as string).replaceAll("`", "")];
  return [
    { name: REMEDY_FACT, ok: objection === "", value: null, text: objection || "no known problem forbids it" },
    ...(check === "" ? [] : [{ name: "check", ok: true, value: null, text: check, warning: true } as const]),
  ];
}

function stateFacts({ leaderStatus, topology }: Evaluation, { nodes }: HostCallInput): readonly Precondition[] {
  const leader = "node" in leaderStatus ? leaderStatus.node : null;
  const members = topology.members.map(({ name, voter }) => (voter ? name : `${name} (no vote)`)).toSorted();
  const down = topology.members
    .filter(({ name, state, health }) => !nodes.includes(name) && (state !== "unsealed" || health === "lost"))
    .map(({ name }) => name)
    .toSorted();
  return [
    {
      name: SEQUENCE_FACTS.leader,
      ok: true,
      value: leader,
      text: leader === null ? "there is no leader" : `${leader} is the active node`,
      ...(leader !== null && nodes.includes(leader) && { warning: true }),
    },
    { name: SEQUENCE_FACTS.members, ok: true, value: members, text: `the members are ${members.join(", ")}` },
    {
      name: SEQUENCE_FACTS.health,
      ok: true,
      value: down,
      text: down.length === 0 ? "every other node is up" : `unavailable: ${down.join(", ")}`,
    },
  ];
}

function sealFacts({ nodes }: Evaluation, { sequence }: HostCallInput): readonly Precondition[] {
  const needsShares = nodes.some(({ status }) => status?.seal !== undefined && !usesAutoUnseal(status.seal));
  if (!needsShares || !sequence.some(takesNodeDown) || sequence.every(({ operation }) => operation === "stop"))
    return [];
  const text = "Each node comes back sealed, so have the key holders ready.";
  return [{ name: "seal", ok: true, value: null, text, warning: true }];
}
