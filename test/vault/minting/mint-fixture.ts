import { Operator as OperatorConfig } from "../../../src/config/sections/cluster.ts";
import { FailureError, type FailureReason } from "../../../src/lib/failure.ts";
import { Secret } from "../../../src/lib/secret.ts";
import type { VaultRequest, VaultResponse, VaultTransport } from "../../../src/vault/call.ts";
import type { Operator, VaultCluster } from "../../../src/vault/cluster.ts";
import { createMintingOperator } from "../../../src/vault/minting/operator.ts";
import { recordingLogger } from "../../app/recording-logger.ts";
import { createManualTime, type ManualTime } from "../../runs/runner/manual-time.ts";
import { fakeNode } from "../fake-node.ts";

/** What a fake node does; `frozen` never responds, `gone` refuses connections. */
export type MintNodeState = "active" | "standby" | "sealed" | "frozen" | "gone";

/** A Vault of fake transports that mints and revokes, with everything that can go wrong with it. Unknown requests are refused. */
export type MintFixture = {
  readonly time: ManualTime;
  readonly operator: Operator;
  readonly log: ReturnType<typeof recordingLogger>["entries"];
  /** Every request but `sys/health`, as `node POST path`. */
  readonly calls: string[];
  /** The bodies of all tokens that were requested. */
  readonly asked: unknown[];
  readonly nodes: Record<string, MintNodeState>;
  /** What is given instead of what was requested. */
  given: Readonly<Record<string, unknown>>;
  /** What the login gives. */
  loginSeconds: number;
  /** Fails the next calls to a path; each is taken once. */
  readonly failures: { readonly path: string; readonly reason: FailureReason; readonly after?: () => void }[];
  /** Accepts a revocation and does nothing. */
  revokesNothing: boolean;
  /** Nodes that do not know of the tokens yet. */
  readonly behind: Set<string>;
  /** The tokens that live. */
  readonly living: Set<string>;
};

/** Creates a fixture of three nodes, of which the first leads. */
export function createMintFixture(config: object = {}): MintFixture {
  const time = createManualTime();
  const { logger, entries: log } = recordingLogger();
  const fixture: MintFixture = {
    time,
    log,
    calls: [],
    asked: [],
    nodes: { "vault-0": "active", "vault-1": "standby", "vault-2": "standby" },
    given: {},
    loginSeconds: 300,
    failures: [],
    revokesNothing: false,
    behind: new Set(),
    living: new Set(),
    operator: undefined as unknown as Operator,
  };
  const transports = Object.keys(fixture.nodes).map((name) => fakeTransport(name, fixture));
  const nodes = transports.map(({ nodeName, address }) => ({ ...fakeNode(nodeName), address }));
  const cluster = { name: "prod", nodes, node: (name: string) => nodes.find((node) => node.name === name) };
  const operator = createMintingOperator({
    cluster: () => cluster as unknown as VaultCluster,
    name: "prod",
    config: OperatorConfig.parse({ auth: { method: "approle", roleId: "r", secretId: { env: "S" } }, ...config }),
    namespace: undefined,
    transports: () => transports,
    clusterId: () => "id-1",
    clock: time.clock,
    timers: time.timers,
    readSecret: async () => await Promise.resolve(new Secret("secret-id-canary")),
    logger,
  });
  return Object.assign(fixture, { operator });
}

function fakeTransport(nodeName: string, fixture: MintFixture): VaultTransport {
  return {
    nodeName,
    address: `http://${nodeName}:8200`,
    request: async (request) => await handleRequest(nodeName, request, fixture),
    stream: async () => await Promise.reject(new Error("nothing is streamed here")),
    probeListener: async () => await Promise.reject(new Error("nobody looks at a listener here")),
    close: async () => {},
  };
}

async function handleRequest(node: string, request: VaultRequest, fixture: MintFixture): Promise<VaultResponse> {
  const { path } = request;
  if (request.signal?.aborted === true) throw failed(node, path, "aborted");
  if (fixture.nodes[node] === "gone") throw failed(node, path, "unreachable");
  if (fixture.nodes[node] === "frozen") return await never(node, request, fixture);
  if (path === "sys/health") return health(fixture.nodes[node] ?? "gone");
  fixture.calls.push(`${node} ${request.method} ${path}`);
  const at = fixture.failures.findIndex((failure) => failure.path === path);
  const [failure] = at === -1 ? [] : fixture.failures.splice(at, 1);
  if (failure !== undefined) {
    failure.after?.();
    throw failed(node, path, failure.reason);
  }
  return ok(responseBody(node, request, fixture));
}

/** Hangs until the call times out or is aborted. */
async function never(node: string, { path, timeoutMs = 5000, signal }: VaultRequest, { time }: MintFixture) {
  const { promise, reject } = Promise.withResolvers<never>();
  const cancel = time.timers.after(timeoutMs, () => reject(failed(node, path, "timeout")));
  signal?.addEventListener("abort", () => {
    cancel();
    reject(failed(node, path, "aborted"));
  });
  return await promise;
}

function health(state: MintNodeState): VaultResponse {
  const sealed = state === "sealed";
  const standby = state !== "active";
  const body = { initialized: true, sealed, standby, server_time_utc: 1, version: "2.7.2", cluster_id: "id-1" };
  return { statusCode: sealed ? 503 : standby ? 429 : 200, headers: {}, text: "", body };
}

function responseBody(node: string, { path, token, body }: VaultRequest, fixture: MintFixture): unknown {
  const text = token instanceof Secret ? token.reveal() : "";
  const known = fixture.living.has(text) && !fixture.behind.has(node);
  switch (path) {
    case "auth/approle/login":
      return { auth: { client_token: issue(fixture, "login"), lease_duration: fixture.loginSeconds } };
    case "auth/token/create/sealwatch-operator": {
      if (!known) throw failed(node, path, "denied");
      fixture.asked.push(body);
      const { policies, ttl } = body as { readonly policies: readonly string[]; readonly ttl: string };
      const auth = { policies, lease_duration: Number(ttl.replace("s", "")), renewable: false, orphan: false };
      return {
        auth: { client_token: issue(fixture, "minted"), ...auth, ...fixture.given },
        warnings: fixture.given["warnings"],
      };
    }
    case "auth/token/revoke-self":
      if (!known) throw failed(node, path, "denied");
      if (!fixture.revokesNothing) fixture.living.clear();
      return undefined;
    case "sys/internal/ui/mounts":
      if (!known) throw failed(node, path, "denied");
      return { data: {} };
    case "sys/storage/raft/remove-peer":
      if (!known) throw failed(node, path, "denied");
      return undefined;
    case "sys/storage/raft/configuration":
      if (token !== "read") throw new Error("reading is not what the call's token is for");
      return { data: { config: { index: 1, servers: [] } } };
    default:
      throw new Error(`nobody is to ask ${path}`);
  }
}

function issue(fixture: MintFixture, kind: string): string {
  const token = `${kind}-canary`;
  fixture.living.add(token);
  return token;
}

function ok(body: unknown): VaultResponse {
  return { statusCode: 200, headers: {}, text: "", body };
}

function failed(node: string, path: string, reason: FailureReason): FailureError {
  return new FailureError({ reason, retryable: false, message: `cannot call ${path} on ${node}: ${reason}; look` });
}
