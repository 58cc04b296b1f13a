import { z } from "zod";
import { enveloped, parseGoTime, READ_INTERVALS, type Endpoint, type Parsed } from "../endpoint.ts";
import { HEALTH_CODES } from "./health.ts";

/** In Unix time: when the licence expires, and from when no node starts or unseals with it. */
const LicenseTimes = z
  .object({ expiration_time: z.string(), termination_time: z.string().default("") })
  .transform(({ expiration_time, termination_time }) => ({
    expiresAtSeconds: parseGoTime(expiration_time),
    terminatesAtSeconds: parseGoTime(termination_time),
  }));
type LicenseTimes = Parsed<typeof LicenseTimes>;

/** `GET sys/license/status` (`read`): the node's licence; 404 without Vault Enterprise. */
export const licenseStatus: Endpoint<LicenseTimes> = {
  path: "sys/license/status",
  token: "read",
  interval: { ...READ_INTERVALS.setting, invalidationKey: "license" },
  response: enveloped(z.object({ autoloaded: LicenseTimes })).transform(({ autoloaded }) => autoloaded),
};

const HealthLicense = z
  .object({
    initialized: z.boolean(),
    license: z.object({ expiry_time: z.string().default(""), terminated: z.boolean().optional() }).optional(),
  })
  .transform(({ license }) => ({
    terminated: license?.terminated,
    expiresAtSeconds: parseGoTime(license?.expiry_time ?? ""),
  }));
type HealthLicense = Parsed<typeof HealthLicense>;

/** `GET sys/health`, read for the licence, which Vault Enterprise shows there without a token. */
export const healthLicense: Endpoint<HealthLicense> = {
  path: "sys/health",
  token: "none",
  accept: HEALTH_CODES,
  response: HealthLicense,
};

/** A secondary as its primary sees it, or a node of the primary as a secondary sees it. */
const Peer = z
  .object({
    node_id: z.string().default(""),
    api_address: z.string().default(""),
    connection_status: z.string().default(""),
    last_heartbeat: z.string().nullish(),
    replication_primary_canary_age_ms: z.union([z.string(), z.number()]).nullish(),
  })
  .transform((peer) => {
    const age = Number.parseInt(String(peer.replication_primary_canary_age_ms), 10);
    return {
      id: peer.node_id,
      address: peer.api_address,
      isConnected: peer.connection_status === "connected",
      lastHeartbeat: peer.last_heartbeat ?? "",
      /** How old the primary's newest time stamp was at the secondary, at the last heartbeat. */
      canaryAgeMs: Number.isNaN(age) ? undefined : age,
    };
  });

const Replication = z
  .object({
    mode: z.string(),
    state: z.string().default(""),
    cluster_id: z.string().default(""),
    last_wal: z.number().optional(),
    last_dr_wal: z.number().optional(),
    last_performance_wal: z.number().optional(),
    last_remote_wal: z.number().optional(),
    connection_state: z.string().optional(),
    known_secondaries: z.array(z.string()).nullish(),
    secondaries: z.array(Peer).nullish(),
    primaries: z.array(Peer).nullish(),
    corrupted_merkle_tree: z.boolean().optional(),
  })
  .transform((kind) => {
    const isPrimary = kind.mode === "primary";
    const connected = (kind.secondaries ?? []).filter(({ isConnected }) => isConnected);
    return {
      /** `disabled`, `primary`, `secondary` or `bootstrapping`. */
      mode: kind.mode,
      /** `running`, `stream-wals`, `merkle-diff`, `merkle-sync` or `idle`; empty while disabled. */
      state: kind.state,
      /** The id that a primary shares with its secondaries; empty while disabled. */
      replicationId: kind.cluster_id,
      /** The last entry that this cluster wrote to its write-ahead log. */
      lastWal: kind.last_wal,
      /** On a primary: the last of these that is meant for its secondaries. */
      lastShippedWal: kind.last_dr_wal ?? kind.last_performance_wal ?? kind.last_wal,
      /** On a secondary: the last entry received from the primary. */
      lastRemoteWal: kind.last_remote_wal,
      /** On a secondary: `ready`, `connecting`, `transient_failure`, `idle` or `shutdown`. */
      connectionState: kind.connection_state,
      /** On a primary: how many secondaries were given access. */
      knownSecondaries: isPrimary ? (kind.known_secondaries?.length ?? 0) : undefined,
      connectedSecondaries: isPrimary ? connected.length : undefined,
      secondaryIds: kind.known_secondaries ?? [],
      secondaries: kind.secondaries ?? [],
      primaries: kind.primaries ?? [],
      isCorrupted: kind.corrupted_merkle_tree === true,
    };
  });
export type Replication = Parsed<typeof Replication>;

/** A kind is missing where the edition does not replicate. */
const ReplicationStatus = z.object({ dr: Replication.optional(), performance: Replication.optional() });
type ReplicationStatus = Parsed<typeof ReplicationStatus>;

/** `GET sys/replication/status`. Vault without Enterprise says only `mode: disabled`; OpenBao returns 404. */
export const replicationStatus: Endpoint<ReplicationStatus> = {
  path: "sys/replication/status",
  token: "none",
  interval: READ_INTERVALS.state,
  response: enveloped(ReplicationStatus),
};
