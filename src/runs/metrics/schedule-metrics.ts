import type { Timestamp } from "../../lib/clock.ts";
import type { ExposedFamily } from "../../lib/metrics/family.ts";
import type { ScheduleRecord } from "../runner/scheduler.ts";

export type ScheduleState = {
  readonly name: string;
  /** Undefined until the store has responded. */
  readonly record: ScheduleRecord | undefined;
  readonly nextAt: Timestamp | undefined;
  /** Why its runbook cannot be started with its inputs. */
  readonly error: string | undefined;
};

export const SCHEDULE_FAMILIES = {
  next: {
    name: "sealwatch_schedule_next_start_timestamp_seconds",
    help: "When the schedule's next run is due, Unix time. In the past while that run cannot be started.",
    type: "gauge",
    labels: ["schedule"],
  },
  last: {
    name: "sealwatch_schedule_last_start_timestamp_seconds",
    help: "When the schedule last started a run, Unix time. Absent until it has started one.",
    type: "gauge",
    labels: ["schedule"],
  },
  lastSkip: {
    name: "sealwatch_schedule_last_skip_timestamp_seconds",
    help: "When sealwatch last found that a start was skipped or missed, Unix time. Absent until then.",
    type: "gauge",
    labels: ["schedule"],
  },
  skipped: {
    name: "sealwatch_schedule_skipped_starts_total",
    help: "Starts that were not made: `still_open` if the last run had not ended, `missed` if sealwatch was down or could not start the run in time.",
    type: "counter",
    labels: ["schedule", "reason"],
  },
} as const;

export function scheduleFamilies(states: readonly ScheduleState[]): readonly ExposedFamily[] {
  if (states.length === 0) return [];
  const time = (schedule: string, at: Timestamp | undefined) =>
    at === undefined ? [] : [{ labels: { schedule }, value: at / 1000 }];
  const skipped = states.flatMap(({ name: schedule, record }) =>
    Object.entries(record?.skipped ?? {}).map(([reason, value]) => ({ labels: { schedule, reason }, value })),
  );
  return [
    { ...SCHEDULE_FAMILIES.next, samples: states.flatMap(({ name, nextAt }) => time(name, nextAt)) },
    { ...SCHEDULE_FAMILIES.last, samples: states.flatMap(({ name, record }) => time(name, record?.lastStartAt)) },
    { ...SCHEDULE_FAMILIES.lastSkip, samples: states.flatMap(({ name, record }) => time(name, record?.lastSkipAt)) },
    { ...SCHEDULE_FAMILIES.skipped, samples: skipped },
  ];
}
