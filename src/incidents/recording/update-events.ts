import type { Timestamp } from "../../lib/clock.ts";
import { LEAD_TIME_MS, type EventLog, type RecordedEvent, type RecordedNode } from "../history.ts";
import type { Sample } from "./sample.ts";
import { pruneStates } from "./update-states.ts";

/**
 * Start times this close are the same start. A node's log, its metrics and our first contact each give a different
 * time.
 */
const SAME_START_MS = 10_000;

/**
 * Both limits apply to each kind of event. So a flood of writes does not evict a restart, and a busy hour does not
 * evict the events of an earlier incident.
 */
const MAX_EVENTS = 300;
const MAX_PER_LEAD_TIME = 40;

/** Adds what has changed since the last sample. Log text is kept only if `keepsEvidence`. */
export function updateEvents(log: EventLog, sample: Sample, keepsEvidence: boolean): EventLog {
  const { at, leader = log.leader } = sample;
  const nodes = new Map(log.nodes.map((node) => [node.name, node]));
  const found: RecordedEvent[] = [];
  for (const seen of sample.nodes) {
    const before = nodes.get(seen.name);
    const node = before === undefined ? seen : updateNode(before, seen, at);
    nodes.set(node.name, node);
    if (before !== undefined) found.push(...nodeEvents(before, node, at));
  }
  if (log.leader !== undefined && leader !== log.leader)
    found.push({ at, kind: "leader", text: `${leader} took over from ${log.leader} as the active node.` });
  if (keepsEvidence) found.push(...sample.evidence);
  let { events } = log;
  for (const event of found) events = withEvent(events, event);
  return { ...log, events, leader, nodes: [...nodes.values()].slice(-MAX_EVENTS) };
}

function updateNode(before: RecordedNode, seen: RecordedNode, at: Timestamp): RecordedNode {
  const isReported = seen.startedAt > before.startedAt + SAME_START_MS;
  const startedAt = before.isStopped && !seen.isStopped ? at : before.startedAt;
  return { ...seen, version: seen.version || before.version, startedAt: isReported ? seen.startedAt : startedAt };
}

function nodeEvents(before: RecordedNode, { name, version, startedAt }: RecordedNode, at: Timestamp): RecordedEvent[] {
  const events: RecordedEvent[] = [];
  if (startedAt > before.startedAt + SAME_START_MS) {
    const verb = before.isStopped || before.startedAt === 0 ? "started" : "restarted";
    events.push({ at: Math.min(startedAt, at), kind: "restart", node: name, text: `${name} ${verb}.` });
  }
  if (before.version !== "" && version !== before.version)
    events.push({
      at,
      kind: "version",
      node: name,
      text: `${name} went from version ${before.version} to ${version}.`,
    });
  return events;
}

function withEvent(events: readonly RecordedEvent[], event: RecordedEvent): readonly RecordedEvent[] {
  const near = events.filter(({ kind, at }) => kind === event.kind && Math.abs(at - event.at) < LEAD_TIME_MS);
  const isKnown = event.key !== undefined && near.some(({ key, text }) => key === event.key || text === event.text);
  return isKnown || near.length >= MAX_PER_LEAD_TIME ? events : [...events, event];
}

export function pruneEvents(log: EventLog, before: Timestamp): EventLog {
  const byKind = Map.groupBy(
    log.events.filter(({ at }) => at >= before),
    ({ kind }) => kind,
  );
  const events = [...byKind.values()].flatMap((ofKind) => ofKind.slice(-MAX_EVENTS));
  return { ...log, events, states: pruneStates(log.states, before) };
}
