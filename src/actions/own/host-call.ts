import { z } from "zod";
import type { Call } from "../../config/sections/calls.ts";
import type { NodeView } from "../../diagnosis/observation/observation.ts";
import { formatDuration } from "../../lib/duration.ts";
import {
  describeOperations,
  hostActionName,
  SEQUENCE_MS,
  takesNodeDown,
  type HostCallInput,
} from "../../vocabulary/host-calls.ts";
import type { Action, ActionContext, Probe, ProbedAttempt } from "../action.ts";
import { observeNode } from "../shared/nodes.ts";
import { defineCustomCall } from "./custom-call.ts";
import { inputFor, readHostFacts, type HostCalls } from "./host-facts.ts";
import { PROOF_MS } from "./proof.ts";

/** How long a node may take to stop or to start answering after its call has succeeded. */
const EFFECT_WITHIN_MS = 60_000;
/** The time for a poll of the cluster and for a proof, beside that for the `verify` calls. */
const READ_WITHIN_MS = 30_000;

/**
 * For each configured call that changes something, the action by which a task makes it on a node's host. A runbook test
 * gives its own `define`.
 */
export function hostActions(
  configured: readonly Call[],
  namesOf: HostCalls["namesOf"],
  define = defineCustomCall,
): ReadonlyMap<string, Action> {
  const declared = new Map(configured.map((call) => [call.name, { call, own: define(call) }]));
  return new Map(
    [...declared.values()].flatMap(({ call, own }) =>
      own.kind === "action" ? [[hostActionName(call.name), hostAction(call, own, { declared, namesOf })] as const] : [],
    ),
  );
}

function hostAction(call: Call, own: Action, calls: HostCalls): Action {
  const checksMs = [...calls.declared.values()].map((each) => (each.own.kind === "check" ? each.call.timeout : 0));
  const { withoutProof: _seenOnTheNode, ...inherited } = own;
  return {
    ...inherited,
    name: hostActionName(call.name),
    effect: "once",
    input: z.looseObject({}),
    explain: (input, context) => explain(input as HostCallInput, calls, context),
    preconditions: async (context, input) => await readHostFacts(context, input as HostCallInput, calls),
    perform: async (context, input) => await own.perform(context, inputFor(own, input as HostCallInput)),
    probe: async (context, input, attempt) => {
      const host = input as HostCallInput;
      const proof = call.proof && (await own.probe(context, inputFor(own, host), attempt));
      return proof !== undefined && proof.verdict !== "done" ? proof : await probeHost(context, host, attempt, proof);
    },
    readWithinMs: READ_WITHIN_MS + Math.max(...checksMs),
    verifyWithinMs: Math.max(own.verifyWithinMs, EFFECT_WITHIN_MS),
    probeTimeoutMs: own.probeTimeoutMs + PROOF_MS,
    probeEveryMs: call.proof === undefined ? 500 : own.probeEveryMs,
  };
}

function explain(
  { sequence }: HostCallInput,
  calls: HostCalls,
  context?: ActionContext,
): ReturnType<Action["explain"]> {
  const costs = new Set(sequence.flatMap(({ call }) => calls.declared.get(call)?.call.description.trim() ?? []));
  const [only] = sequence;
  const declared = only && sequence.length === 1 ? calls.declared.get(only.call) : undefined;
  const exact = only && declared?.own.kind === "action" && declared.own.explain(inputFor(declared.own, only), context);
  const scope = `One approval covers these ${sequence.length} calls for ${formatDuration(SEQUENCE_MS)}`;
  const limit = sequence.some(takesNodeDown) ? ", and is void if the cluster leaves this plan" : "";
  return {
    call: `${describeOperations(sequence)}${exact ? `: ${exact.call}` : ""}`,
    cost: [...costs, ...(exact ? [] : [`${scope}${limit}.`]), "Reject this to do it by hand."].join(" "),
    proof: "A stopped node no longer answers, and a started node does. Then the task's own check must see the effect.",
  };
}

/** A node shows its own stop and start. Without a proof, only the call's response shows a restart or an installation. */
async function probeHost(
  context: ActionContext,
  { operation, node }: HostCallInput,
  { isAnswered = false }: ProbedAttempt,
  proof: Probe | undefined,
): Promise<Probe> {
  const isReported = isAnswered || proof !== undefined;
  if (!isReported && (operation === "restart" || operation === "install"))
    return { verdict: "unknown", evidence: `the call has no proof, and ${node} does not show whether it was made` };
  if (operation === "install") return proof ?? { verdict: "done", evidence: "the start will show the version" };
  const { contact } = (await observeNode(context, context.cluster.node(node), ["sys/health", "listener"])).view;
  if (operation !== "stop")
    return contact === "answers" || contact === "refuses-us"
      ? { verdict: "done", evidence: `${node} answers` }
      : { verdict: "not-done", evidence: `${node} does not answer` };
  return evaluateStop(node, contact, isReported);
}

function evaluateStop(node: string, contact: NodeView["contact"], isReported: boolean): Probe {
  if (contact === "closed" || (contact === "unreached" && isReported))
    return { verdict: "done", evidence: `${node} no longer accepts connections` };
  return contact === "unreached"
    ? { verdict: "unknown", evidence: `${node} is unreachable, and may still be running` }
    : { verdict: "not-done", evidence: `${node} still accepts connections` };
}
