import type { Timestamp } from "../../lib/clock.ts";
import { defineFact, type Dated } from "../fact.ts";
import { viewOf, type Lead } from "../lead.ts";
import type { Look } from "../picture.ts";

/** Leaderless is what the nodes tell of the time in which none of them is active. */
export type Leaderless = {
  /** The node that was active last; undefined when none was seen so far. */
  readonly lastLeader: string | undefined;
  /** Whether another was elected since, which did not begin to lead. */
  readonly wasReplaced: boolean;
  /** The highest index that raft committed, in the eyes of any node. */
  readonly committed: number;
  /** Whether a node was active, or may have been, at this look. */
  readonly isLed: boolean;
  /** Since when the index grows while no node is active: then raft has a majority, and elects leaders that give up. */
  readonly growsSince: Timestamp | undefined;
  readonly grewAt: Timestamp;
};

/** Leaders that give up do so about once a second, and each commits something first: an index that stands for longer has stopped. */
const PAUSE_MS = 10_000;

/** OpenBao waits longer after each leader that gave up: pauses of 12 s were seen. */
const LATER_PAUSE_MS = 30_000;

/** Looks that are further apart than this do not tell what happened in between. */
const LONGEST_GAP_MS = 5 * 60_000;

/** Works without a token and without a leader. */
export const leaderless = defineFact<Leaderless>({
  policy: [],
  read: async ({ look }, before) => await Promise.resolve(followLeaderless(look, before)),
});

/** Compares the index with that of the look before. */
export function followLeaderless(
  { nodes, lead, at }: Look & { readonly lead: Lead },
  before: Dated<Leaderless> | undefined,
): Leaderless {
  const last = before?.value;
  const committed = highestIndex(nodes);
  // A standby that hears the old leader still names the new one: only of a node that is not silent does it tell that it leads.
  // A leader that we cannot ask moves the index too.
  if ("node" in lead && viewOf(nodes, lead.node)?.contact !== "silent")
    return { lastLeader: lead.node, wasReplaced: false, committed, isLed: true, growsSince: undefined, grewAt: at };
  const wasReplaced = isReplaced(last, lead);
  const now = { lastLeader: last?.lastLeader, wasReplaced, committed, isLed: false, growsSince: undefined, grewAt: at };
  if (last === undefined || last.isLed) return now;
  const isSameStory = at - last.grewAt < LONGEST_GAP_MS;
  if (committed > last.committed) return { ...now, growsSince: (isSameStory ? last.growsSince : undefined) ?? at };
  // The node with the highest index may not answer any more.
  return { ...last, wasReplaced, growsSince: goesOn(last, at) ? last.growsSince : undefined };
}

function goesOn({ growsSince, grewAt }: Leaderless, at: Timestamp): boolean {
  return at - grewAt < (grewAt === growsSince ? PAUSE_MS : LATER_PAUSE_MS);
}

function isReplaced(last: Leaderless | undefined, lead: Lead): boolean {
  return last?.wasReplaced === true || (lead.by === "others" && lead.node !== last?.lastLeader);
}

function highestIndex(nodes: Look["nodes"]): number {
  return Math.max(
    0,
    ...nodes.flatMap(({ kin, word }) => (kin === "stranger" ? [] : (word?.leader?.raftCommittedIndex ?? []))),
  );
}
