import { z } from "zod";
import type { Timestamp } from "../../lib/clock.ts";
import { PROCEDURES } from "../../vocabulary/procedure.ts";
import { isUnsealed } from "../observation/node-state.ts";
import type { NodeView } from "../observation/observation.ts";
import type { FactReads } from "./fact.ts";

/** A run's `PlannedDowntime`, with the title of its runbook. */
const MaintenanceRequest = z.object({
  run: z.string(),
  title: z.string(),
  procedure: z.enum(PROCEDURES),
  nodes: z.array(z.string()).readonly(),
  since: z.number(),
  requestedAt: z.number(),
  until: z.number(),
});

export type MaintenanceRequest = z.infer<typeof MaintenanceRequest>;

/** A time in which a node was sealed or unavailable. */
const Downtime = z.object({
  from: z.number(),
  /** The last poll that found the node down. */
  to: z.number(),
  isOver: z.boolean(),
  /** The node did more than time out, as a busy node may. */
  isCertain: z.boolean(),
  /** The end of the node's previous certain downtime. */
  previousTo: z.number().optional(),
});

type Downtime = z.infer<typeof Downtime>;

const Maintenance = MaintenanceRequest.extend({
  /** The last poll at which the run still wanted it. */
  wantedAt: z.number(),
  /** When one of its nodes stopped being the leader. */
  handOverAt: z.number().optional(),
});

export type Maintenance = z.infer<typeof Maintenance>;

export const MaintenanceState = z.object({
  /** Each node's latest downtime. */
  downtimes: z.record(z.string(), Downtime),
  leader: z.string().optional(),
  /** The node that last stopped being the leader. */
  formerLeader: z.object({ node: z.string(), at: z.number() }).optional(),
  /** What the runs want. It is kept for the polls that cannot read the store. */
  requests: z.array(MaintenanceRequest),
  /** Set while planned work goes as planned. */
  current: Maintenance.optional(),
});

export type MaintenanceState = z.infer<typeof MaintenanceState>;

/**
 * A node that is down for less than this has not failed: a new leader does not respond while it takes over. It also
 * covers the difference between the clocks of two replicas.
 */
const BRIEF_MS = 18_000;

/** A node that is unsealed when its maintenance ends has this long to catch up. */
const CATCH_UP_MS = 30_000;

/** `requests` is undefined if the runs could not be read. */
export function updateMaintenance(
  { at, nodes, leaderStatus }: Pick<FactReads["observation"], "at" | "nodes" | "leaderStatus">,
  requests: readonly MaintenanceRequest[] | undefined,
  last: MaintenanceState = { downtimes: {}, requests: [] },
): MaintenanceState {
  const downtimes = Object.fromEntries(
    nodes.flatMap((view) => {
      const downtime = updateDowntime(view, at, last.downtimes[view.name]);
      return downtime === undefined ? [] : [[view.name, downtime] as const];
    }),
  );
  const leader = leaderStatus.by === "itself" ? leaderStatus.node : undefined;
  const formerLeader =
    last.leader === undefined || last.leader === leader ? last.formerLeader : { node: last.leader, at };
  const state = { downtimes, leader, formerLeader, requests: [...(requests ?? last.requests)] };
  const current = state.requests
    .toSorted((left, right) => right.requestedAt - left.requestedAt)
    .map((request) => evaluateRequest(request, state, at))
    .find((each) => each !== undefined);
  return { ...state, current: current ?? catchingUp(last.current, state, at) };
}

function updateDowntime(
  { status, contact }: NodeView,
  at: Timestamp,
  last: Downtime | undefined,
): Downtime | undefined {
  if (status !== undefined && isUnsealed(status.state)) return last && { ...last, isOver: true };
  const isCertain = contact !== "silent" && contact !== "refuses-us";
  if (last?.isOver === false) return { ...last, to: at, isCertain: last.isCertain || isCertain };
  return { from: at, to: at, isOver: false, isCertain, previousTo: last?.isCertain ? last.to : last?.previousTo };
}

/** Undefined after the time limit, and while a node has failed by itself. */
function evaluateRequest(
  request: MaintenanceRequest,
  { downtimes, formerLeader }: MaintenanceState,
  at: Timestamp,
): Maintenance | undefined {
  if (at >= request.until) return undefined;
  const isNew = (from: Timestamp): boolean => from > request.since - BRIEF_MS;
  const newest = Object.entries(downtimes)
    .filter(([, { from }]) => isNew(from))
    .toSorted(([, left], [, right]) => Number(left.isOver) - Number(right.isOver) || right.from - left.from);
  const nodes = request.nodes.length > 0 ? request.nodes : newest.slice(0, 1).map(([name]) => name);
  // One of the run's nodes has failed if it was down before the run asked for that, or went down again afterwards.
  const hasFailed = ([name, { from, isOver, previousTo = 0 }]: [string, Downtime]): boolean =>
    !isOver &&
    at - from >= BRIEF_MS &&
    (nodes.includes(name) ? !isNew(from) || previousTo > request.requestedAt : isNew(from));
  if (Object.entries(downtimes).some(hasFailed)) return undefined;
  const hasLed = formerLeader !== undefined && nodes.includes(formerLeader.node) && isNew(formerLeader.at);
  return { ...request, nodes, wantedAt: at, ...(hasLed && { handOverAt: formerLeader.at }) };
}

function catchingUp(
  ended: Maintenance | undefined,
  { downtimes }: MaintenanceState,
  at: Timestamp,
): Maintenance | undefined {
  if (ended === undefined || at - ended.wantedAt >= CATCH_UP_MS) return undefined;
  const isDown = ([name, { from, isOver }]: [string, Downtime]): boolean =>
    !isOver && (ended.nodes.includes(name) || from > ended.since - BRIEF_MS);
  return Object.entries(downtimes).some(isDown) ? undefined : { ...ended, until: ended.wantedAt + CATCH_UP_MS };
}
