import type { Timestamp } from "../../lib/clock.ts";
import type { Instruction } from "../../vocabulary/manual-remedy.ts";
import { NODES_DOWN } from "../../vocabulary/procedure.ts";
import type { Evaluation, FoundProblem } from "../evaluation/evaluation.ts";
import { canExplain } from "../evaluation/explained-problems.ts";
import { isNodeUnsealed, type Operations } from "../facts/operations.ts";
import {
  incompleteSealSentence,
  SEALED_ON_PURPOSE,
  sealsInForce,
  sealSentence,
  timeOf,
  upgradeSentence,
} from "../evaluation/intentional-seal.ts";
import type { RunInCharge } from "./recorded-run.ts";
import type { RecoveryStep } from "../recovery/step.ts";

/*
 * While a run carries out a procedure, the usual advice would work against it. This file changes only advice: guards,
 * gates and alerts see every problem with its prohibitions.
 */

/**
 * After this idle time a run is described as abandoned. It stays in charge, because its nodes remain as it left them.
 */
const IDLE_MS = 60 * 60_000;

const STATUS_PHRASES: Readonly<Record<RunInCharge["status"], string>> = {
  open: "is at",
  approval: "waits for approval at",
  paused: "is paused at",
  failed: "has failed at",
};

/**
 * Names the run, its leader and its task. The sentence has no duration, because a changing duration would edit every
 * Slack card at each poll.
 */
export function chargeSentence(operations: Operations | undefined, now: Timestamp): string | undefined {
  const { inCharge, unread } = operations ?? {};
  if (inCharge === undefined) return undefined;
  const { run, leader, title, task, status, activeAt, isOutcomeUnknown } = inCharge;
  const phrase = isOutcomeUnknown === true ? "cannot tell the result of" : STATUS_PHRASES[status];
  const named = `${leader} leads "${title}" (${run}), which ${phrase} "${task}".`;
  if (unread !== undefined) return `${named} That may be out of date: sealwatch cannot read its runs.`;
  if (now - activeAt >= IDLE_MS)
    return `${named} Nobody has acted on it since ${timeOf(activeAt, now)}. Ask ${leader}, then take it over or abort it.`;
  if (isOutcomeUnknown === true) return `${named} An approver must find out whether it took effect, and answer there.`;
  return status === "failed" ? `${named} Retry or skip that step there, or abort the run.` : named;
}

/** Describes the operations that someone who was alerted must know about first. */
export function operationSentences(operations: Operations | undefined, now: Timestamp): readonly string[] {
  const { upgrade } = operations ?? {};
  const run = chargeSentence(operations, now) ?? (upgrade && upgradeSentence(upgrade, now));
  const seals = sealsInForce(operations).map((seal) => sealSentence(seal, now));
  return [incompleteSealSentence(operations), ...seals, run].filter((sentence) => sentence !== undefined);
}

/** The message for people who started another run while a run is in charge; empty if no run is in charge. */
export function followSentences({ operations, at }: Evaluation): string {
  const sentence = chargeSentence(operations, at);
  return sentence === undefined
    ? ""
    : `${sentence} Follow that run: \`sealwatch follow ${operations?.inCharge?.run}\`.`;
}

/** The run in charge does not defer to itself, so its own checks get the usual advice. */
export function asSeenBy(run: string | undefined, evaluation: Evaluation): Evaluation {
  const { operations } = evaluation;
  if (operations?.inCharge === undefined || operations.inCharge.run !== run) return evaluation;
  return { ...evaluation, operations: { ...operations, inCharge: undefined } };
}

/** The node that a rolling procedure has taken down. A recovery of other nodes leaves it alone. */
export function spareNode(evaluation: Evaluation): string | undefined {
  const { inCharge } = evaluation.operations ?? {};
  return inCharge !== undefined && NODES_DOWN[inCharge.procedure] === "one" ? nodesOfRun(evaluation)[0] : undefined;
}

/**
 * The nodes whose state the run is responsible for. If a rolling procedure has named no node and exactly one node is
 * down, that node is assumed.
 */
export function nodesOfRun({ operations, nodes }: Evaluation): readonly string[] {
  const { inCharge } = operations ?? {};
  if (inCharge === undefined || NODES_DOWN[inCharge.procedure] === "none") return [];
  if (NODES_DOWN[inCharge.procedure] === "all") return nodes.map(({ name }) => name);
  const down = nodes.filter((view) => !isNodeUnsealed(view)).map(({ name }) => name);
  return inCharge.nodes ?? (down.length === 1 ? down : []);
}

function hasOtherNodeDown(evaluation: Evaluation): boolean {
  const own = nodesOfRun(evaluation);
  return evaluation.nodes.some((view) => !isNodeUnsealed(view) && !own.includes(view.name));
}

/** A rolling procedure explains a problem of the whole cluster only while no other node is down. */
export function isExplained(evaluation: Evaluation, { name, node }: Pick<FoundProblem, "name" | "node">): boolean {
  const { inCharge } = evaluation.operations ?? {};
  if (inCharge === undefined || !canExplain(inCharge, name)) return false;
  if (NODES_DOWN[inCharge.procedure] === "all" || inCharge.explains.includes(name)) return true;
  const isOfNode = evaluation.nodes.some((view) => view.name === node);
  return isOfNode ? nodesOfRun(evaluation).includes(node ?? "") : !hasOtherNodeDown(evaluation);
}

/** Whether the run in charge takes the place of this recovery step. */
export function replacesStep(evaluation: Evaluation, { kind, nodes, problem }: RecoveryStep): boolean {
  const { inCharge } = evaluation.operations ?? {};
  if (inCharge === undefined) return false;
  if (NODES_DOWN[inCharge.procedure] !== "one") return NODES_DOWN[inCharge.procedure] === "all";
  if (kind === "snapshot" || hasOtherNodeDown(evaluation)) return false;
  // A recovery that spares the run's node is done while that node is down.
  if (kind === "done") return !evaluation.nodes.every(isNodeUnsealed);
  const own = nodesOfRun(evaluation);
  return nodes.every((node) => own.includes(node)) && (problem === undefined || canExplain(inCharge, problem));
}

/**
 * Why another run must not give this instruction. An instruction is allowed if it fixes a problem that the procedure of
 * the run in charge does not explain.
 */
export function objectAsRunInCharge(evaluation: Evaluation, { nodes, despite = [] }: Instruction): string | undefined {
  const own = nodesOfRun(evaluation);
  const touchesOwn = own.length > 0 && (nodes.length === 0 || nodes.some((node) => own.includes(node)));
  const fixesOther = evaluation.problems.some(
    (found) => despite.includes(found.name) && !isExplained(evaluation, found),
  );
  return touchesOwn && !fixesOther ? followSentences(evaluation) : undefined;
}

/**
 * For display only: each problem that the run in charge explains points to that run instead of giving its own advice.
 */
export function deferToRunInCharge(evaluation: Evaluation): Evaluation {
  const { inCharge } = evaluation.operations ?? {};
  if (inCharge === undefined) return evaluation;
  const defer = (found: FoundProblem): FoundProblem => {
    if (!isExplained(evaluation, found)) return found;
    const { runbook: _usual, general, ...rest } = found;
    // Only a procedure that takes all nodes down overrides prohibitions. The prohibition of an intentional seal stays
    // until a reopening lifts it.
    const keepsBans = NODES_DOWN[inCharge.procedure] !== "all" || found.name === SEALED_ON_PURPOSE;
    return {
      ...rest,
      helps: `Follow the run of ${inCharge.leader}: \`sealwatch follow ${inCharge.run}\`.`,
      general: { says: general?.says ?? found.says, helps: "" },
      forbids: keepsBans ? found.forbids : [],
      isExplained: true,
    };
  };
  return { ...evaluation, problems: evaluation.problems.map(defer), consequences: evaluation.consequences.map(defer) };
}
