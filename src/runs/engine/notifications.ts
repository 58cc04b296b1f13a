import type { Timestamp } from "../../lib/clock.ts";
import { toFailure } from "../../lib/failure.ts";
import { CANCEL, childPath, definitionPath, END, stepAtPath } from "../../runbook/steps.ts";
import { valuesAt } from "./blocks.ts";
import type { RunEvent } from "./events.ts";
import type { RunEnding } from "./outbox.ts";
import { stepProgram, type Program, type ScopeValues } from "./program.ts";
import type { OpenRun } from "./run.ts";

type Note = Extract<RunEvent, { type: "Said" }>;

/** A notification waits in the run's queue, so that its step ends at once, whatever the receiver does. */
export function notificationStep(run: OpenRun, step: string, at: Timestamp, program: Program): readonly RunEvent[] {
  const ended = { type: "StepSucceeded", at, step, result: {}, by: undefined } as const;
  if (run.dryRun) return [{ ...ended, text: "A real run would send this notification." }];
  const notes = queue(run, step, { at, program, scope: valuesAt(run, step, at) });
  if (notes.some(({ queued }) => queued !== undefined))
    return [...notes, { ...ended, text: "The notification is queued." }];
  return [...notes, { type: "StepSkipped", at, step, text: "not sent", by: undefined }];
}

/** The notifications of `onEnd`, after those of `onCancel` that an abort was cut short of. */
export function finalNotifications(
  run: OpenRun,
  { result }: RunEnding,
  at: Timestamp,
  program: Program,
): readonly Note[] {
  if (run.readOnly !== undefined) return [];
  const cutOff = run.steps.filter(
    ({ id, kind, status }) => id.startsWith(CANCEL) && kind === "do" && status === "pending",
  );
  return [...cutOff.map(({ id }) => id), ...endPaths(run)].flatMap((step) => {
    const scope = valuesAt(run, step, at);
    return queue(run, step, { at, program, scope: { ...scope, builtIn: { ...scope.builtIn, outcome: result } } });
  });
}

/** An included runbook that has begun, however often, has its `onEnd` sent once. */
function endPaths(run: OpenRun): readonly string[] {
  const includes = new Map(Object.keys(run.blocks).map((path) => [definitionPath(path), path]));
  const included = [...includes.values()].flatMap((path) => {
    const step = stepAtPath(run, path);
    const steps = step !== undefined && "include" in step ? run.included[step.include]?.onEnd : undefined;
    return (steps ?? []).map(({ id }) => childPath(childPath(path, END), id));
  });
  return [...included, ...(run.runbook.onEnd ?? []).map(({ id }) => childPath(END, id))];
}

type Evaluation = { readonly at: Timestamp; readonly program: Program; readonly scope: ScopeValues };

function queue(run: OpenRun, step: string, { at, program, scope }: Evaluation): readonly Note[] {
  const declared = stepAtPath(run, step);
  if (declared === undefined || !("do" in declared)) return [];
  try {
    const compiled = stepProgram(program, step);
    if (!compiled.when(scope)) return [];
    const call = { name: declared.do, with: compiled.input(scope) };
    const text = `Queued the notification ${call.name}.`;
    return [{ type: "Said", kind: "notification", at, text, by: undefined, queued: { step, call } }];
  } catch (error) {
    const why = program.steps.size === 0 ? "this configuration cannot run the runbook" : toFailure(error).message;
    return [undelivered(declared.do, why, at)];
  }
}

export function undelivered(name: string, why: string, at: Timestamp): Note {
  const text = `The notification ${name} may not have arrived: ${why}. Check its receiver, and update it by hand.`;
  return { type: "Said", kind: "notification-failed", at, text, by: undefined };
}
