import type { Timestamp } from "../../lib/clock.ts";
import type { Failure } from "../../lib/failure.ts";
import {
  describeOperations,
  hostActionName,
  toHostCalls,
  type HostCall,
  type NodeOperation,
} from "../../vocabulary/host-calls.ts";
import { followedBy } from "./decision.ts";
import type { RunEvent } from "./events.ts";
import { withFullStop } from "./failure-summary.ts";
import { checkAgain } from "./guard.ts";
import { nextHostCall } from "./host-sequence.ts";
import { hostWorkAt, madeCalls } from "./host-work.ts";
import { stepProgram, type Program, type ScopeValues } from "./program.ts";
import type { Guard, HostWork, OpenRun } from "./run.ts";

/*
 * A task that begins with the commands to stop, start, restart or install is carried out with the cluster's own calls,
 * if it names them. The task's remedy is their precondition, and its watch is their effect. Whatever goes wrong, the
 * task goes back to a person.
 */

type Instruction = Extract<RunEvent, { type: "ManualBegun" }>;

type Task = {
  readonly instruction: Instruction;
  readonly guard: Guard | undefined;
  readonly scope: ScopeValues;
  readonly program: Program;
};

/** Goes to the task's first or next call. Undefined if the task is for a person. Throws like the task's commands. */
export function offerHostCalls(run: OpenRun, task: Task): readonly RunEvent[] | undefined {
  const { step, at } = task.instruction;
  const begun = hostWorkAt(run, step);
  if (begun !== undefined) return begun.left === undefined ? noteAndGoOn(run, begun, task) : undefined;
  const work = task.guard?.wasShown ? undefined : planHostWork(run, task);
  if (work === undefined) return undefined;
  const text = `The cluster has calls for this task: ${describeOperations(work.calls)}.`;
  return followedBy(run, [hostNote(text, work, at)], (state) => nextHostCall(state, work, at));
}

function noteAndGoOn(run: OpenRun, work: HostWork, { instruction: { at }, guard }: Task): readonly RunEvent[] {
  const note = hostNote("The diagnosis no longer objects to the task's calls.", guard ? { guard } : {}, at);
  return followedBy(run, [note], (state) => nextHostCall(state, work, at));
}

export function hostNote(text: string, hostWork: Partial<HostWork>, at: Timestamp): RunEvent {
  return { type: "Said", kind: "host-call", at, text, by: undefined, hostWork };
}

function planHostWork(run: OpenRun, { instruction, guard, scope, program }: Task): HostWork | undefined {
  const { step, text, commands, watch, annotations } = instruction;
  const names = run.readOnly === undefined ? run.site?.calls : undefined;
  const split = names && stepProgram(program, step).operations?.(scope);
  if (names === undefined || split === undefined) return undefined;
  const resolve = (operations: readonly NodeOperation[]) => {
    const named = withNodes(operations, run, guard);
    const calls = named && toHostCalls(named, names);
    return calls?.every(({ call, operation }) => operation === "verify" || program.actions.has(hostActionName(call)))
      ? calls
      : undefined;
  };
  const changes = (calls: readonly HostCall[]) => calls.filter(({ operation }) => operation !== "verify");
  const own = resolve(split.operations) ?? [];
  // Other commands come between this task's calls and the later ones.
  const upcoming = (split.rest.length === 0 && resolve(split.upcoming)) || [];
  if (changes(own).length === 0) return undefined;
  const verify = [...own, ...upcoming].filter(({ operation }) => operation === "verify");
  return {
    step,
    calls: changes(own),
    upcoming: changes(upcoming),
    verify: verify.filter(({ node }, index) => verify.findIndex((each) => each.node === node) === index),
    made: 0,
    tried: 0,
    ...(guard && { guard }),
    task: { text, commands, watch, annotations },
    rest: split.rest,
    notice: noticeOf(instruction),
  };
}

/** A stop with `outage` that names no node is for every node. Any other operation needs one of the cluster's nodes. */
function withNodes(
  operations: readonly NodeOperation[],
  { site }: OpenRun,
  guard: Guard | undefined,
): readonly NodeOperation[] | undefined {
  const { nodes = [], balancer } = site?.placement ?? {};
  const known = nodes.map(({ name }) => name).filter((name) => name !== balancer);
  const { kind, outage, nodes: named = [] } = guard?.remedy ?? {};
  const all = kind === "stop" && outage && named.length === 0 && balancer === undefined ? known : [""];
  const filled = operations.flatMap((each) => (each.node === "" ? all.map((node) => ({ ...each, node })) : each));
  return filled.every(({ node }) => known.includes(node)) ? filled : undefined;
}

/** What an approver must read of the task's text: all of it if it comes before the commands, or else its warnings. */
function noticeOf({ text, annotations }: Instruction): string {
  const notice = annotations?.textFirst
    ? `sealwatch runs only the commands of this task, which says: ${text}`
    : (annotations?.prohibitions ?? "");
  return notice.replaceAll(/[`*]/gu, "").replaceAll(/\s+/gu, " ").trim();
}

/** Gives a person the whole task, because its calls were not approved or went wrong. */
export function backToPerson(work: HostWork, { message }: Failure, at: Timestamp): readonly RunEvent[] {
  const text = withFullStop(`This task is left to you: ${message}`);
  const note: RunEvent = { type: "Said", at, text, by: undefined, hostWork: { left: "all" } };
  return [note, showTask({ ...work, left: "all" }, at)];
}

/** SAFETY: a task with a remedy is shown only through its guard. A point of no return is confirmed only by an approval. */
export function showTask(work: HostWork, at: Timestamp): RunEvent {
  const { step, task, guard: before, tried } = work;
  const isApproved = tried > 0;
  if (before === undefined) return withCallsMade({ type: "ManualBegun", at, step, ...task }, work);
  return checkAgain(step, { ...before, isConfirmed: isApproved, wasShown: isApproved }, at);
}

/** Says above the task's text what sealwatch has done, and leaves out the commands that are no longer needed. */
export function withCallsMade(instruction: Instruction, work: HostWork | undefined): Instruction {
  if (work?.left === undefined || work.tried === 0) return instruction;
  const done = work.made === 0 ? "" : `sealwatch has done this part: ${describeOperations(madeCalls(work))}.`;
  const failed = describeOperations(work.calls.slice(work.made, work.tried));
  const doubt = failed && `sealwatch's call to ${failed} did not complete, so check that host first.`;
  const lead = `${done} ${doubt}`.trim();
  return {
    ...instruction,
    text: `${lead}\n${instruction.text}`,
    commands: work.left === "all" ? instruction.commands : work.rest,
    annotations: { ...instruction.annotations, textFirst: true },
  };
}

/** What an abort leaves behind in the middle of a task's calls. */
export function describeUnfinished(work: HostWork | undefined): string | undefined {
  if (work === undefined || work.made === 0 || work.made === work.calls.length) return undefined;
  const left = describeOperations(work.calls.slice(work.made));
  return `sealwatch has done: ${describeOperations(madeCalls(work))}. Not done: ${left}.`;
}
