import { once } from "node:events";
import { setTimeout as delay } from "node:timers/promises";
import { FailureError, type FailureReason, type Obstacle } from "../../src/lib/failure.ts";
import type { PolicyRule } from "../../src/vocabulary/vault-policy.ts";
import { policyRuleOf } from "../../src/vault/response-failure.ts";
import type { CallOptions, VaultRequest } from "../../src/vault/call.ts";
import type { ClusterIdentity, Product, VaultCluster } from "../../src/vault/cluster.ts";
import type { VaultNode } from "../../src/vault/node.ts";
import { fakeClusterOf, fakeNode, NO_LISTENER, type FakeResponse } from "../vault/fake-node.ts";
import { fakeOperator } from "../vault/minting/fake-operator.ts";
import { fakeResponse, fakeStream } from "./fake-responses.ts";
import { applyChange, isActive } from "./fake-changes.ts";

/** What a fake node does. `expired` is there with an expired certificate, `frozen` times out, `hanging` fails only when the signal or the timeout ends the call, `denied` is active but refuses tokens. */
export const FAKE_STATES = [
  "active",
  "standby",
  "sealed",
  "uninitialized",
  "removed",
  "unreachable",
  "expired",
  "frozen",
  "denied",
  "garbage",
  "limited",
  "hanging",
] as const;

/** One of `FAKE_STATES`. */
export type FakeState = (typeof FAKE_STATES)[number];

/** A node as a test changes it while it runs. */
export type FakeNode = {
  readonly name: string;
  readonly raftNodeId: string;
  /** What the configuration takes for its raft id. */
  configuredId: string;
  /** Host of its cluster address, as raft knows it. */
  host: string;
  /** Host of its API, as configured. */
  apiHost: string;
  state: FakeState;
  /** According to autopilot; undefined: it never heard of the node. */
  healthy: boolean | undefined;
  /** How long autopilot has not heard of it; grows as time goes on. */
  silentMs: number;
  /** What autopilot takes for its index; undefined: its own. */
  reportedIndex: number | undefined;
  index: number;
  voter: boolean;
  member: boolean;
  activeTime: string;
  /** How long ago it heard from the active node, as HashiCorp's standbys report; undefined: not reported. */
  heartbeatAgeMs: number | undefined;
  /** What it names while unsealed. */
  clusterId: string;
  clusterName: string;
  /** A request limit refuses `sys/leader`, and not `sys/health`. */
  leaderLimited: boolean;
  sealType: string;
  recoverySeal: boolean;
  progress: number;
  nonce: string;
};

/** One call that was made to a fake node, or to a service besides the cluster (its node is empty, it has a time-out of its own). */
export type FakeCall = {
  readonly node: string;
  /** A `change` needs an approval. */
  readonly method: "read" | "stream" | "change" | "service";
  readonly path?: string;
  /** What the token for reading must permit. */
  readonly reads?: PolicyRule | undefined;
  /** What the token for the call must permit. */
  readonly operates?: PolicyRule | undefined;
  readonly signal: AbortSignal | undefined;
  readonly timeoutMs: number | undefined;
};

/** A cluster made by hand: its nodes can be changed, its calls are recorded. */
export type FakeCluster = {
  readonly cluster: VaultCluster;
  readonly calls: FakeCall[];
  readonly node: (name: string) => FakeNode;
  /** What `identity()` gives, or throws. */
  identity: ClusterIdentity | FailureReason | undefined;
  /** What the token for actions may do on every path; `unknown`: it may not read its capabilities, `invalid`: it expired. */
  operate: readonly string[] | "unknown" | "invalid";
  product: Product;
  /** The server acknowledges every change and does nothing. */
  lies: boolean;
  /** Every change that was requested. */
  readonly changes: { readonly node: string; readonly path: string; readonly body: unknown }[];
  /** Overrides the responses to reads, by path; undefined: not found. */
  readonly answers: Map<string, unknown>;
  /** Overrides the responses to streamed reads, by path; undefined: not found. */
  readonly streams: Map<string, string | undefined>;
  /** RFC 3339, when whoever takes over began to lead. */
  takeOverTime: string;
  /** Time goes on: indexes and lags are others afterwards. */
  readonly progress: () => void;
};

const CAPABILITIES = "sys/capabilities-self";
/** Needs no policy. */
const ANY_TOKEN_READS = "sys/internal/ui/mounts";

/** Runs around each request: `next` behaves as the node's state says, with `body` instead of the usual response. */
export type Interceptor = (
  request: VaultRequest,
  context: { readonly node: string; readonly how: "request" | "stream" },
  next: (body?: unknown) => Promise<FakeResponse>,
) => Promise<FakeResponse>;

type Options = { readonly name?: string; readonly intercept?: Interceptor };

/** Builds a cluster of `vault-0`, `vault-1` … in these states; the raft ids are `raft-0`, `raft-1` …, so that none is taken for a name. */
export function createFakeCluster(
  states: readonly (FakeState | Partial<FakeNode>)[],
  options: Options = {},
): FakeCluster {
  const nodes = states.map((each, index) =>
    typeof each === "string" ? stateOf(each, index) : { ...stateOf(each.state ?? "standby", index), ...each },
  );
  const node = (name: string): FakeNode => nodes.find((held) => held.name === name) ?? fail("not-found", name);
  const calls: FakeCall[] = [];
  let step = 0;
  const fake: FakeCluster = {
    calls,
    node,
    identity: { clusterId: "c1a1", clusterName: "prod" },
    operate: ["root"],
    product: "openbao",
    lies: false,
    changes: [],
    answers: new Map(),
    streams: new Map(),
    takeOverTime: "2026-01-01T00:10:00Z",
    progress: () => {
      step += 1;
      for (const held of nodes) held.index += 17 * step;
    },
    cluster: undefined as unknown as VaultCluster,
  };
  const vaultNodes = nodes.map((held) => nodeOf(held, { nodes, calls, fake, time: () => step }, options.intercept));
  return Object.assign(fake, { cluster: createCluster(options.name ?? "prod", vaultNodes, fake) });
}

/** What the nodes of a fake cluster share. */
export type FakeClusterFixture = {
  readonly nodes: readonly FakeNode[];
  readonly calls: FakeCall[];
  readonly fake: FakeCluster;
  readonly time: () => number;
};

function stateOf(state: FakeState, index: number): FakeNode {
  return {
    name: `vault-${index}`,
    raftNodeId: `raft-${index}`,
    configuredId: `raft-${index}`,
    host: `vault-${index}.example`,
    apiHost: `vault-${index}.example`,
    state,
    healthy: isWell({ state }),
    silentMs: isWell({ state }) ? 0 : 60_000,
    reportedIndex: undefined,
    index: 9_007_199_254_000 - index,
    voter: true,
    member: true,
    activeTime: "2026-01-01T00:00:00Z",
    heartbeatAgeMs: undefined,
    clusterId: "c1a1",
    clusterName: "prod",
    leaderLimited: false,
    sealType: "shamir",
    recoverySeal: false,
    progress: 1,
    nonce: "7d1e",
  };
}

function createCluster(clusterName: string, vaultNodes: readonly VaultNode[], fake: FakeCluster): VaultCluster {
  return fakeClusterOf(clusterName, vaultNodes, {
    node: (name) => vaultNodes.find((held) => held.name === name) ?? fail("not-found", name),
    activeNode: async (options) => {
      for (const held of vaultNodes) if ((await leads(held, options)) === true) return held;
      return fail("no-leader", clusterName);
    },
    identity: async (options) => {
      if (options?.signal?.aborted === true) return fail("aborted", clusterName);
      return await Promise.resolve(
        typeof fake.identity === "string" ? fail(fake.identity, clusterName) : fake.identity,
      );
    },
    operator: fakeOperator(() => fake.cluster),
    knownIdentity: () => (typeof fake.identity === "string" ? undefined : fake.identity),
    product: async (): Promise<Product> => await Promise.resolve(vaultNodes.length === 0 ? "unknown" : fake.product),
    close: async () => {},
  });
}

async function leads(node: VaultNode, options: CallOptions | undefined): Promise<boolean | undefined> {
  try {
    return (await node.leader(options)).isSelf;
  } catch (error) {
    if (options?.signal?.aborted === true) throw error;
    return undefined;
  }
}

function nodeOf(held: FakeNode, fixture: FakeClusterFixture, intercept?: Interceptor): VaultNode {
  const members: Partial<VaultNode> = {
    get raftNodeId() {
      return held.configuredId;
    },
    get address() {
      return `https://${held.apiHost}:8200`;
    },
    probeListener: async () => NO_LISTENER,
    // Without the retries of the real one, which wait in real time.
    seal: async (options) => await node.change({ method: "PUT", path: "sys/seal" }, options),
  };
  const respond = async (request: VaultRequest, how: "request" | "stream", given?: unknown): Promise<FakeResponse> => {
    const { path, token, signal, timeoutMs } = request;
    const changes = token === "operate" && path !== CAPABILITIES && path !== ANY_TOKEN_READS;
    const rule =
      token === "none" || path === ANY_TOKEN_READS || path.endsWith("/sealwatch-probe")
        ? {}
        : { [token === "read" ? "reads" : "operates"]: policyRuleOf(request) };
    const method = changes ? "change" : how === "stream" ? "stream" : "read";
    fixture.calls.push({ node: held.name, method, path, signal, timeoutMs, ...rule });
    await respondOrFail(held, request);
    if (given !== undefined) return { body: given };
    if (changes) return { body: applyChange(request, held, fixture) };
    if (token === "operate") return { body: capabilitiesOf(held, request, fixture.fake) };
    if (path === "sys/health") return healthOf(held);
    if (refusesWithoutToken(request, fixture.fake)) return fail("denied", held.name);
    const body = how === "stream" ? streamOf(path, fixture.fake) : responseOf(held, request, fixture);
    return { body: body ?? fail("not-found", held.name) };
  };
  const node = fakeNode(held.name, members, async (request, how) => {
    const next = async (body?: unknown): Promise<FakeResponse> => await respond(request, how, body);
    return await (intercept?.(request, { node: held.name, how }, next) ?? next());
  });
  return node;
}

/** Today's servers want a token for this path. A test that sets its response stands for an older one. */
function refusesWithoutToken({ path, token }: VaultRequest, { answers }: FakeCluster): boolean {
  return token === "none" && path === "sys/generate-root/attempt" && !answers.has(path);
}

function capabilitiesOf({ name }: FakeNode, { path, body }: VaultRequest, { operate }: FakeCluster): unknown {
  if (operate === "invalid" || (operate === "unknown" && path === CAPABILITIES)) return fail("denied", name);
  const { paths = [] } = (body ?? {}) as { readonly paths?: readonly string[] };
  return { data: Object.fromEntries(paths.map((each) => [each, operate])) };
}

function streamOf(path: string, { streams }: FakeCluster): unknown {
  const own = streams.has(path) ? streams.get(path) : "usual";
  return own === undefined ? undefined : fakeStream(path, own);
}

function responseOf(held: FakeNode, { path, body }: VaultRequest, fixture: FakeClusterFixture): unknown {
  switch (path) {
    case "sys/seal-status":
      return sealStatusOf(held);
    case "sys/leader":
      return held.leaderLimited ? fail("rate-limited", held.name) : leaderOf(held, fixture);
    case "sys/storage/raft/configuration":
      return { data: { config: configurationOf(fixture) } };
    case "sys/storage/raft/autopilot/state":
      return { data: autopilotOf(fixture) };
    case "sys/leases/count":
      return { data: { lease_count: 0 } };
    default:
      return fixture.fake.answers.has(path) ? fixture.fake.answers.get(path) : fakeResponse(path, body);
  }
}

function isWell({ state }: Pick<FakeNode, "state">): boolean {
  return isActive({ state }) || state === "standby";
}

async function respondOrFail(node: FakeNode, { path, signal, token, timeoutMs }: VaultRequest): Promise<void> {
  if (signal?.aborted === true) fail("aborted", node.name);
  const alwaysResponds = path === "sys/health" || path === "sys/seal-status";
  switch (node.state) {
    case "hanging":
      return await endOf(signal, timeoutMs, node);
    case "unreachable":
      return fail("unreachable", node.name);
    case "expired":
      return fail("unreachable", node.name, "certificate-expired");
    case "frozen":
      return fail("timeout", node.name);
    case "garbage":
      return fail("invalid-answer", node.name);
    case "limited":
      return fail("rate-limited", node.name);
    case "sealed":
    case "removed":
    case "uninitialized":
      return alwaysResponds ? undefined : fail("sealed", node.name);
    case "denied":
      return token === "none" ? undefined : fail("denied", node.name);
    default:
      return undefined;
  }
}

async function endOf(signal: AbortSignal | undefined, timeoutMs: number | undefined, node: FakeNode): Promise<never> {
  if (signal === undefined) throw new Error("a call was made without a signal: it could never be ended");
  await (timeoutMs === undefined ? once(signal, "abort") : delay(timeoutMs, 0, { signal }).catch(() => {}));
  const timedOut = !signal.aborted || (signal.reason as Error).name === "TimeoutError";
  const reason = timedOut ? "timeout" : "aborted";
  throw new FailureError({ reason, retryable: true, message: `cannot call ${node.name}: ${reason}` });
}

function isSealed({ state }: FakeNode): boolean {
  return state === "sealed" || state === "uninitialized" || state === "removed";
}

function healthOf(node: FakeNode): FakeResponse {
  const { state, heartbeatAgeMs, clusterId } = node;
  const codes: Partial<Record<FakeState, number>> = { standby: 429, sealed: 503, uninitialized: 501, removed: 530 };
  const body = {
    initialized: state !== "uninitialized",
    sealed: isSealed(node),
    standby: !isActive(node),
    server_time_utc: 1_767_225_600,
    version: "2.6.2",
    ...(!isSealed(node) && { cluster_name: node.clusterName, cluster_id: clusterId }),
    ...(state === "removed" && { removed_from_cluster: true }),
    ...(heartbeatAgeMs !== undefined && {
      ha_connection_healthy: true,
      last_request_forwarding_heartbeat_ms: heartbeatAgeMs,
    }),
  };
  return { statusCode: codes[state] ?? 200, body };
}

function sealStatusOf(node: FakeNode) {
  return {
    type: node.sealType,
    initialized: node.state !== "uninitialized",
    sealed: isSealed(node),
    ...(node.state === "uninitialized" ? { t: 0, n: 0 } : { t: 3, n: 5 }),
    progress: isSealed(node) ? node.progress : 0,
    nonce: node.nonce,
    version: "2.6.2",
    recovery_seal: node.recoverySeal,
    storage_type: "raft",
  };
}

function leaderOf(held: FakeNode, { nodes }: FakeClusterFixture) {
  const active = nodes.find(isActive);
  return {
    ha_enabled: true,
    is_self: isActive(held),
    active_time: isActive(held) ? held.activeTime : "",
    leader_address: active === undefined ? "" : `https://${active.apiHost}:8200`,
    raft_committed_index: held.index,
    raft_applied_index: held.index,
  };
}

function configurationOf({ nodes, time }: FakeClusterFixture) {
  const servers = nodes
    .filter(({ member }) => member)
    .map(({ host, raftNodeId, voter, state }) => ({
      node_id: raftNodeId,
      address: `${host}:8201`,
      leader: state === "active",
      voter,
    }));
  return { index: time(), servers };
}

function autopilotOf({ nodes, time }: FakeClusterFixture) {
  const heard = nodes.filter(({ member, healthy }) => member && healthy !== undefined);
  const servers = heard.map((held) => ({
    id: held.raftNodeId,
    name: held.raftNodeId,
    address: `${held.host}:8201`,
    node_status: "alive",
    last_contact: `${held.silentMs + time()}ms`,
    stable_since: "2026-11-22T00:00:00Z",
    last_term: 3,
    last_index: held.reportedIndex ?? held.index,
    healthy: held.healthy === true,
    status: isActive(held) ? "leader" : "voter",
    version: "2.6.2",
  }));
  return {
    healthy: heard.every(({ healthy }) => healthy === true),
    failure_tolerance: 0,
    leader: nodes.find(isActive)?.raftNodeId ?? "",
    voters: heard.filter(({ voter }) => voter).map(({ raftNodeId }) => raftNodeId),
    servers: Object.fromEntries(servers.map((server) => [server.id, server])),
  };
}

function fail(reason: FailureReason, where: string, obstacle?: Obstacle): never {
  const message = `cannot call ${where}: ${reason}; this is a fake`;
  throw new FailureError({ reason, retryable: false, message, obstacle });
}
