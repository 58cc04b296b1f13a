import type { Dashboard } from "./dashboard.ts";
import { graph, stat, table } from "./panels.ts";
import { CLUSTER, highest, lowest, NEVER, orNever } from "./queries.ts";

const DAY = 86_400;
const NO_DESTINATION = "No destination is configured, or none can be listed.";

const written = highest("sealwatch_backup_last_object_timestamp_seconds", "destination");
const scheduled = highest("sealwatch_backup_last_scheduled_timestamp_seconds", "destination");
const interval = highest("sealwatch_backup_interval_seconds", "destination");

/** By destination, evaluated as the alert VaultBackupStale does. */
const state = {
  query: `2 * (abs(time() - ${scheduled}) > bool 2 * ${interval}) or 0 * ${interval} + 1`,
  valueLabels: { 0: ["recent", "green"], 1: ["not listed", "orange"], 2: ["overdue", "red"] },
  empty: "no destination is known",
  runbook: "stale-backup",
} as const;

const STATES =
  "Overdue: the job made no backup in the last two intervals. Not listed: sealwatch cannot read the destination.";

export const backupState = stat({
  ...state,
  title: "Backups",
  description: `The worst destination. ${STATES}`,
  query: `max(${state.query})`,
});

const destinations = stat({
  ...state,
  title: "Destinations",
  description: STATES,
  query: { "{{destination}}": state.query },
});

const newest = stat({
  title: "Age of the newest backup",
  description: "What was written since then is lost with the cluster's storage. Negative: a clock is wrong.",
  query: { "{{destination}}": orNever(`time() - ${written}`, written) },
  unit: "s",
  valueLabels: { [NEVER]: ["none", "red"] },
  empty: "no destination listed",
  runbook: "stale-backup",
});

const found = (matcher: string): string =>
  `(max by (destination) (sealwatch_backup_verification_result{${CLUSTER}, ${matcher}}) == 1)`;
const unverified = highest("sealwatch_backup_last_object_unverified", "destination");

const verified = stat({
  title: "Content of the newest backup",
  description:
    "Verified: read to its end, and intact by its checksums. A corrupt file does not count as a backup. Only a restore proves one.",
  query: {
    "{{destination}}": [
      `3 * ${found('result!~"verified|pending|budget|unreadable|foreign"')}`,
      `0 * ${found('result="verified"')}`,
      `1 + ${unverified}`,
    ].join(" or "),
  },
  valueLabels: {
    0: ["verified", "green"],
    1: ["not read", "text"],
    2: ["unverified", "orange"],
    3: ["corrupt", "red"],
  },
  empty: "no backup, or opaque",
  runbook: "stale-backup",
});

const atRisk = graph({
  title: "Writes at risk",
  description: "Raft entries since the newest backup, which a restore loses. The server's housekeeping adds some too.",
  query: { "{{destination}}": highest("sealwatch_backup_writes_at_risk", "destination") },
  empty: "No backup is verified, or no node is active.",
  runbook: "stale-backup",
});

const needs = table({
  title: "What a restore needs",
  description: "The seal of each destination's newest backup. Keep its key, or its key shares, as long as the backup.",
  query: `label_replace(${highest("sealwatch_backup_seal_info", "destination, seal_type, key_id")}, "key_id", "not named", "key_id", "")`,
  columns: { destination: "Destination", seal_type: "Seal", key_id: "Key" },
  empty: "No backup is verified.",
});

const read = graph({
  title: "Read for verification",
  description: "What the busiest replica has read in the last 24 hours, and what each may read per day.",
  query: {
    "{{destination}}": `max by (destination) (increase(sealwatch_backup_verification_read_bytes_total{${CLUSTER}}[1d]))`,
    "budget of {{destination}}": lowest("sealwatch_backup_verification_budget_bytes", "destination"),
  },
  unit: "bytes",
  empty: "Verification is off.",
});

const oldestWritten = highest("sealwatch_backup_oldest_object_timestamp_seconds", "destination");

const oldest = stat({
  title: "Age of the oldest backup",
  description: "How far back a restore can go.",
  query: { "{{destination}}": orNever(`time() - ${oldestWritten}`, oldestWritten) },
  unit: "s",
  valueLabels: { [NEVER]: ["none", "red"] },
  empty: "no destination listed",
});

const restored = stat({
  title: "Last restore drill",
  description: "Whether the last drill from each destination restored a backup into a scratch server.",
  query: {
    "{{destination}}": `${highest("sealwatch_restore_drill_last_success", "destination")} or (${highest("sealwatch_restore_drill_last_timestamp_seconds", "destination")} == 0) + ${NEVER}`,
  },
  valueLabels: { 1: ["passed", "green"], 0: ["failed", "red"], [NEVER]: ["never", "orange"] },
  empty: "the store cannot be read",
});

const passedAt = highest("sealwatch_restore_drill_last_success_timestamp_seconds", "destination");

const sinceRestored = stat({
  title: "Since a restore drill passed",
  description: "With `restoreDrill.every`, VaultRestoreDrillOverdue fires when no destination's drill is that recent.",
  query: { "{{destination}}": orNever(`time() - ${passedAt}`, passedAt) },
  unit: "s",
  valueLabels: { [NEVER]: ["never", "orange"] },
  empty: "the store cannot be read",
});

const restoreTime = stat({
  title: "Duration of the last restore drill",
  description: "Without the wait for key shares. A real restore takes at least as long as a drill that passed.",
  query: { "{{destination}}": highest("sealwatch_restore_drill_last_duration_seconds", "destination") },
  unit: "s",
  empty: "no drill is known",
});

const partial = stat({
  title: "Unfinished files",
  description: "Files that are being written, were left half-written or are not complete snapshots.",
  query: { "{{destination}}": highest("sealwatch_backup_partial_objects", "destination") },
  colors: ["text", [1, "orange"]],
  empty: "no destination listed",
  runbook: "stale-backup",
});

const ages = graph({
  title: "Age over time",
  description: "Each backup brings the age back to 0. A line that keeps rising is a job that has stopped.",
  query: { "{{destination}}": `time() - (${written} > 0)` },
  unit: "s",
  empty: "No backup was found in this time range.",
  runbook: "stale-backup",
});

const sizes = graph({
  title: "Size of the newest backup",
  description: "A sudden fall means that data was deleted, or that the job saves another cluster.",
  query: { "{{destination}}": highest("sealwatch_backup_last_object_size_bytes", "destination") },
  unit: "bytes",
  empty: NO_DESTINATION,
  runbook: "stale-backup",
});

const retained = graph({
  title: "Backups kept",
  description: "Finished backups in each destination. The number stays level while old ones are deleted.",
  query: { "{{destination}}": highest("sealwatch_backup_objects", "destination") },
  unit: "none",
  empty: NO_DESTINATION,
});

const drilled = "max by (runbook) (sealwatch_runbook_last_drill_timestamp_seconds)";

const drills = table({
  title: "Drills, of all clusters",
  description: "Time until each runbook with `drillEvery` is to be practised again. Negative: it is overdue.",
  query: orNever(`${drilled} + max by (runbook) (sealwatch_runbook_drill_interval_seconds) - time()`, drilled),
  columns: { runbook: "Runbook", Value: "Next drill due in" },
  link: ["runbook", "/runbooks/<runbook>"],
  unit: "s",
  colors: ["red", [0, "orange"], [14 * DAY, "green"]],
  valueLabels: { [NEVER]: ["never practised", "orange"] },
  empty: "No runbook has drillEvery, or the store cannot be read.",
});

const schedules = table({
  title: "Scheduled runs, of all clusters",
  description: "Time until each schedule starts its next run. Negative: the run is due and cannot be started.",
  query: "min by (schedule) (sealwatch_schedule_next_start_timestamp_seconds) - time()",
  columns: { schedule: "Schedule", Value: "Next run in" },
  unit: "s",
  colors: ["red", [0, "text"]],
  empty: "No schedule is configured, or the store cannot be read.",
});

export const backups: Dashboard = {
  name: "backups",
  title: "Vault backups and drills",
  description:
    "Is there a recent, verified backup in every destination, was one restored, and were the runbooks practised?",
  range: "7d",
  rows: [
    [destinations, newest, verified, partial],
    [restored, sinceRestored, restoreTime, oldest],
    [ages, sizes, retained],
    [atRisk, needs, read],
    [{ ...drills, height: 15 }, schedules],
  ],
};
