import { z } from "zod";
import { isBehindPrimary, whyDisconnected } from "../../diagnosis/observation/replication-link.ts";
import { formatIsoTime, parseIsoTime } from "../../lib/iso-time.ts";
import { replicationStatus, type Replication } from "../../vault/endpoints/enterprise.ts";
import { defineCheck } from "../action.ts";
import { labeledList } from "../sentence.ts";
import { nodeRead } from "../shared/calls.ts";

/** The responses are parsed as HashiCorp documents them: no test has run against a real Vault Enterprise. Needs no token. */
export const replication = defineCheck({
  name: "vault.replication",
  summary: "Read the replication of Vault Enterprise",
  input: z.strictObject({
    kind: z.enum(["dr", "performance"]).default("dr").describe("Disaster recovery, or performance replication."),
  }),
  output: z.object({
    enterprise: z.boolean().describe("The active node is Vault Enterprise. No other server replicates."),
    address: z.string().describe("The active node's address."),
    mode: z.string().describe("`primary`, `secondary`, `bootstrapping` or `disabled`."),
    state: z.string().describe("`running` on a primary; `stream-wals`, `merkle-diff`, `merkle-sync` or `idle`."),
    connected: z.boolean().describe("A secondary reaches its primary; a primary has secondaries, and reaches all."),
    healthy: z.boolean().describe("It is connected, not corrupted, and as a secondary follows each write."),
    corrupted: z
      .boolean()
      .describe("Vault has found its Merkle tree, by which clusters compare their data, corrupted."),
    secondaries: z.int().describe("How many secondaries a primary has given access, used or not."),
    missing_names: z.array(z.string()).describe("The ids of those that are not connected."),
    replication_id: z.string().describe("The id that a primary shares with its secondaries; empty if there is none."),
    primary_address: z.string().describe("The API address of a secondary's primary; empty if it names none."),
    last_heartbeat: z.string().describe("When a secondary last heard its primary, in UTC; empty if it does not say."),
    wal: z.int().describe("The last log entry that a primary wrote for its secondaries, or that a secondary got."),
    lag_known: z.boolean().describe("It is connected, and the other side's lag is reported, as newer versions do."),
    lag_seconds: z.int().describe("The age of the primary's newest data at the slowest secondary; 0 if unknown."),
  }),
  sentence: (result) => {
    if (!result.enterprise) return "Replication does not apply: this is not Vault Enterprise.";
    if (result.mode === "disabled") return "Replication is disabled.";
    const link = `${result.connected ? "connected" : "not connected"}, lag ${result.lag_known ? `${result.lag_seconds} s` : "unknown"}`;
    return `Replication ${result.mode}: ${result.healthy ? "healthy" : "not healthy"} (${result.state}, WAL index ${result.wal}, ${link}).${labeledList("Disconnected", result.missing_names)}${result.corrupted ? " Its Merkle tree is corrupt." : ""}`;
  },
  policy: [],
  read: async (context, { kind }) => {
    const active = await context.cluster.activeNode(nodeRead(context));
    const { enterprise } = await active.health(nodeRead(context));
    const status = enterprise ? (await active.read(replicationStatus, nodeRead(context)))[kind] : undefined;
    return { enterprise, address: active.address, ...(status === undefined ? DISABLED : describe(status)) };
  },
});

const DISABLED = {
  mode: "disabled",
  state: "",
  connected: false,
  healthy: false,
  corrupted: false,
  secondaries: 0,
  missing_names: [],
  replication_id: "",
  primary_address: "",
  last_heartbeat: "",
  wal: 0,
  lag_known: false,
  lag_seconds: 0,
};

function describe(status: Replication) {
  const { mode, state, connectionState, isCorrupted, secondaryIds, secondaries, primaries } = status;
  const isPrimary = mode === "primary";
  const missing = secondaryIds.filter((id) => !secondaries.some((peer) => peer.id === id && peer.isConnected));
  const hasPeers = isPrimary ? secondaryIds.length > 0 : connectionState !== undefined || primaries.length > 0;
  const connected = hasPeers && whyDisconnected(status) === undefined;
  const ages = connected ? [...secondaries, ...primaries].flatMap(({ canaryAgeMs }) => canaryAgeMs ?? []) : [];
  return {
    mode,
    state,
    connected,
    healthy:
      connected && !isCorrupted && (isPrimary ? state === "running" : mode === "secondary" && !isBehindPrimary(status)),
    corrupted: isCorrupted,
    secondaries: secondaryIds.length,
    missing_names: missing,
    replication_id: status.replicationId,
    ...lastPrimary(status),
    wal: (isPrimary ? status.lastShippedWal : status.lastRemoteWal) ?? 0,
    lag_known: ages.length > 0,
    lag_seconds: Math.round(Math.max(0, ...ages) / 1000),
  };
}

/** A secondary may list several nodes of its primary: the one that it heard last was the active one. */
function lastPrimary({ primaries }: Replication) {
  const [last] = primaries
    .map(({ address, lastHeartbeat }) => ({ address, at: parseIsoTime(lastHeartbeat) ?? 0 }))
    .toSorted((left, right) => right.at - left.at);
  const at = last?.at ?? 0;
  return {
    primary_address: last?.address ?? "",
    last_heartbeat: at <= 0 ? "" : formatIsoTime(at),
  };
}
