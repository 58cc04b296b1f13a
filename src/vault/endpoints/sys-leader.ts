import { z } from "zod";
import type { FailureError } from "../../lib/failure.ts";
import type { CallOptions, VaultTransport } from "../transport.ts";
import { parseAnswer } from "../answer.ts";
import { callFailure } from "../call-failure.ts";
import { readSysHealth } from "./sys-health.ts";

/** Go's zero time, by which a node that is not active fills the field. */
const NEVER = "0001-01-01T00:00:00Z";

const Answer = z.object({
  ha_enabled: z.boolean(),
  is_self: z.boolean().default(false),
  active_time: z.string().default(""),
  leader_address: z.string().default(""),
  leader_cluster_address: z.string().default(""),
  raft_committed_index: z.number().optional(),
  raft_applied_index: z.number().optional(),
});

/** Who leads, as one node sees it. Two nodes may disagree, and two may call themselves leader, during an election. */
export type SysLeader = {
  /** False for a server whose storage is its own (`file`, `inmem`): nobody can take over from it. */
  readonly haEnabled: boolean;
  /** This node is active. Without high availability it is as soon as it is unsealed. */
  readonly isSelf: boolean;
  /** RFC 3339, when this node became active; undefined when it is not, and always a time that can be read. */
  readonly activeTime: string | undefined;
  /** Without high availability no node tells that: since when each of our looks found it serving, by its clock. */
  readonly seenActiveTime?: string | undefined;
  /** Empty: this node knows of no leader. */
  readonly leaderAddress: string;
  readonly leaderClusterAddress: string;
  /** Of this node. */
  readonly raftCommittedIndex: number | undefined;
  readonly raftAppliedIndex: number | undefined;
};

/**
 * Reads `GET sys/leader` (no token, local); throws reason `sealed` for a sealed node. Without high availability the answer is the same sealed
 * and unsealed, `ha_enabled: false` and nothing else, so that `sys/health` is asked whether the node serves.
 */
export async function readSysLeader(
  transport: VaultTransport,
  options: CallOptions = {},
  seen: SeenServing = { since: undefined },
): Promise<SysLeader> {
  const response = await transport.request({ ...options, method: "GET", path: "sys/leader", token: "none" });
  const answer = parseAnswer(transport, "sys/leader", Answer, response);
  const alone = answer.ha_enabled ? undefined : await lookAlone(transport, options, seen);
  return {
    haEnabled: answer.ha_enabled,
    isSelf: alone?.serves ?? answer.is_self,
    seenActiveTime: alone?.since,
    activeTime: isTime(answer.active_time) ? answer.active_time : undefined,
    leaderAddress: answer.leader_address,
    leaderClusterAddress: answer.leader_cluster_address,
    raftCommittedIndex: answer.raft_committed_index,
    raftAppliedIndex: answer.raft_applied_index,
  };
}

/** What is remembered of a server without high availability: since when, in Unix seconds, every look found it serving. */
export type SeenServing = { since: number | undefined };

async function lookAlone(transport: VaultTransport, options: CallOptions, seen: SeenServing) {
  const before = seen.since;
  seen.since = undefined;
  const { initialized, sealed, standby, serverTimeSeconds } = await readSysHealth(transport, options);
  if (!initialized || sealed) throw sealedFailure(transport);
  if (standby) return { serves: false, since: undefined };
  seen.since = before ?? serverTimeSeconds;
  return { serves: true, since: new Date(seen.since * 1000).toISOString() };
}

function sealedFailure({ nodeName, address }: VaultTransport): FailureError {
  return callFailure(
    { method: "GET", path: "sys/leader", nodeName, address },
    { reason: "sealed", retryable: true, why: "the node is sealed", advice: "unseal it, or ask an unsealed node" },
  );
}

function isTime(text: string): boolean {
  return text !== NEVER && !Number.isNaN(Date.parse(text));
}
