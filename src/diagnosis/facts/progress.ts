import type { Timestamp } from "../../lib/clock.ts";
import { defineFact, type Dated } from "../fact.ts";
import { viewOf, type Lead } from "../lead.ts";
import type { Look } from "../picture.ts";

/** Progress is how far the nodes have come with what the leader writes. */
export type Progress = {
  /** The leader's committed index; undefined without a leader that tells it. */
  readonly leaderIndex: number | undefined;
  readonly nodes: Readonly<Record<string, NodeProgress>>;
};

/** NodeProgress is how far one node has come. */
export type NodeProgress = {
  /** What the node has applied. */
  readonly index: number;
  /** Since when that stands still although the leader was ahead of it. */
  readonly standsSince: Timestamp | undefined;
  /** When it was last seen growing. */
  readonly movedAt?: Timestamp | undefined;
};

/** Whether each node gets what the leader writes. Works without a token. */
export const progress = defineFact<Progress>({
  policy: [],
  read: async ({ look }, before) => await Promise.resolve(followProgress(look, before)),
});

/** Compares each node's index with that of the look before. */
export function followProgress(
  { nodes, lead, at }: Look & { readonly lead: Lead },
  before: Dated<Progress> | undefined,
): Progress {
  const leader = lead.by === "itself" ? viewOf(nodes, lead.node)?.word?.leader : undefined;
  const leaderIndex = leader?.raftCommittedIndex;
  const told = nodes.flatMap(({ name, kin, word }) => {
    const index = word?.leader?.raftAppliedIndex;
    if (kin === "stranger" || index === undefined) return [];
    const last = before?.value.nodes[name];
    const stands = last?.index === index && isBehind(index, leaderIndex) && isBehind(index, before?.value.leaderIndex);
    const movedAt = lastMove(last, index, at);
    return [[name, { index, movedAt, standsSince: stands ? (last.standsSince ?? at) : undefined }] as const];
  });
  return { leaderIndex, nodes: Object.fromEntries(told) };
}

/** Brings a node's progress up to date between two looks, by the index that it tells now. */
export function progressAt(
  last: NodeProgress | undefined,
  index: number | undefined,
  at: Timestamp,
): NodeProgress | undefined {
  // A node that stood still is not well because it no longer tells its index.
  if (index === undefined) return last?.standsSince === undefined ? undefined : last;
  return last?.index === index ? last : { index, standsSince: undefined, movedAt: lastMove(last, index, at) };
}

function lastMove(last: NodeProgress | undefined, index: number, at: Timestamp): Timestamp | undefined {
  return last !== undefined && index > last.index ? at : last?.movedAt;
}

function isBehind(index: number, leaderIndex: number | undefined): boolean {
  return leaderIndex !== undefined && index < leaderIndex;
}
