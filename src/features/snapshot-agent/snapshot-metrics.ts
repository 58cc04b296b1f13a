import { FAILURE_REASONS } from "../../lib/failure.ts";
import type { ExposedFamily } from "../../lib/metrics/family.ts";
import type { AgentState } from "./agent.ts";

const labels = ["vault_cluster", "destination"] as const;

export const SNAPSHOT_FAMILIES = {
  success: {
    name: "sealwatch_snapshot_last_attempt_success",
    help: "1 if this replica's last attempt left a snapshot with its metadata, 0 if it failed or the snapshot was read back corrupt. Absent before its first attempt. After a failure it also becomes 1 when another replica has made up for it.",
    type: "gauge",
    labels,
  },
  time: {
    name: "sealwatch_snapshot_last_attempt_timestamp_seconds",
    help: "When this replica's last attempt ended, Unix time. Absent before its first.",
    type: "gauge",
    labels,
  },
  duration: {
    name: "sealwatch_snapshot_last_attempt_duration_seconds",
    help: "How long this replica's last attempt took, from listing the destination to the end of retention.",
    type: "gauge",
    labels,
  },
  taken: {
    name: "sealwatch_snapshot_taken_total",
    help: "Scheduled snapshots that this replica has stored in the destination.",
    type: "counter",
    labels,
  },
  failures: {
    name: "sealwatch_snapshot_failures_total",
    help: "Failed attempts at a scheduled snapshot. The log has the message.",
    type: "counter",
    labels: [...labels, "reason"],
  },
  removed: {
    name: "sealwatch_snapshot_removed_total",
    help: "Snapshots that `take.keep` has removed.",
    type: "counter",
    labels,
  },
  retentionFailures: {
    name: "sealwatch_snapshot_retention_failures_total",
    help: "Attempts after which an expired snapshot could not be removed, or none was removed because the new one was not read back.",
    type: "counter",
    labels,
  },
} as const;

export function snapshotFamilies(states: readonly AgentState[]): readonly ExposedFamily[] {
  if (states.length === 0) return [];
  const labelsOf = ({ cluster, destination }: AgentState) => ({ vault_cluster: cluster, destination });
  const each = (read: (state: AgentState) => number | undefined) =>
    states.flatMap((state) => {
      const value = read(state);
      return value === undefined ? [] : [{ labels: labelsOf(state), value }];
    });
  const failures = states.flatMap((state) =>
    FAILURE_REASONS.map((reason) => ({ labels: { ...labelsOf(state), reason }, value: state.failures[reason] ?? 0 })),
  );
  return [
    { ...SNAPSHOT_FAMILIES.success, samples: each(({ lastAttempt: last }) => last && Number(last.hasSucceeded)) },
    { ...SNAPSHOT_FAMILIES.time, samples: each(({ lastAttempt: last }) => last && last.endedAt / 1000) },
    { ...SNAPSHOT_FAMILIES.duration, samples: each(({ lastAttempt: last }) => last && last.durationMs / 1000) },
    { ...SNAPSHOT_FAMILIES.taken, samples: each(({ taken }) => taken) },
    { ...SNAPSHOT_FAMILIES.failures, samples: failures },
    { ...SNAPSHOT_FAMILIES.removed, samples: each(({ removed }) => removed) },
    { ...SNAPSHOT_FAMILIES.retentionFailures, samples: each(({ retentionFailures }) => retentionFailures) },
  ];
}
