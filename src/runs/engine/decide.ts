import { exhaustive } from "../../lib/exhaustive.ts";
import { changesSomething, allSteps } from "../../runbook/steps.ts";
import { wantsLock, abortedText, advance } from "./advance.ts";
import type { Command, RunCommand } from "./commands.ts";
import { assign } from "./decide-assign.ts";
import { interrupted, recordPerformed, recordProbe, recordProgress } from "./decide-attempt.ts";
import { changeAnswer } from "./decide-change-answer.ts";
import { recordCheck, recordPoll, timeOut } from "./decide-check.ts";
import { extendMaintenance } from "./decide-extend.ts";
import { recordFallback } from "./decide-fallback.ts";
import { expireGate, recordPreconditions } from "./decide-gate.ts";
import { noteAlert, reopen } from "./decide-hold.ts";
import { callForHelp, join } from "./decide-join.ts";
import { breakLock, recordLock } from "./decide-lock.ts";
import { decideEnding, notifyBeforeEnd, recordNotification } from "./decide-notification.ts";
import { abort, addNote, answer, attach, confirmManual, markDone, retry, skip } from "./decide-people.ts";
import { quoteLogs } from "./decide-quote.ts";
import { decideStop } from "./decide-stop.ts";
import { approve, reject } from "./decide-vote.ts";
import { followedBy, emit, lacksRole, nothing, withAccounts, refuse, type Decision } from "./decision.ts";
import type { RunEvent } from "./events.ts";
import type { Program } from "./program.ts";
import { isStale, promptId } from "./prompt.ts";
import type { OpenRun, Run } from "./run.ts";
import { warnAtStart } from "./approver-shortage.ts";
import { expireVotes } from "./vote-expiry.ts";

/** Decides what a command leads to. Pure: the same command on the same run always gives the same events. */
export function decide(command: RunCommand, run: Run, program: Program): Decision {
  return notifyBeforeEnd(decideCommand(command, run, program), run, program);
}

function decideCommand(command: RunCommand, run: Run, program: Program): Decision {
  if (isBarredOnlooker(command, run)) return refuse("role", NEEDS_CONFIGURATION);
  if (command.type === "start") return start(command, run, program);
  if ("by" in command && command.by.isAssistant === true)
    return refuse("role", "an assistant may only read; a person must do this");
  if (run.status === "none") return refuse("no-such-run", "there is no such run");
  if (run.status === "finished")
    return "by" in command ? refuse("ended", `this run has ended (${run.result}): ${run.text}`) : nothing;
  return (
    decideEnding(command, run) ??
    unlessStale(command, run, decideStop(command, run, program) ?? decideOpen(command, run, program))
  );
}

/**
 * Refuses a request about a step that has changed since the person saw it. An existing refusal for a missing role or an
 * ended step is kept, because it is the better explanation.
 */
function unlessStale(command: RunCommand, run: OpenRun, decision: Decision): Decision {
  if (!("by" in command && "step" in command) || !isStale(run, command)) return decision;
  if ("refused" in decision && (decision.code === "role" || decision.code === "not-now")) return decision;
  const { step, prompt } = command;
  const now = `the step is now "${run.steps.find(({ id }) => id === step)?.title.replaceAll("`", "") ?? step}"`;
  return refuse(
    "changed",
    prompt === undefined
      ? `an answer was changed, and ${now}; read it, then use its new buttons or add --prompt ${promptId(run, step)}`
      : `the run has changed since you saw it, and ${now}; read it, and decide again`,
  );
}

const NEEDS_CONFIGURATION =
  "this runbook can change the cluster, and that needs a configuration; see its plan with --dry-run, or run `sealwatch init`";

function isBarredOnlooker(command: RunCommand, run: Run): boolean {
  if (!("by" in command) || command.by.isOnlooker !== true) return false;
  if (command.type === "start") return !command.dryRun && changesSomething(command);
  return (
    run.status !== "none" && !run.dryRun && run.readOnly === undefined && allSteps(run).some(({ step }) => "do" in step)
  );
}

// oxlint-disable-next-line complexity, max-lines-per-function -- one case a command, one line a case: the table of what can be asked
function decideOpen(command: Exclude<RunCommand, { type: "start" }>, run: OpenRun, program: Program): Decision {
  switch (command.type) {
    case "record-check":
      return recordCheck(command, run, program);
    case "record-poll":
      return recordPoll(command, run, program);
    case "record-preconditions":
      return recordPreconditions(command, run, program);
    case "approve":
      return approve(command, run);
    case "reject":
      return reject(command, run, program);
    case "record-performed":
      return recordPerformed(command, run, program);
    case "record-progress":
      return recordProgress(command, run);
    case "quote-logs":
      return quoteLogs(command, run);
    case "record-probe":
      return recordProbe(command, run, program);
    case "record-fallback":
      return recordFallback(command, run, program);
    case "take-over":
      return takeOver(command, run, program);
    case "confirm-manual":
      return confirmManual(command, run, program);
    case "retry":
      return retry(command, run, program);
    case "reopen":
      return reopen(command, run, program);
    case "skip":
      return skip(command, run, program);
    case "mark-done":
      return markDone(command, run, program);
    case "abort":
      return abort(command, run, program);
    case "record-notification":
      return recordNotification(command, run);
    case "record-lock":
      return recordLock(command, run);
    case "break-lock":
      return breakLock(command, run, program);
    case "answer":
      return answer(command, run, program);
    case "change-answer":
      return changeAnswer(command, run, program);
    case "assign":
      return assign(command, run, program);
    case "join":
      return join(command, run);
    case "extend":
      return extendMaintenance(command, run);
    case "call-help":
      return callForHelp(command, run);
    case "note":
      return addNote(command);
    case "attach":
      return attach(command);
    case "note-unusable":
      return noteUnusable(command, run);
    case "note-alert":
      return noteAlert(command, run, program);
    case "tick":
      return tick(command, run, program);
    default:
      return exhaustive(command);
  }
}

function start(command: Command<"start">, run: Run, program: Program): Decision {
  if (run.status !== "none") return refuse("not-now", "this run has already been started");
  const denied = lacksRole(command.by, command.dryRun ? "viewer" : "responder", "start runs");
  if (denied !== undefined) return denied;
  if (command.by.isAssistant === true && !command.dryRun && changesSomething(command))
    return refuse(
      "role",
      "this runbook can change the cluster, so a person must start it; an assistant may make a dry run",
    );
  const { type: _type, team: _team, by, ...facts } = command;
  const lock = !command.dryRun && wantsLock(command, program) && { needsLock: true as const };
  const started: RunEvent = {
    ...facts,
    ...lock,
    ...readOnlyFor(by),
    type: "RunStarted",
    annotated: true,
    by: withAccounts(by),
  };
  return emit(
    ...followedBy(run, [started, ...warnAtStart(command, program.actions)], (begun) =>
      advance(begun, command.at, program),
    ),
  );
}

function readOnlyFor({ isAssistant, isOnlooker }: Command<"start">["by"]): Pick<OpenRun, "readOnly"> {
  return isAssistant || isOnlooker ? { readOnly: isAssistant ? "assistant" : "onlooker" } : {};
}

function tick(command: Command<"tick">, run: OpenRun, program: Program): Decision {
  const { phase } = run;
  const { at } = command;
  if (run.cancelling !== undefined && at >= run.cancelling.deadline) {
    const text = `${abortedText(run)} The time to look at what was left is over.`;
    return emit({ type: "RunFinished", at, result: "aborted", text, by: run.cancelling.by });
  }
  if (phase.name === "gate" && at >= phase.gate.expiresAt) return emit(...expireGate(run, phase.gate, at, program));
  if (phase.name === "gate") return emit(...expireVotes(phase.gate, at));
  if (phase.name === "waiting" && at >= phase.deadline) return emit(...timeOut(phase, run, { at, program }));
  return nothing;
}

/** Every instance tries such a run again and again, and the run says so once. */
function noteUnusable({ text, at }: Command<"note-unusable">, { unusable }: OpenRun): Decision {
  return unusable === undefined ? emit({ type: "Said", kind: "unusable", at, text, by: undefined }) : nothing;
}

/** A call that the dead instance may have made is probed, NEVER simply repeated. */
function takeOver(command: Command<"take-over">, run: OpenRun, program: Program): Decision {
  if (command.from !== undefined && command.from !== run.driver) return nothing;
  const changed: RunEvent[] =
    run.driver === command.driver ? [] : [{ type: "DriverChanged", at: command.at, driver: command.driver }];
  if (run.phase.name !== "attempted") return emit(...changed);
  return emit(...changed, interrupted(run.phase, command.at, program));
}
