import { z } from "zod";
import { DIAGNOSIS_POLICY } from "../../diagnosis/diagnosis.ts";
import { FailureError } from "../../lib/failure.ts";
import { mergePolicy } from "../../lib/vault-policy.ts";
import type { VaultNode } from "../../vault/cluster.ts";
import type { RaftServer } from "../../vault/endpoints/raft-configuration.ts";
import type { ActionContext, Precondition, Probe } from "../action.ts";
import { defineAction } from "../action.ts";
import { findMemberNamed } from "../find-member.ts";
import { nodeRead } from "../node-read.ts";
import { readNodeState } from "../node-state.ts";
import { readPermittedPrecondition } from "../permitted-precondition.ts";
import { RAFT_VIEW_POLICY, readRaftView, unconfiguredMembers, type RaftView } from "../raft-view.ts";
import { remedyPrecondition } from "../remedy-precondition.ts";
import { describeRefusing } from "../signs-of-life.ts";
import {
  identityPrecondition,
  noLeaderPrecondition,
  removalPreconditions,
  type RemovalFacts,
} from "../removal-preconditions.ts";

const CALL = { path: "sys/storage/raft/remove-peer", capabilities: ["update"] } as const;

/**
 * Takes a dead member out of raft's configuration. Vault itself checks nothing here: it removes healthy voters and leaders, and
 * answers 204 for an unknown id, so that all proof is ours.
 */
export const raftRemovePeer = defineAction({
  name: "vault.raft-remove-peer",
  summary: "Remove a dead member from raft",
  danger: "destructive",
  effect: "once",
  input: z.strictObject({
    /** A configured node, or the raft id of a member that is none. */
    node: z.string(),
  }),
  output: z.object({ removed_id: z.string() }),
  policy: mergePolicy([...RAFT_VIEW_POLICY, ...DIAGNOSIS_POLICY]),
  grants: [CALL],
  explain: ({ node }) => ({
    call: `POST sys/storage/raft/remove-peer on the active node, with the raft id of ${node}`,
    cost: `${node} never comes back with the data it has: its data directory must be wiped before it may join again. The cluster has one member fewer until it is replaced.`,
    proof: `raft's configuration, read again from the active node, does not list ${node} any more.`,
  }),
  preconditions: readPreconditions,
  perform: async (context, { node: name }) => {
    const listing = await readListing(context);
    const member = findMemberNamed(context, listing, name);
    if (member === undefined) throw notAMember(name, listing.active);
    if (member.leader || listing.active.name === name) throw isTheLeader(name);
    await listing.active.removeRaftPeer(member.nodeId, { signal: context.signal });
    return { removed_id: member.nodeId };
  },
  probe: readEffect,
  verifyWithinMs: 10_000,
});

/** The identity is read beside the rest, so that a node which hangs costs its time once. */
async function readPreconditions(context: ActionContext, { node: name }: { node: string }): Promise<Precondition[]> {
  const [identity, facts] = await Promise.all([
    context.cluster.identity(nodeRead(context)),
    readRemovalFacts(context, name),
  ]);
  return [identityPrecondition(identity), ...facts];
}

async function readRemovalFacts(context: ActionContext, name: string): Promise<readonly Precondition[]> {
  const active = await readActiveIfLed(context);
  if (active === undefined) return [noLeaderPrecondition()];
  const [view, permitted, diagnosis] = await Promise.all([
    readRaftView(context, active),
    readPermittedPrecondition(context, active, [CALL], "vault.raft-remove-peer"),
    remedyPrecondition(context, "remove", name),
  ]);
  return [...removalPreconditions(await readTarget(context, view, name)), permitted, diagnosis];
}

async function readTarget(context: ActionContext, view: RaftView, name: string): Promise<RemovalFacts> {
  const stranger = unconfiguredMembers(view).find(({ id }) => id === name);
  if (stranger !== undefined && context.cluster.nodes.every((node) => node.name !== name))
    return { node: name, view, member: stranger, state: undefined, refusing: undefined };
  const target = context.cluster.node(name);
  const reading = view.readings.find(({ node }) => node.name === name) ?? (await readNodeState(context, target));
  const { state } = reading;
  const refusing = state === "unreachable" ? describeRefusing([reading]) : undefined;
  return { node: name, view, member: view.memberOf(target), state, refusing };
}

async function readActiveIfLed(context: ActionContext): Promise<VaultNode | undefined> {
  try {
    return await context.cluster.activeNode(nodeRead(context));
  } catch (error) {
    if (error instanceof FailureError && error.reason === "no-leader") return undefined;
    throw error;
  }
}

/** The identity is read too: what another cluster's configuration lists, or does not, proves nothing. */
async function readListing(
  context: ActionContext,
): Promise<{ readonly active: VaultNode; readonly servers: readonly RaftServer[] }> {
  const { cluster } = context;
  const [active] = await Promise.all([cluster.activeNode(nodeRead(context)), cluster.identity(nodeRead(context))]);
  const { servers } = await active.raftConfiguration(nodeRead(context));
  return { active, servers };
}

async function readEffect(context: ActionContext, { node: name }: { node: string }): Promise<Probe> {
  try {
    const listing = await readListing(context);
    const member = findMemberNamed(context, listing, name);
    const where = `raft's configuration on ${listing.active.name}`;
    if (member !== undefined) return { verdict: "not-done", evidence: `${where} still lists "${member.nodeId}"` };
    return { verdict: "done", evidence: `${where} does not list ${name}: ${describe(listing.servers)}` };
  } catch (error) {
    if (context.signal.aborted || !(error instanceof FailureError)) throw error;
    return { verdict: "unknown", evidence: error.message };
  }
}

function describe(servers: readonly RaftServer[]): string {
  return `only ${servers.map(({ nodeId }) => `"${nodeId}"`).join(", ")}`;
}

function notAMember(name: string, active: VaultNode): FailureError {
  return new FailureError({
    reason: "not-found",
    retryable: false,
    message: `cannot remove ${name} on ${active.name}: every member that raft lists is another configured node; somebody else removed it, so start again`,
  });
}

function isTheLeader(name: string): FailureError {
  return new FailureError({
    reason: "refused",
    retryable: false,
    message: `cannot remove ${name}: it leads; a leader is alive, so look again at which node is lost`,
  });
}
