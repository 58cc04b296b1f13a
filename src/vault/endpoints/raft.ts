import { z } from "zod";
import { redactServerMessage } from "../../redaction/redact-server-text.ts";
import { formatBytes } from "../../lib/bytes.ts";
import { FailureError, toFailure } from "../../lib/failure.ts";
import type { PolicyRule } from "../../vocabulary/vault-policy.ts";
import type { CallOptions, VaultStream, VaultTransport } from "../call.ts";
import {
  camel,
  enveloped,
  parseGoDuration,
  parseGoTime,
  READ_INTERVALS,
  type Change,
  type Endpoint,
  type Parsed,
  type StreamedEndpoint,
} from "../endpoint.ts";

const WITHOUT_RAFT = { intervalsWithoutRaft: READ_INTERVALS.rare.intervals };

const RaftServer = z
  .object({
    node_id: z.string(),
    /** Host and cluster port: `vault-0:8201`. */
    address: z.string(),
    leader: z.boolean().default(false),
    voter: z.boolean(),
  })
  .transform(camel);
export type RaftServer = Parsed<typeof RaftServer>;

const RaftConfiguration = z.object({ index: z.number(), servers: z.array(RaftServer).readonly() });
export type RaftConfiguration = Parsed<typeof RaftConfiguration>;

/**
 * `GET sys/storage/raft/configuration` (`read`): all members, dead ones too. Query the active node: a standby may lag.
 */
export const raftConfiguration: Endpoint<RaftConfiguration> = {
  path: "sys/storage/raft/configuration",
  token: "read",
  interval: { ...READ_INTERVALS.rare, invalidationKey: "members", ...WITHOUT_RAFT },
  response: enveloped(z.object({ config: RaftConfiguration }).transform(({ config }) => config)),
};

const AutopilotServer = z
  .object({
    id: z.string(),
    name: z.string(),
    address: z.string(),
    /** `alive`, `left` …, as the node reports it. */
    node_status: z.string(),
    last_contact: z.string(),
    last_term: z.number(),
    /** An exact integer, unlike the indexes in Vault's own metrics, which are float32. */
    last_index: z.number(),
    healthy: z.boolean(),
    stable_since: z.string(),
    /** `leader`, `voter`, `non-voter` … */
    status: z.string(),
    /** Its intended role: `voter`; OpenBao's `non-voter`; Vault Enterprise's `read-replica`, `zone-voter` … */
    node_type: z.string().optional(),
    version: z.string().default(""),
  })
  .transform(({ last_contact, stable_since, ...server }) => ({
    ...camel(server),
    /** Time since the leader last heard from it; undefined if it never did. */
    lastContactMs: parseGoDuration(last_contact),
    /** Unix time of the last change of its health; undefined if autopilot does not say. */
    stableSinceSeconds: parseGoTime(stable_since),
  }));
export type AutopilotServer = Parsed<typeof AutopilotServer>;

const AutopilotState = z
  .object({
    healthy: z.boolean(),
    failure_tolerance: z.number(),
    /** A node id, like each of `voters`. */
    leader: z.string(),
    voters: z
      .array(z.string())
      .nullish()
      .transform((ids): readonly string[] => ids ?? []),
    servers: z.record(z.string(), AutopilotServer).transform((byId): readonly AutopilotServer[] => Object.values(byId)),
  })
  .transform(camel);
export type AutopilotState = Parsed<typeof AutopilotState>;

/** `GET sys/storage/raft/autopilot/state` (`read`): up to about 10 s old. Only the active node keeps it. */
export const autopilotState: Endpoint<AutopilotState> = {
  path: "sys/storage/raft/autopilot/state",
  token: "read",
  interval: { ...READ_INTERVALS.state, ...WITHOUT_RAFT },
  response: enveloped(AutopilotState),
};

/**
 * `POST sys/storage/raft/remove-peer` (`update`). VAULT CHECKS NO QUORUM, and returns 204 for an unknown id too. The
 * caller must prove first that the removal is safe, and read the configuration afterwards to see whether it happened.
 */
export function peerRemoval(nodeId: string): Change {
  return { method: "POST", path: "sys/storage/raft/remove-peer", body: { server_id: nodeId } };
}

/**
 * `GET sys/storage/raft/snapshot` (`read`): all that the cluster stores, encrypted, but with the names in plain text.
 * So it takes the token for actions and an approval, like a change. A snapshot that breaks off on the server is still a
 * 200: only its content shows whether it is complete.
 */
export async function streamRaftSnapshot(transport: VaultTransport, options: CallOptions = {}): Promise<VaultStream> {
  const stream = await transport.stream({ timeoutMs: SNAPSHOT_MS, ...options, ...raftSnapshot, token: "operate" });
  return { ...stream, body: explainBrokenSnapshot(stream.body) };
}

/** People suspect the limit of 90 s for a request, but neither product applies it to a snapshot. */
export async function* explainBrokenSnapshot(body: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  let bytes = 0;
  try {
    for await (const piece of body) {
      bytes += piece.length;
      yield piece;
    }
  } catch (error) {
    if (!(error instanceof FailureError) || error.reason !== "unreachable") throw error;
    const message = `${error.message}, or whether a proxy or the listener's http_write_timeout ended the snapshot after ${formatBytes(bytes)} (max_request_duration does not)`;
    throw new FailureError({ ...toFailure(error), obstacle: error.obstacle, message }, { cause: error });
  }
}

/** The same outside a run, with a login that the configuration gives for snapshots. */
export const raftSnapshot: StreamedEndpoint = {
  path: "sys/storage/raft/snapshot",
  token: "read",
  maxBytes: Number.MAX_SAFE_INTEGER,
};

/** The first rule lets `doctor` check whether the token has the second. */
export const SNAPSHOT_POLICY: readonly PolicyRule[] = [
  { path: "sys/capabilities-self", capabilities: ["update"] },
  { path: raftSnapshot.path, capabilities: ["read"] },
];

/** Generous, like the size: the real limits are the caller's and the space on the backup target. */
export const SNAPSHOT_MS = 6 * 3_600_000;

/** Empty or Go's zero time until an attempt has ended. Text that is no time must not pass for that. */
const EndTime = z
  .string()
  .refine((text) => text === "" || text.startsWith("0001-") || parseGoTime(text) !== undefined, "no time")
  .transform((text) => parseGoTime(text));

const SnapshotAutoStatus = z
  .object({ last_snapshot_end: EndTime.nullish(), last_snapshot_error: z.string().nullish() })
  .transform(({ last_snapshot_end: seconds, last_snapshot_error: error }) => ({
    /** When the last attempt ended, in Unix milliseconds, ALSO IF IT FAILED. */
    endedAt: typeof seconds === "number" ? Math.round(seconds * 1000) : undefined,
    /** Empty unless the last attempt failed. Redacted. */
    error: redactServerMessage(error ?? ""),
  }));
export type SnapshotAutoStatus = Parsed<typeof SnapshotAutoStatus>;

export const SNAPSHOT_AUTO_STATUS = "sys/storage/raft/snapshot-auto/status/";

/** `GET sys/storage/raft/snapshot-auto/status/NAME` (`read`), only on Vault Enterprise. */
export function snapshotAutoStatus(name: string): Endpoint<SnapshotAutoStatus> {
  return {
    path: SNAPSHOT_AUTO_STATUS + encodeURIComponent(name),
    token: "read",
    response: enveloped(SnapshotAutoStatus),
  };
}
