import { cacheAge, stopwatch, type Timestamp } from "../../lib/clock.ts";
import { FailureError, toFailure, whyOf, type FailureReason } from "../../lib/failure.ts";
import { sysKeyStatus } from "../../vault/endpoints/keys.ts";
import { callBudget } from "../observation/call-budget.ts";
import { viewOf } from "../observation/leader-status.ts";
import type { NodeView } from "../observation/observation.ts";
import { defineFact, type FactReads } from "./fact.ts";
import { isOurStandby } from "./forwarding.ts";
import { members } from "./members.ts";

/** A standby that failed a read which the leader served, or that answered it with an older encryption key. */
export type StandbyFault = {
  readonly node: string;
  /** The leader's raft index when the fault was first seen. A standby that has not reached it may only be behind. */
  readonly leaderIndex: number | undefined;
  /** The number of consecutive reads that showed a fault. */
  readonly count: number;
  /** The fault was seen again after the standby had caught up. */
  readonly isConfirmed: boolean;
} & Symptom;

type Symptom = { readonly error: string } | { readonly missingTerm: number };

type StandbyReads = {
  readonly faults: readonly StandbyFault[];
  readonly readAt: Timestamp;
  /** Changes with the leader, the standbys and their health, so a standby that comes back is read at once. */
  readonly roles: string;
  /** The nodes that could not be read, because they were sealed or did not respond. */
  readonly unread?: readonly string[];
  /** There are standbys, but none may get sealwatch's token. */
  readonly isOutOfReach?: true;
};

const DEADLINE_SHARE = 0.35;

/** The interval is this time for each standby, so that the number of audited requests does not grow with the cluster. */
const INTERVAL_MS = 180_000;
const CONFIRM_AFTER_MS = 2000;
const WHILE_FAULTY_MS = 13_000;

/** A timeout says something about a standby only if the leader needed at most this share of the time. */
const PROMPT_SHARE = 0.25;

/** A redirect or a rate limit is no fault, and a lost connection shows in the node's own status. */
const FAULTS: ReadonlySet<FailureReason> = new Set(["server-error", "no-leader", "timeout", "denied"]);

/**
 * Whether each standby serves a real request. Its status endpoints need neither a token, the current key, an audit
 * device nor the leader, so they stay green while it fails every client. `sys/key-status` needs them all. A standby that
 * serves reads itself, as OpenBao's do, also answers with the newest key that it has.
 */
export const standbyReads = defineFact<StandbyReads>({
  policy: [],
  collector: "keyring",
  read: async (reads, before) => {
    const { at, nodes, entry } = reads.observation;
    const { name: leader } = await reads.active();
    const all = nodes.filter((view) => isOurStandby(view) && view.name !== leader);
    const standbys = all.filter(({ name }) => entry === undefined || (entry.kind === "node" && entry.name === name));
    const unread = nodes.filter((view) => !isOurStandby(view) && view.name !== leader).map(({ name }) => name);
    if (standbys.length === 0)
      return { faults: [], readAt: at, roles: "", unread, ...(entry !== undefined && { isOutOfReach: true }) };
    const roles = await rolesOf(reads, leader, standbys);
    const last = before?.value;
    if (
      last?.roles === roles &&
      cacheAge(last.readAt, at) < intervalOf(last, standbys.length) &&
      reads.isFresh !== true
    )
      return last;
    const symptoms = await readSymptoms(reads, standbys);
    const leaderIndex = viewOf(nodes, leader)?.status?.leader?.raftCommittedIndex;
    const faults = standbys.flatMap((view, index) => {
      const [symptom, earlier] = [symptoms[index], last?.faults.find(({ node }) => node === view.name)];
      return symptom === undefined ? [] : { ...symptom, ...track(view, earlier, leaderIndex) };
    });
    return { faults, readAt: at, roles, unread };
  },
  isFirst: ({ faults }) => faults.some(({ count }) => count === 1) && faults.every(({ isConfirmed }) => !isConfirmed),
  covers: ({ faults, unread = [] }, { nodes }) =>
    faults.some(({ isConfirmed }) => isConfirmed) ||
    nodes.every((view) => !isOurStandby(view) || !unread.includes(view.name)),
  whyNever: ({ isOutOfReach }) => (isOutOfReach === true ? "only the configured address gets the token" : undefined),
});

function intervalOf({ faults }: StandbyReads, standbys: number): number {
  if (faults.length === 0) return INTERVAL_MS * standbys;
  return faults.some(({ count }) => count === 1) ? CONFIRM_AFTER_MS : WHILE_FAULTY_MS;
}

/** Autopilot's report is read anyway, and shows the return of a standby that only the leader could not reach. */
async function rolesOf(reads: FactReads, leader: string, standbys: readonly NodeView[]): Promise<string> {
  const listed = await members.read(reads, undefined).catch(() => []);
  const activeTime = viewOf(reads.observation.nodes, leader)?.status?.leader?.activeTime;
  const unhealthy = listed.filter(({ healthy }) => healthy !== true).map(({ id }) => id);
  return JSON.stringify([leader, activeTime, standbys.map(({ name }) => name), unhealthy]);
}

function track(
  { name: node, status }: NodeView,
  earlier: StandbyFault | undefined,
  leaderIndex: number | undefined,
): Omit<StandbyFault, keyof Symptom> {
  if (earlier === undefined) return { node, leaderIndex, count: 1, isConfirmed: false };
  const hasCaughtUp = (status?.leader?.raftAppliedIndex ?? Infinity) >= (earlier.leaderIndex ?? 0);
  return { node, leaderIndex: earlier.leaderIndex, count: earlier.count + 1, isConfirmed: hasCaughtUp };
}

/** Throws if the leader does not serve the same read, because the fault is then not the standbys'. */
async function readSymptoms(
  reads: FactReads,
  standbys: readonly NodeView[],
): Promise<readonly (Symptom | undefined)[]> {
  const [leader, { failure }] = await Promise.all([reads.active(), reads.auditedRead()]);
  if (failure !== undefined) throw new FailureError(failure);
  const call = callBudget(reads, DEADLINE_SHARE);
  const { interval: _cached, ...uncached } = sysKeyStatus;
  const elapsed = stopwatch(reads.clock);
  const { term } = await leader.read(uncached, call);
  const isPrompt = elapsed() <= PROMPT_SHARE * call.timeoutMs;
  return await Promise.all(
    standbys.map(async ({ name }) => {
      try {
        const own = await reads.cluster.node(name).read(uncached, call);
        return own.term < term ? { missingTerm: term } : undefined;
      } catch (error) {
        const refusal = toFailure(error);
        if (refusal.reason === "aborted" || (refusal.reason === "timeout" && !isPrompt)) throw error;
        return FAULTS.has(refusal.reason) ? { error: whyOf(refusal) } : undefined;
      }
    }),
  );
}
