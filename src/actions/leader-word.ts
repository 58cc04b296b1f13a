import { leaderNamed, rankLeaders } from "../lib/leadership.ts";
import type { ActionContext } from "./action.ts";
import { lookAtNodes, type SeenNode } from "./look-at-nodes.ts";

/** What one node says about the lead. A node of another cluster neither leads ours nor knows who does, so it has no `leader`. */
export type LeaderWord = SeenNode;

/** Asks every node who leads, and whose node it is. */
export async function readLeaderWords(context: ActionContext): Promise<readonly LeaderWord[]> {
  const seen = await lookAtNodes(context, ["sys/health", "sys/leader"]);
  return seen.map((word) => (isForeign(word) ? { ...word, leader: undefined } : word));
}

/** Whether it is the word of another cluster's node. */
export function isForeign({ view }: LeaderWord): boolean {
  return view.kin === "stranger";
}

/** Those of our nodes that call themselves active, the leader first. */
export function leadersOf(words: readonly LeaderWord[]): readonly LeaderWord[] {
  return rankLeaders(words.filter((word) => !isForeign(word)));
}

/** Whom a node names as leader: the name of a configured node, the address when it is none of ours, or empty. */
export function namedBy(word: LeaderWord, words: readonly LeaderWord[]): string {
  const named = leaderNamed(word, words);
  return named?.name ?? named?.address ?? "";
}
