import { setImmediate as immediately } from "node:timers/promises";
import { FAILURE_REASONS, FailureError, type FailureReason } from "../../src/lib/failure.ts";
import type { PolicyRule } from "../../src/vocabulary/vault-policy.ts";
import { policyRuleOf } from "../../src/vault/response-failure.ts";
import type { CallOptions, ListenerProbe } from "../../src/vault/call.ts";
import type { ClusterIdentity, VaultCluster } from "../../src/vault/cluster.ts";
import { detectProduct } from "../../src/vault/create-cluster.ts";
import type { Endpoint } from "../../src/vault/endpoint.ts";
import type { SysHealth, SysLeader } from "../../src/vault/endpoints/health.ts";
import type { AutopilotServer, AutopilotState, RaftConfiguration } from "../../src/vault/endpoints/raft.ts";
import type { SysSealStatus } from "../../src/vault/endpoints/seal.ts";
import type { VaultNode } from "../../src/vault/node.ts";
import { createFakeCluster, type Interceptor } from "../actions/fake-cluster.ts";
import { NO_LISTENER } from "../vault/fake-node.ts";
import { SYSTEM_RESPONSES } from "./system-responses.ts";

/** The time of every fake clock and of every fake node's: 2026-11-22 03:02:00 UTC. */
export const NOW = Date.UTC(2026, 10, 22, 3, 2, 0);

/** The cluster id that every fake node has, unless it says another. */
export const OUR_ID = "11111111-2222-3333-4444-555555555555";

/** How a fake node behaves. `denied` responds to token-free calls as an active node and refuses the others. */
export type FakeState =
  "active" | "standby" | "sealed" | "uninitialized" | "unreachable" | "denied" | "garbage" | "slow" | "frozen";

/** A fake node: its behaviour, and what it says instead of the usual. */
export type FakeNode = {
  readonly name: string;
  readonly state: FakeState;
  readonly health?: Partial<SysHealth>;
  readonly seal?: Partial<SysSealStatus>;
  readonly leader?: Partial<SysLeader>;
  readonly listener?: Partial<ListenerProbe>;
  /** Default: `id-` and the name. */
  readonly raftNodeId?: string;
  /** Default: its name as host. */
  readonly address?: string;
};

/** A fake cluster: its nodes, and what the active one says of raft, leases and itself. */
export type FakeClusterOptions = {
  readonly name?: string;
  readonly nodes: readonly FakeNode[];
  /** Default: as many as there are. */
  readonly expectedNodes?: number;
  readonly discovery?: NonNullable<VaultCluster["discovery"]>;
  /** What is pinned or remembered; default: nothing. */
  readonly identity?: () => ClusterIdentity;
  readonly configuration?: RaftConfiguration;
  readonly autopilot?: AutopilotState | FailureReason;
  readonly irrevocable?: Readonly<Record<string, number>> | FailureReason;
  readonly metrics?: string;
  /**
   * Bodies (or reasons of failures) by path, `?list=true` behind lists; over `SYSTEM_RESPONSES`. What is in neither is
   * not found.
   */
  readonly answers?: Readonly<Record<string, unknown>>;
};

/** A fake cluster that remembers which paths were called with a token, and by which node. */
export type FakeCluster = VaultCluster & { readonly calls: FakeCall[] };

/** A call with a token: who was queried, and the policy that it took. */
export type FakeCall = PolicyRule & { readonly node: string };

const METRICS = `# HELP vault_expire_num_leases vault_expire_num_leases\n# TYPE vault_expire_num_leases gauge\nvault_expire_num_leases 42\n`;

/** The fake cluster derives these from the states of its nodes. */
const FROM_STATE =
  /^sys\/(?:health|seal-status|leader|leases\/count|storage\/raft\/(?:configuration|autopilot\/state))$/u;

/** The fake cluster with the data that collectors read. It refuses calls that an exporter must not make. */
export function fakeCluster(options: FakeClusterOptions): FakeCluster {
  const calls: FakeCall[] = [];
  const states = options.nodes.map(({ name, state, raftNodeId = `id-${name}` }) => ({
    name,
    state: state === "slow" ? "active" : state === "frozen" ? "hanging" : state,
    configuredId: raftNodeId,
    raftNodeId: `id-${name}`,
    host: name,
    apiHost: name,
    clusterId: OUR_ID,
    clusterName: "vault-cluster-1",
    activeTime: "2026-11-22T00:00:00Z",
    index: 100,
    progress: 0,
    nonce: "",
  }));
  const { cluster } = createFakeCluster(states, { name: options.name, intercept: exporterRequests(options, calls) });
  for (const node of options.nodes) applyOverrides(cluster.node(node.name), node, options);
  return {
    ...cluster,
    expectedNodes: options.expectedNodes ?? states.length,
    ...(options.discovery && { discovery: options.discovery }),
    knownIdentity: () => options.identity?.(),
    product: async (call) => await detectProduct(cluster.nodes, call),
    calls,
  };
}

function exporterRequests(options: FakeClusterOptions, calls: FakeCall[]): Interceptor {
  return async (request, { node, how }, next) => {
    if (request.token === "operate") unexpected("the token for actions: an exporter does not act");
    if (request.signal === undefined || request.timeoutMs === undefined)
      unexpected("a call without a signal and a time-out");
    const path = pathOf(request);
    const usual = how === "stream" ? undefined : SYSTEM_RESPONSES[path];
    const stated = path === "sys/metrics" ? (options.metrics ?? METRICS) : (options.answers?.[path] ?? usual);
    const given = FROM_STATE.test(path) && !("isEndpointRead" in request) ? undefined : stated;
    const message = `cannot read ${path} on ${node}`;
    if (given === undefined && !FROM_STATE.test(path)) throw failure("not-found", message);
    const state = options.nodes.find(({ name }) => name === node)?.state;
    if (request.token !== "none") {
      calls.push({ node, ...policyRuleOf(request) });
      if (state === "standby") throw failure("standby", message);
    }
    if (state === "slow") await immediately();
    const response = await next(how === "stream" && typeof given !== "string" ? JSON.stringify(given) : given);
    if (isReason(given)) throw failure(given, message);
    return response;
  };
}

/** Tests state these results as the client returns them, not as JSON. The node's state still decides whether a call fails. */
function applyOverrides(client: VaultNode, node: FakeNode, options: FakeClusterOptions): void {
  const usual = { ...client };
  const override =
    <T>(read: (call?: CallOptions) => Promise<T>, changes: Partial<T> | FailureReason | undefined) =>
    async (call?: CallOptions): Promise<T> => {
      const result = await read(call);
      if (isReason(changes)) throw failure(changes, `cannot read from ${node.name}`);
      return { ...result, ...changes };
    };
  if (node.address !== undefined) Object.defineProperty(client, "address", { value: node.address });
  Object.assign(client, {
    // The licence is read from sys/health too, and a test sets that response apart from the node's state.
    read: async (endpoint: Endpoint<unknown>, call?: CallOptions) =>
      await usual.read(endpoint, { ...call, isEndpointRead: true } as CallOptions),
    health: override(usual.health, { serverTimeSeconds: NOW / 1000, ...node.health }),
    sealStatus: override(usual.sealStatus, node.seal),
    leader: override(usual.leader, { ...KNOWN_LEADER, ...node.leader }),
    raftConfiguration: override(usual.raftConfiguration, options.configuration),
    autopilotState: override(usual.autopilotState, options.autopilot ?? autopilotOf(options.nodes)),
    irrevocableLeases: override(usual.irrevocableLeases, leasesOf(options.irrevocable ?? {})),
    probeListener: async (call?: CallOptions) => {
      try {
        await usual.health(call);
      } catch (error) {
        if (!(error instanceof FailureError)) throw error;
        // A page that is not Vault's comes over a connection like any other.
        if (error.reason !== "invalid-answer") return NO_LISTENER;
      }
      return { ...LISTENER, ...node.listener };
    },
  });
}

/** A standby names this leader even if the test has no active node. */
const KNOWN_LEADER = { leaderAddress: "https://vault-0:8200", leaderClusterAddress: "https://vault-0:8201" };

const DAY_MS = 86_400_000;

const LISTENER: ListenerProbe = {
  resolveMs: 1,
  connectMs: 2,
  tlsMs: 4,
  certificate: {
    notBefore: NOW - DAY_MS,
    notAfter: NOW + 30 * DAY_MS,
    chainNotAfter: NOW + 20 * DAY_MS,
    nameMismatch: false,
    trusted: true,
    names: [],
    issuer: "",
  },
};

/** A member of raft with the id that the fake node of this name has. */
export function raftServer(name: string, facts: { leader?: boolean; voter?: boolean } = {}) {
  return { nodeId: `id-${name}`, address: `${name}:8201`, leader: false, voter: true, ...facts };
}

function autopilotOf(nodes: readonly FakeNode[]): AutopilotState {
  return autopilotState(nodes.map(({ name, state }) => autopilotServer(name, { status: status(state) })));
}

function status(state: FakeState): string {
  return state === "active" ? "leader" : "voter";
}

/** What autopilot says of these servers. */
export function autopilotState(servers: readonly AutopilotServer[]): AutopilotState {
  return {
    healthy: servers.every(({ healthy }) => healthy),
    failureTolerance: 1,
    leader: servers.find(({ status }) => status === "leader")?.id ?? "",
    voters: servers.map(({ id }) => id),
    servers,
  };
}

/** What autopilot says of one healthy server, and what differs. */
export function autopilotServer(name: string, facts: Partial<AutopilotServer> = {}): AutopilotServer {
  return {
    id: `id-${name}`,
    name: `id-${name}`,
    address: `${name}:8201`,
    nodeStatus: "alive",
    lastContactMs: 0,
    stableSinceSeconds: Date.UTC(2026, 10, 22) / 1000,
    lastTerm: 3,
    lastIndex: 100,
    healthy: true,
    status: "voter",
    version: "2.6.2",
    ...facts,
  };
}

function leasesOf(counts: Readonly<Record<string, number>> | FailureReason) {
  if (typeof counts === "string") return counts;
  return { total: Object.values(counts).reduce((sum, count) => sum + count, 0), byMountAccessor: counts };
}

function pathOf({ path, query }: Pick<Endpoint<unknown>, "path" | "query">): string {
  return query?.["list"] === "true" ? `${path}?list=true` : path;
}

function isReason(given: unknown): given is FailureReason {
  return (FAILURE_REASONS as readonly unknown[]).includes(given);
}

function failure(reason: FailureReason, message: string): FailureError {
  return new FailureError({ reason, message, retryable: true });
}

function unexpected(what: string): never {
  throw new Error(`the fake cluster does not expect ${what}`);
}
