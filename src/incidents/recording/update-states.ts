import type { Timestamp } from "../../lib/clock.ts";
import { MAX_POLL_GAP_MS, type EventLog } from "../history.ts";
import type { Sample } from "./sample.ts";

type States = EventLog["states"];
type Change = States[number]["changes"][number];

/** The number of state changes that are kept for each node. Before the oldest kept change, the state is unknown. */
const MAX_CHANGES = 300;
const MAX_NODES = 100;

/**
 * Adds the state changes since the poll at `seenAt`. A node's state is `unknown` if this poll lacks the node, and
 * during any gap between polls.
 */
export function updateStates(states: States, sample: Sample, seenAt: Timestamp): States {
  const { at } = sample;
  const gap: readonly Change[] = at - seenAt > MAX_POLL_GAP_MS ? [{ at: seenAt + 1, state: "unknown" }] : [];
  const added = [...sample.states.keys()].filter((name) => states.every(({ node }) => node !== name));
  const known = states.map((entry) => {
    const changes = [...gap, { at, state: sample.states.get(entry.node) ?? "unknown" }].reduce(
      withChange,
      entry.changes,
    );
    return changes === entry.changes ? entry : { ...entry, changes };
  });
  const first = added.map((node) => ({ node, changes: [{ at, state: sample.states.get(node) ?? "unknown" }] }));
  return [...known, ...first].slice(-MAX_NODES);
}

/** Changes from a clock that was ahead are dropped, so that the list stays in order. */
function withChange(changes: readonly Change[], change: Change): readonly Change[] {
  if (changes.at(-1)?.state === change.state) return changes;
  return [...changes.filter(({ at }) => at < change.at), change].slice(-MAX_CHANGES);
}

/** Drops the states that ended before that time, and the nodes that have been gone since then. */
export function pruneStates(states: States, before: Timestamp): States {
  return states
    .map(({ node, changes }) => ({
      node,
      changes: changes.filter((_change, index) => (changes[index + 1]?.at ?? Infinity) >= before),
    }))
    .filter(({ changes }) => changes.some(({ at, state }) => state !== "unknown" || at >= before));
}
