import type { Timestamp } from "../../lib/clock.ts";
import { defineFact, type FactReads } from "./fact.ts";
import { readProcessStart, showsStart, START_METRICS, type ProcessStart } from "./process-start.ts";
import { viewOf } from "../observation/leader-status.ts";
import type { NativeSample } from "../observation/reads.ts";

/** A node's process when the node last led. Standbys are not queried, because Vault's standbys would only redirect. */
export type Process = {
  readonly seenAt: Timestamp;
  readonly version: string;
  /** By the node's own clock. */
  readonly startedAt: Timestamp;
  readonly residentBytes: number | undefined;
  readonly openFiles: number | undefined;
  readonly maxFiles: number | undefined;
};

/** A process that exited while it led, or just after, and its memory when it was last seen. */
type Restart = Pick<Process, "residentBytes"> & { readonly node: string; readonly at: Timestamp };

export type Processes = {
  readonly leader: string;
  readonly byNode: Readonly<Record<string, Process>>;
  /** The oldest first. A restart shows when its node leads again. */
  readonly restarts: readonly Restart[];
  /** These two are read only after a restore. A standby's start is read once, after the standby was down or sealed. */
  readonly leaderStart?: ProcessStart | undefined;
  readonly standbyStarts?: readonly ProcessStart[];
};

/** The names lack the prefix `process_`. Go's library reports all of them on Linux, and some on Windows. */
const NAMES = ["start_time_seconds", "resident_memory_bytes", "open_fds", "max_fds"];

/**
 * Start times this close are the same start. They are derived from the machine's boot time, which moves when its clock
 * is set.
 */
export const SAME_START_MS = 5000;

/**
 * If a process started more than this after its predecessor was last seen leading, the node was restarted as a standby.
 */
const SOON_MS = 120_000;

const RESTART_RETENTION_MS = 1_800_000;
const NODE_RETENTION_MS = 86_400_000;

export const processes = defineFact<Processes>({
  policy: [{ path: "sys/metrics", capabilities: ["read"] }],
  native: [...new Set([...NAMES, ...START_METRICS])],
  comparesCounters: true,
  read: async (reads, before) => {
    const { active, native, observation } = reads;
    const [{ name: leader }, samples] = await Promise.all([active(), native()]);
    const { status, clockSkewSeconds = 0 } = viewOf(observation.nodes, leader) ?? {};
    const state = {
      leader,
      samples,
      version: status?.version ?? "",
      at: observation.at,
      skewMs: clockSkewSeconds * 1000,
    };
    const updated = updateProcesses(state, before?.value);
    const startedAt = (updated.byNode[leader]?.startedAt ?? NaN) - state.skewMs;
    if (Number.isNaN(startedAt)) return updated;
    return {
      ...updated,
      ...(await readStarts(reads, { node: leader, startedAt, samples }, before?.value.leaderStart)),
    };
  },
  whyNever: ({ leader, byNode }) => (Object.hasOwn(byNode, leader) ? undefined : "the metrics have no process_*"),
});

type LeaderProcess = Pick<ProcessStart, "node" | "startedAt"> & { readonly samples: readonly NativeSample[] };

async function readStarts(
  reads: FactReads,
  { node, startedAt, samples }: LeaderProcess,
  last: ProcessStart | undefined,
): Promise<Pick<Processes, "leaderStart" | "standbyStarts">> {
  const { nodes, at } = reads.observation;
  const restarted = await reads.unreadRestarts?.(at);
  if (restarted === undefined) return {};
  const known = last?.node === node && Math.abs(last.startedAt - startedAt) < SAME_START_MS ? last : undefined;
  const standbys = nodes.filter(
    ({ name, membership, status }) => membership === "ours" && status?.state === "standby" && restarted.includes(name),
  );
  const [leaderStart, starts] = await Promise.all([
    known ?? (showsStart(samples) ? readProcessStart(reads, node) : undefined),
    Promise.all(standbys.map(async ({ name }) => await readProcessStart(reads, name))),
  ]);
  return { leaderStart, standbyStarts: starts.filter((start) => start !== undefined) };
}

type ProcessSnapshot = Pick<Process, "version"> & {
  readonly leader: string;
  readonly samples: readonly NativeSample[];
  readonly at: Timestamp;
  readonly skewMs: number;
};

export function updateProcesses(
  { leader, samples, version, at, skewMs }: ProcessSnapshot,
  before?: Processes,
): Processes {
  const [started, residentBytes, openFiles, maxFiles] = NAMES.map(
    (wanted) => samples.find(({ name, host }) => name === wanted && host === undefined)?.value,
  );
  if (started === undefined) return { leader, byNode: {}, restarts: [] };
  const now = { seenAt: at, version, startedAt: started * 1000, residentBytes, openFiles, maxFiles };
  const known = new Map(
    Object.entries(before?.byNode ?? {}).filter(([, { seenAt }]) => at - seenAt < NODE_RETENTION_MS),
  );
  const last = known.get(leader);
  const restart = last !== undefined && exitedAsLeader(last, now, skewMs) && last;
  const restarts = [
    ...(before?.restarts ?? []),
    ...(restart === false ? [] : [{ node: leader, at: now.startedAt - skewMs, residentBytes: restart.residentBytes }]),
  ];
  return {
    leader,
    byNode: Object.fromEntries(known.set(leader, now)),
    restarts: restarts
      .filter((each) => at - each.at < RESTART_RETENTION_MS)
      .toSorted((left, right) => left.at - right.at),
  };
}

/** A restart with another version is an upgrade, and does not count. */
function exitedAsLeader(last: Process, now: Process, skewMs: number): boolean {
  const isNew = now.startedAt - last.startedAt > SAME_START_MS;
  return isNew && now.version === last.version && Math.abs(now.startedAt - skewMs - last.seenAt) < SOON_MS;
}
