import type { Member } from "./facts/members.ts";
import type { Seen } from "./problem.ts";

/** The member of raft that a node is, as the leader lists it now; undefined when it lists none for it, or when that cannot be told. */
export function memberOf({ facts }: Pick<Seen, "facts">, name: string): Member | undefined {
  return "value" in facts.members ? facts.members.value.find(({ node }) => node === name) : undefined;
}

/**
 * Whether the leader surely does not list a node. While it lists a member that is no configured node, any node without a member may be it.
 */
export function isUnlisted({ facts }: Pick<Seen, "facts">, name: string): boolean {
  if (!("value" in facts.members) || facts.members.value.length === 0) return false;
  return facts.members.value.every(({ node }) => node !== undefined && node !== name);
}
