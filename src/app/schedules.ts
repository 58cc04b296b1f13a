import type { Config } from "../config/schema.ts";
import type { Schedule } from "../config/sections/schedule.ts";
import { timetableOf } from "../config/timetable.ts";
import { suggestion } from "../lib/nearest.ts";
import { whyMissing } from "../runbook/broken-runbook.ts";
import type { LoadedCatalog } from "../runbook/catalog/load.ts";
import type { ScheduleState } from "../runs/metrics/schedule-metrics.ts";
import { resolveInputs } from "../runs/runner/resolve-inputs.ts";
import { abortUnattended, startIfDue, type RunSchedule, type SchedulerDeps } from "../runs/runner/scheduler.ts";
import { createScheduleMemory } from "../runs/store/schedule-memory.ts";
import type { ServerContext } from "./start-server.ts";
import { derivedId, systemClock } from "./system.ts";

/** Starts the runs that are due by the current configuration. If one schedule throws, the others still run. */
export async function startDueRuns(context: ServerContext, signal: AbortSignal): Promise<void> {
  const { reloadable, schedules, logger } = context;
  if (!reloadable.runbooks.isLoaded()) return;
  const config = reloadable.config.current();
  const catalog = { runbooks: reloadable.runbooks.current(), broken: reloadable.runbooks.broken() };
  const deps = schedulerDeps(context, signal);
  const failures: unknown[] = [];
  const keep = async (schedule: Schedule): Promise<ScheduleState> => {
    const { name } = schedule;
    const before = schedules.states.find((state) => state.name === name);
    const validationError = validateSchedule(schedule, config, catalog)?.message;
    if (validationError !== undefined && validationError !== before?.error)
      logger.error("a schedule is wrong and starts no run", { schedule: name, why: validationError });
    const scheduled = { ...scheduledOf(schedule), canStart: validationError === undefined };
    const record =
      (await startIfDue(scheduled, deps).catch((error: unknown) => void failures.push(error))) ?? before?.record;
    return { name, record, error: validationError, nextAt: record && scheduled.timetable.next(record.settledUntil) };
  };
  schedules.states = await Promise.all(config.schedule.map(keep));
  await abortUnattended(deps);
  if (failures.length > 0) throw failures[0];
}

function schedulerDeps({ store: { store }, runs, logger }: ServerContext, signal: AbortSignal): SchedulerDeps {
  return {
    memory: createScheduleMemory(store.records),
    timedLock: store.timedLock,
    locks: store.locks,
    store: store.runs,
    runs: async () => {
      // Do not start the engine after the server has stopped, because the engine would keep the process alive.
      signal.throwIfAborted();
      return await runs.begin();
    },
    runIdOf: (text) => derivedId("run", text),
    clock: systemClock,
    logger,
  };
}

function scheduledOf(schedule: Schedule): Omit<RunSchedule, "canStart"> {
  const { name, runbook, when, timeZone, catchUp, mention } = schedule;
  const [inputs, timetable] = [inputTexts(schedule), timetableOf(schedule)];
  return { name, runbook, inputs, timing: `${when} ${timeZone}`, timetable, catchUpMs: catchUp, mention };
}

function inputTexts({ inputs }: Schedule): Readonly<Record<string, string>> {
  return Object.fromEntries(Object.entries(inputs).map(([name, value]) => [name, String(value)]));
}

/** Says why the schedule's runbook cannot be started with its inputs, and which of its keys is to blame. */
export function validateSchedule(
  schedule: Schedule,
  { clusters }: Pick<Config, "clusters">,
  { runbooks, broken }: Pick<LoadedCatalog, "runbooks" | "broken">,
): { readonly key: "runbook" | "inputs"; readonly message: string } | undefined {
  const id = schedule.runbook;
  const runbook = runbooks.get(id)?.runbook;
  if (runbook === undefined) {
    const why = whyMissing(id, { broken: () => broken, isLoaded: () => true });
    return { key: "runbook", message: why ?? `there is no runbook "${id}"${suggestion(id, [...runbooks.keys()])}` };
  }
  // Which nodes discovery will find is known only when the run starts.
  const known = new Map(clusters.map(({ name, nodes, discovery }) => [name, { nodes: discovery ? [] : nodes }]));
  const resolved = resolveInputs(runbook, inputTexts(schedule), known);
  return resolved.ok ? undefined : { key: "inputs", message: resolved.why };
}

/** For instance `schedule weekly: starts snapshot next on Monday, 2026-12-28 09:00 Europe/Berlin`. */
export function nextStartLine(schedule: Schedule): string {
  const { name, runbook, timeZone } = schedule;
  const at = timetableOf(schedule).next(systemClock.now());
  const weekday = new Intl.DateTimeFormat("en", { timeZone, weekday: "long" }).format(at);
  // Swedish is the locale that writes times as ISO 8601 does.
  const time = new Intl.DateTimeFormat("sv", { timeZone, dateStyle: "short", timeStyle: "short" }).format(at);
  return `schedule ${name}: starts ${runbook} next on ${weekday}, ${time} ${timeZone}`;
}
