import { createHash } from "node:crypto";
import { gzipSync } from "node:zlib";
import type { Timestamp } from "../../../lib/clock.ts";
import {
  RESPONSES,
  enveloped,
  errors,
  NO_CONTENT,
  type Route,
  type RouteContext,
  type SimulatedResponse,
} from "../route.ts";
import {
  hasHa,
  isVoter,
  nodeOf,
  participatesInRaft,
  type SimulatedClusterState,
  type Member,
  type NodeState,
} from "../state.ts";
import { quorumOf, removeMember, stepDown } from "../transitions.ts";

const RAFT = "sys/storage/raft";

const BLOCK = 512;

export const RAFT_ROUTES: readonly Route[] = [
  {
    method: "GET",
    path: `${RAFT}/configuration`,
    needs: ["read"],
    onStandby: "read",
    handle: ({ state, now }) => handleConfiguration(state, now),
  },
  {
    method: "GET",
    path: `${RAFT}/autopilot/state`,
    needs: ["read"],
    onStandby: "forwarded",
    handle: ({ state, now }) => handleAutopilot(state, now),
  },
  {
    method: "GET",
    path: "sys/ha-status",
    needs: ["read"],
    onStandby: "forwarded",
    handle: ({ state }) => handleHaStatus(state),
  },
  {
    method: "GET",
    path: "sys/step-down",
    onStandby: "forwarded",
    handle: () => ({ statusCode: 405, body: { errors: [] } }),
  },
  { method: "PUT", path: "sys/step-down", needs: ["update", "sudo"], onStandby: "forwarded", handle: handleStepDown },
  { method: "PUT", path: `${RAFT}/remove-peer`, needs: ["update"], onStandby: "forwarded", handle: handleRemovePeer },
  {
    method: "GET",
    path: `${RAFT}/snapshot`,
    needs: ["read"],
    onStandby: "redirected-by-vault",
    handle: handleSnapshot,
  },
];

/** Lists all members, dead ones too. Without a leader, none is marked as one. */
function handleConfiguration(state: SimulatedClusterState, now: Timestamp): SimulatedResponse {
  const servers = state.members.map((member) => {
    const node = memberNode(state, member);
    return {
      node_id: member.raftNodeId,
      address: node.clusterAddress,
      leader: state.leader === node.name,
      protocol_version: "3",
      voter: isVoter(state, member, now),
    };
  });
  return enveloped({ config: { servers, index: 0 } });
}

/** The active node's view: an unreachable server stays healthy for a while. */
function handleAutopilot(state: SimulatedClusterState, now: Timestamp): SimulatedResponse {
  if (state.leader === undefined) return RESPONSES.noLeader;
  const servers = state.members.map((member) => autopilotServerState(state, member, now));
  const voters = state.members.filter((member) => isVoter(state, member, now));
  const healthyVoters = servers.filter(({ healthy, status }) => healthy && status !== "non-voter").length;
  return enveloped({
    failure_tolerance: Math.max(0, healthyVoters - quorumOf(state, now)),
    healthy: servers.every(({ healthy }) => healthy),
    leader: nodeOf(state, state.leader).raftNodeId,
    servers: Object.fromEntries(servers.map((server) => [server.id, server])),
    voters: voters.map(({ raftNodeId }) => raftNodeId),
  });
}

function autopilotServerState(
  state: SimulatedClusterState,
  member: Member,
  now: Timestamp,
): { readonly id: string; readonly healthy: boolean; readonly status: string } & Record<string, unknown> {
  const node = memberNode(state, member);
  const leads = state.leader === node.name;
  const sinceContactMs = now - node.lastSeenAt;
  return {
    id: member.raftNodeId,
    name: member.raftNodeId,
    address: node.clusterAddress,
    node_status: "alive",
    last_contact: leads || sinceContactMs === 0 ? "0s" : `${sinceContactMs / 1000}s`,
    last_term: state.term,
    last_index: node.appliedIndex,
    healthy: sinceContactMs <= state.settings.deadAfterMs,
    stable_since: new Date(node.healthySince).toISOString(),
    status: leads ? "leader" : isVoter(state, member, now) ? "voter" : "non-voter",
    version: node.version,
    node_type: state.settings.nonVoters.includes(member.raftNodeId) ? "non-voter" : "voter",
  };
}

function memberNode(state: SimulatedClusterState, { raftNodeId }: Member): NodeState {
  const node = state.nodes.find((each) => each.raftNodeId === raftNodeId);
  if (node === undefined) throw new Error(`no simulated node has the raft id ${raftNodeId}`);
  return node;
}

/** The leader, and the standbys that it hears from. */
function handleHaStatus(state: SimulatedClusterState): SimulatedResponse {
  const nodes = state.nodes
    .filter((node) => participatesInRaft(state, node))
    .map((node) => ({
      hostname: node.name,
      api_address: node.address,
      cluster_address: `https://${node.clusterAddress}`,
      active_node: state.leader === node.name,
      version: node.version,
    }));
  return enveloped({ nodes });
}

function handleStepDown({ state, now }: RouteContext): SimulatedResponse {
  // Without high availability there is no node to hand over to, but the response is the same.
  if (hasHa(state.settings.storage)) stepDown(state, now);
  return NO_CONTENT;
}

function handleRemovePeer({ state, body, now }: RouteContext): SimulatedResponse {
  const { server_id: raftNodeId } = body;
  if (typeof raftNodeId !== "string" || raftNodeId === "") return errors(400, "no server id provided");
  removeMember(state, raftNodeId, now);
  return NO_CONTENT;
}

function handleSnapshot({ state }: RouteContext): SimulatedResponse {
  return { statusCode: 200, headers: { "content-type": "application/gzip" }, body: snapshotArchive(state.index) };
}

/** Packs made-up state as a server packs a snapshot: a gzipped tar with checksums, the sealed checksums last. */
export function snapshotArchive(index: number): Buffer {
  // Like ciphertext it does not compress, so the file is large enough to count as a backup.
  const state = createHash("shake256", { outputLength: 4096 }).update(String(index)).digest();
  const meta = Buffer.from(
    JSON.stringify({ Version: 1, ID: "bolt-snapshot", Index: index, Term: 2, Size: state.length }),
  );
  const sums = Buffer.from(`${sum(meta)}  meta.json\n${sum(state)}  state.bin\n`);
  const parts = [
    ...tarEntry("meta.json", meta),
    ...tarEntry("state.bin", state),
    ...tarEntry("SHA256SUMS", sums),
    ...tarEntry("SHA256SUMS.sealed", Buffer.from("sealed")),
  ];
  return gzipSync(Buffer.concat([...parts, Buffer.alloc(2 * BLOCK)]));
}

function tarEntry(name: string, content: Buffer): readonly Buffer[] {
  return [tarHeader(name, content.length), content, Buffer.alloc((BLOCK - (content.length % BLOCK)) % BLOCK)];
}

/** A tar header. Its checksum counts its own eight bytes as spaces. */
function tarHeader(name: string, size: number): Buffer {
  const header = Buffer.alloc(BLOCK);
  header.write(name, 0);
  header.write("0000600\0", 100);
  header.write(`${size.toString(8).padStart(11, "0")}\0`, 124);
  header.write("        0", 148);
  header.write("ustar\0", 257);
  const total = header.reduce((all, byte) => all + byte, 0);
  header.write(`${total.toString(8).padStart(6, "0")}\0 `, 148);
  return header;
}

function sum(content: Buffer): string {
  return createHash("sha256").update(content).digest("hex");
}
