import { readMembersOfStandbys } from "../../diagnosis/facts/layout.ts";
import { toMembers } from "../../diagnosis/facts/members.ts";
import type { Member } from "../../diagnosis/facts/members.ts";
import { progressAt } from "../../diagnosis/facts/progress.ts";
import { viewPlacement } from "../../diagnosis/observation/observation.ts";
import { findTopology } from "../../diagnosis/observation/topology.ts";
import type { Topology, TopologySources } from "../../diagnosis/observation/topology.ts";
import type { ActionContext } from "../action.ts";
import { nodeRead, unauditedRead, unlessFailed } from "./calls.ts";
import { completeView, observeNode } from "./nodes.ts";
import type { NodeReading } from "./nodes.ts";

/** Reads the members from the leader. Without a token or a leader it uses the standbys' list, or the remembered one. */
export async function readTopology(context: ActionContext, readings: readonly NodeReading[]): Promise<Topology> {
  const { cluster, services } = context;
  const [storage, current] = await Promise.all([readStorage(context, readings), readCurrentMembers(context, readings)]);
  if (current !== undefined)
    return await topologyFrom(context, readings, { storage, members: current, isCurrent: true });
  const last = await services.lastLayout?.(cluster.name);
  const views = readings.map(({ view }) => view);
  const reported = storage === "raft" ? await readMembersOfStandbys(context, views, unauditedRead(context)) : undefined;
  const members = reported ?? last?.layout?.value.members ?? last?.members?.value;
  return await topologyFrom(context, readings, { storage, members, isCurrent: false });
}

/**
 * Reads the storage type. An uninitialized node is queried last, because a wrong `storage` stanza may be the reason why
 * it has no data.
 */
export async function readStorage(
  context: ActionContext,
  readings: readonly NodeReading[],
): Promise<string | undefined> {
  const readFromNodeIn = async (...states: readonly NodeReading["state"][]): Promise<string | undefined> => {
    const node = readings.find(({ state }) => states.includes(state))?.node;
    const reported = await unlessFailed(context, async () => await node?.sealStatus(unauditedRead(context)));
    return reported?.storageType === "" ? undefined : reported?.storageType;
  };
  return (
    (await readFromNodeIn("unsealed", "sealed")) ??
    (await context.services.lastLayout?.(context.cluster.name))?.layout?.value.storage ??
    (await readFromNodeIn("uninitialized", "removed"))
  );
}

async function readCurrentMembers(
  context: ActionContext,
  readings: readonly NodeReading[],
): Promise<readonly Member[] | undefined> {
  const forwards = context.cluster.oneAddress?.entry()?.hidesNodes === true;
  const node = readings.find(
    ({ view: { membership, status } }) => membership === "ours" && (forwards || status?.state === "active"),
  )?.node;
  if (node === undefined) return undefined;
  const call = nodeRead({ signal: context.signal });
  return await unlessFailed(context, async () =>
    toMembers(context, (await node.raftConfiguration(call)).servers, await node.autopilotState(call)),
  );
}

type Listed = Pick<TopologySources, "storage" | "members" | "isCurrent">;

/** Builds the diagnosis' topology from a check's readings. */
export async function topologyFrom(
  context: ActionContext,
  readings: readonly NodeReading[],
  listed: Listed,
): Promise<Topology> {
  const [nodes, progress, last] = await Promise.all([
    Promise.all(readings.map(async (reading) => await completeView(context, reading))),
    listed.isCurrent ? readProgressInDoubt(context, readings, listed.members) : {},
    context.services.lastLayout?.(context.cluster.name),
  ]);
  return findTopology({
    ...listed,
    ...viewPlacement(context.cluster),
    nodes,
    progress,
    history: last?.raftHistory?.value,
    at: context.clock.now(),
  });
}

/**
 * Reads a node's raft index only if its health is in doubt: autopilot reports a lag, or the diagnosis saw that the
 * index does not advance.
 */
async function readProgressInDoubt(
  context: ActionContext,
  readings: readonly NodeReading[],
  members: Listed["members"] = [],
): Promise<TopologySources["progress"]> {
  const last = (await context.services.lastProgress?.(context.cluster.name)) ?? {};
  const doubted = readings.filter(
    ({ node: { name }, state }) =>
      state !== "unreachable" &&
      (last[name]?.standsSince !== undefined || members.some(({ node, lag }) => node === name && lag !== undefined)),
  );
  const seen = await Promise.all(doubted.map(async ({ node }) => await observeNode(context, node, ["sys/leader"])));
  return Object.fromEntries(
    seen.map(({ node, leader }) => [
      node.name,
      progressAt(last[node.name], leader?.raftAppliedIndex, context.clock.now()),
    ]),
  );
}
