import { execFile } from "node:child_process";
import { randomBytes } from "node:crypto";
import { mkdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { z } from "zod";
import { FailureError } from "../../lib/failure.ts";
import { suggestion } from "../../lib/nearest.ts";
import { waitFor } from "../wait-for.ts";
import { createApiClient, readAutopilot, readLeader, type ApiClient } from "./api-client.ts";
import { createCertificateAuthority } from "./certificates.ts";
import { findFreePorts } from "./free-ports.ts";
import type {
  AuditDevice,
  OpenBaoResponse,
  OpenBaoCluster,
  OpenBaoNode,
  OpenBaoOptions,
  ServerProduct,
  ServerSeal,
} from "./openbao.ts";
import { AUDIT_DEVICES } from "./server-config.ts";
import type { ClusterKeys } from "./server-node.ts";
import { startNodes, type StartedNodes } from "./start-nodes.ts";

/** Starts a cluster of real servers on 127.0.0.1. They exit with `stop()`, with disposal, or with this process. */
export async function startOpenBao(options: OpenBaoOptions): Promise<OpenBaoCluster> {
  const {
    binary,
    directory,
    seal = { type: "shamir" },
    clusterName = "sandbox",
    tls = true,
    links = false,
    openMetrics = false,
    extraConfig = "",
  } = options;
  await mkdir(directory, { recursive: true });
  const authority = tls ? await createCertificateAuthority(join(directory, "tls"), clusterName) : undefined;
  const caFile = authority?.caFile ?? "";
  const api = await createApiClient(caFile);
  const keys: ClusterKeys = { rootToken: "", shares: [], threshold: 0, autoUnseal: seal.type !== "shamir" };
  const names = Array.from({ length: options.nodes }, (_, index) => `${options.namePrefix ?? "vault"}-${index}`);
  const sealStanza = seal.type === "auto" ? seal.stanza : "";
  const product = await productOf(binary);
  const audit = auditOf(options);
  // When `formCluster` joins the nodes, `retry_join` would only cost 2 s per attempt (OpenBao's pause).
  const retryJoin = options.initialize === false;
  const shared = {
    binary,
    directory,
    names,
    clusterName,
    authority,
    sealStanza,
    product,
    audit,
    api,
    keys,
    links,
    openMetrics,
    bare: options.bare,
    multiplier: options.multiplier,
    usageGaugePeriod: options.usageGaugePeriod,
    extraConfig,
  };
  const { nodes, closeLinks, reconfigure } = await startNodes({
    ...shared,
    storageStanza: options.storageStanza,
    nonVoters: names.slice(names.length - (options.nonVoters ?? 0)),
    podNetwork: options.podNetwork,
    retryJoin,
    firstMultiplier: firstMultiplierOf(options),
    findPorts: async (count) => await findFreePorts(count, options.ports),
  });
  const cluster = createCluster({ name: clusterName, product, caFile, api, keys, nodes, closeLinks });
  try {
    if (!retryJoin) await initialize({ nodes, seal, api, keys, caFile, product, audit, reconfigure }, options);
  } catch (error) {
    await cluster.stop();
    throw error;
  }
  return cluster;
}

function auditOf({ bare = false, audit = [] }: OpenBaoOptions): readonly AuditDevice[] {
  return bare ? audit : [...AUDIT_DEVICES, ...audit];
}

/** OpenBao's `version` begins with "OpenBao v", Vault's with "Vault v". */
async function productOf(binary: string): Promise<ServerProduct> {
  try {
    return (await promisify(execFile)(binary, ["version"])).stdout.startsWith("OpenBao") ? "openbao" : "vault";
  } catch (error) {
    const message = `cannot run "${binary} version"; give the path of the bao or vault binary itself`;
    throw new FailureError({ reason: "not-found", retryable: false, message }, { cause: error });
  }
}

/** `initializeFirst` fills in `keys`. */
type Initialization = {
  readonly nodes: readonly OpenBaoNode[];
  readonly seal: ServerSeal;
  readonly api: ApiClient;
  readonly keys: ClusterKeys;
  readonly caFile: string;
  readonly product: ServerProduct;
  readonly audit: readonly AuditDevice[];
  readonly reconfigure: StartedNodes["reconfigure"];
};

/**
 * `sys/init` waits for an election timeout, which is 5 to 10 s by default. So the first node is initialized with the
 * fastest timing, and restarted with the cluster's. As the only voter, it then elects itself at once.
 */
function firstMultiplierOf(options: OpenBaoOptions): number | undefined {
  return options.initialize === false || options.storageStanza !== undefined || options.multiplier === 1
    ? undefined
    : 1;
}

async function initialize(parts: Initialization, options: OpenBaoOptions): Promise<void> {
  const [first] = parts.nodes;
  if (first === undefined) return;
  await initializeFirst(first, parts);
  if (firstMultiplierOf(options) !== undefined) {
    await first.kill();
    await parts.reconfigure({ firstMultiplier: undefined });
    await first.start();
  }
  await formCluster(first, parts, options);
  // A node that lost its data rejoins when it is started.
  await parts.reconfigure({ retryJoin: true, firstMultiplier: undefined });
}

/** Joins the others to the first node, and waits until all are unsealed, have their votes, and one is the leader. */
async function formCluster(
  first: OpenBaoNode,
  parts: Initialization,
  { storageStanza, nonVoters = 0 }: OpenBaoOptions,
): Promise<void> {
  const { nodes, api, keys } = parts;
  await first.unseal();
  await waitFor(`${first.name} lead`, async () => ((await readLeader(api, first.address)).isSelf ? true : undefined));
  if (parts.product === "vault") await enableAudit(first, parts);
  const count = nodes.length - nonVoters;
  if (storageStanza === undefined) for (const node of nodes.slice(1, count)) await joinRaft(node, first, parts);
  await Promise.all(nodes.slice(1).map((node) => node.unseal()));
  if (storageStanza !== undefined) return;
  await waitFor(
    `${count} voters in ${first.name}'s raft`,
    async () => {
      // Autopilot promotes a node after its first heartbeat. A standby sends that once it has looked up the leader, which
      // it does by itself only after 2.5 s.
      await Promise.all(nodes.slice(1, count).map(({ address }) => readLeader(api, address)));
      const { healthy, voters } = await readAutopilot(api, first.address, keys.rootToken);
      return healthy && voters.length === count ? true : undefined;
    },
    { everyMs: 100 },
  );
}

const InitResponse = z.object({
  root_token: z.string(),
  keys_base64: z.array(z.string()).default([]),
  recovery_keys_base64: z.array(z.string()).default([]),
});

async function initializeFirst(first: OpenBaoNode, { seal, api, keys }: Initialization): Promise<void> {
  const shares = seal.type === "shamir" ? (seal.shares ?? 3) : 1;
  const threshold = seal.type === "shamir" ? (seal.threshold ?? Math.min(2, shares)) : 1;
  const body = keys.autoUnseal
    ? { recovery_shares: shares, recovery_threshold: threshold }
    : { secret_shares: shares, secret_threshold: threshold };
  const response = await api({ address: first.address, method: "PUT", path: "sys/init", body });
  if (response.statusCode !== 200) throw refused(`initialise ${first.name}`, response);
  const made = InitResponse.parse(response.body);
  keys.rootToken = made.root_token;
  keys.shares = keys.autoUnseal ? made.recovery_keys_base64 : made.keys_base64;
  keys.threshold = threshold;
}

async function joinRaft(node: OpenBaoNode, leader: OpenBaoNode, { api, caFile }: Initialization): Promise<void> {
  const authority = caFile === "" ? {} : { leader_ca_cert: await readFile(caFile, "utf8") };
  const body = { leader_api_addr: leader.address, ...authority };
  const response = await api({ address: node.address, method: "POST", path: "sys/storage/raft/join", body });
  if (response.statusCode !== 200) throw refused(`let ${node.name} join ${leader.name}`, response);
}

/** Vault has no audit stanza. Standbys read the devices from storage. */
async function enableAudit(node: OpenBaoNode, { api, keys, audit }: Initialization): Promise<void> {
  for (const { name, type, options } of audit) {
    const path = `sys/audit/${name}`;
    const response = await api({
      address: node.address,
      method: "PUT",
      path,
      body: { type, options },
      token: keys.rootToken,
    });
    if (response.statusCode !== 204) throw refused(`enable the audit device ${name} on ${node.name}`, response);
  }
}

function refused(what: string, { statusCode }: OpenBaoResponse): FailureError {
  const message = `cannot ${what}: the server answered ${statusCode}; see the node's log()`;
  return new FailureError({ reason: "refused", retryable: false, message });
}

type ClusterParts = {
  readonly name: string;
  readonly product: ServerProduct;
  readonly caFile: string;
  readonly api: ApiClient;
  readonly keys: ClusterKeys;
  readonly nodes: readonly OpenBaoNode[];
  readonly closeLinks: () => Promise<void>;
};

function createCluster({ name, product, caFile, api, keys, nodes, closeLinks }: ClusterParts): OpenBaoCluster {
  const call: OpenBaoCluster["call"] = (node, method, path, ...[body, token = keys.rootToken]) =>
    api({ address: node.address, method, path, body, token });
  const activeNode = (): Promise<OpenBaoNode> => waitFor(`an active node in ${name}`, () => findActiveNode(api, nodes));
  const stop = async (): Promise<void> => {
    await Promise.all(nodes.map((node) => node.kill()));
  };
  const dispose = async (): Promise<void> => {
    await stop();
    await closeLinks();
  };
  return {
    name,
    product,
    nodes,
    caFile,
    get rootToken() {
      return keys.rootToken;
    },
    get unsealKeys() {
      return keys.shares;
    },
    node: (wanted) => findNode(wanted, nodes),
    activeNode,
    call,
    createToken: async (policyHcl) => {
      const active = await activeNode();
      return createToken((method, path, body) => call(active, method, path, body), policyHcl);
    },
    stop,
    [Symbol.asyncDispose]: dispose,
  };
}

function findNode(wanted: string, nodes: readonly OpenBaoNode[]): OpenBaoNode {
  const found = nodes.find(({ name }) => name === wanted);
  if (found !== undefined) return found;
  const known = nodes.map(({ name }) => name);
  throw new FailureError({
    reason: "not-found",
    retryable: false,
    message: `cannot find the node "${wanted}"${suggestion(wanted, known)}`,
  });
}

/** If two nodes claim leadership, as after a frozen leader wakes up, the one that became active last wins. */
async function findActiveNode(api: ApiClient, nodes: readonly OpenBaoNode[]): Promise<OpenBaoNode | undefined> {
  const views = await Promise.all(
    nodes.map(async (node) => ({ node, leader: await readLeader(api, node.address).catch(() => undefined) })),
  );
  const claims = views.filter(({ leader }) => leader?.isSelf === true);
  claims.sort((left, right) => (right.leader?.activeSince ?? 0) - (left.leader?.activeSince ?? 0));
  return claims[0]?.node;
}

type Call = (method: string, path: string, body: unknown) => Promise<OpenBaoResponse>;

const TokenResponse = z.object({ auth: z.object({ client_token: z.string() }) });

/** The token does not even have the `default` policy, so a passing test proves that the given policy is enough. */
async function createToken(call: Call, policyHcl: string): Promise<string> {
  const policy = `sandbox-${randomBytes(4).toString("hex")}`;
  // OpenBao returns 400 in a leader's first moments.
  await waitFor("a leader that writes", async () =>
    expectCode(await call("PUT", `sys/policies/acl/${policy}`, { policy: policyHcl }), "write a policy"),
  );
  const options = { policies: [policy], no_default_policy: true, no_parent: true, period: "24h" };
  const response = expectCode(await call("POST", "auth/token/create", options), "create a token");
  return TokenResponse.parse(response.body).auth.client_token;
}

function expectCode(response: OpenBaoResponse, what: string): OpenBaoResponse {
  if (response.statusCode < 300) return response;
  const message = `cannot ${what} in the sandbox: answered ${response.statusCode}; see the active node's log()`;
  throw new FailureError({ reason: "refused", retryable: false, message });
}
