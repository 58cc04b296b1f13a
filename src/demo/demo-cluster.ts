import { mkdir, rename } from "node:fs/promises";
import { join, resolve } from "node:path";
import { systemClock } from "../app/system.ts";
import { FailureError } from "../lib/failure.ts";
import { renderPolicy, type PolicyRule } from "../vocabulary/vault-policy.ts";
import { startSimulatedCluster, type SimulatedCluster } from "../sandbox/vault/simulated-cluster.ts";
import { startOpenBao } from "./openbao/start-openbao.ts";
import { setUpSecretAccess, type SecretAccess } from "./secret-access.ts";
import { createLogFiles, logFilesIn, logServerEvent, simulateSecretAccess, type LogFiles } from "./simulated-logs.ts";

/** The cluster's name, which approvers type. */
export const CLUSTER = "prod";

/** The second cluster is always simulated. It is for the faults that need a KMS or client load. */
export const SECOND_CLUSTER = "payments";

/** What people do on the machines of a cluster. */
export type Machines = {
  readonly threshold: number;
  readonly seal: (node: string) => Promise<void>;
  /** Enters a key share directly at the node, not through sealwatch. */
  readonly enterShare: (node: string, holder: number) => Promise<void>;
  readonly kill: (node: string) => Promise<void>;
  /** The node comes back sealed unless a KMS unseals it; an empty one joins the cluster. Throws if it exits at startup. */
  readonly start: (node: string) => Promise<void>;
  /** Installs the newer version, which runs from the node's next start. */
  readonly install: (node: string) => void;
  readonly newVersion: string;
  readonly freeze: (node: string, isFrozen: boolean) => void;
  /** Cuts the node off from the other nodes, or reconnects it. sealwatch can still reach the node. */
  readonly cutOff: (node: string, isCut: boolean) => void;
  /** Kills the node and deletes its data. */
  readonly destroy: (node: string) => Promise<void>;
  /** Absent for real servers. */
  readonly slowDisks?: (areSlow: boolean) => void;
};

/** A simulated or real cluster, with the faults that the demo can inject. */
export type DemoCluster = AsyncDisposable &
  Machines & {
    readonly what: string;
    readonly nodes: readonly (LogFiles & { readonly name: string; readonly address: string })[];
    /** Empty without TLS. */
    readonly caFile: string;
    /** Has the given policy and no other permission. */
    readonly token: string;
    readonly leader: () => Promise<string>;
    /** Removes or restores the node's TLS key file. Without that file, the node exits at its next start. */
    readonly setTlsKey: (node: string, exists: boolean) => Promise<void>;
    readonly secret: SecretAccess;
    /** Node ids in raft's configuration, read from the cluster itself. */
    readonly members: () => Promise<readonly string[]>;
  };

const NODES = 3;
const SHARES = 3;
const THRESHOLD = 2;
const NEW_VERSION = "2.8.0";

/** Three simulated nodes with a Shamir seal. */
export async function startDemoSimulation(directory: string, policy: readonly PolicyRule[]): Promise<DemoCluster> {
  const cluster = await startSimulatedCluster({
    clock: systemClock,
    nodes: NODES,
    clusterName: CLUSTER,
    shares: SHARES,
    threshold: THRESHOLD,
    deadAfterMs: 2000,
  });
  const token = `s.${"demo".repeat(6)}`;
  cluster.policy(token, policy);
  const logsOf = (node: string): LogFiles => logFilesIn(join(directory, node));
  const nodes = cluster.nodes.map((node) => ({ ...node, ...createLogFiles(join(directory, node.name)) }));
  for (const node of nodes) logServerEvent(node, "started");
  const [machines, keyless] = [simulateMachines(cluster, NEW_VERSION), new Set<string>()];
  return {
    ...machines,
    what: "a simulated cluster of three nodes",
    nodes,
    caFile: "",
    token,
    leader: async () => cluster.leader() ?? "",
    seal: async (node) => {
      await machines.seal(node);
      logServerEvent(logsOf(node), "sealed");
    },
    start: async (node) => {
      logServerEvent(logsOf(node), keyless.has(node) ? "no-tls-key" : "started");
      if (keyless.has(node)) refuse(`cannot start ${node}: it exits without its TLS key; restore that first`);
      await machines.start(node);
    },
    setTlsKey: async (node, exists) => {
      if (exists) keyless.delete(node);
      else keyless.add(node);
    },
    secret: simulateSecretAccess(() =>
      logsOf(cluster.leader() ?? refuse(`cannot use the secret: ${CLUSTER} has no leader; bring its nodes back first`)),
    ),
    members: async () => await readMembers(nodes, cluster.leader() ?? "", cluster.rootToken),
    [Symbol.asyncDispose]: cluster.close,
  };
}

export function simulateMachines(cluster: SimulatedCluster, newVersion: string): Machines {
  const [installed, empty] = [new Set<string>(), new Set<string>()];
  return {
    threshold: THRESHOLD,
    seal: async (node) => cluster.seal(node),
    enterShare: async (node, holder) => cluster.unsealShare(node, cluster.unsealKeys[holder] ?? ""),
    kill: cluster.stop,
    start: async (node) => {
      if (installed.has(node)) cluster.setVersion(node, newVersion);
      await cluster.start(node);
      if (empty.delete(node)) cluster.rejoin(node);
    },
    install: (node) => void installed.add(node),
    newVersion,
    freeze: (node, isFrozen) => (isFrozen ? cluster.freeze(node) : cluster.thaw(node)),
    cutOff: cluster.sever,
    destroy: async (node) => {
      await cluster.stop(node);
      cluster.removeData(node);
      empty.add(node);
    },
    slowDisks: (areSlow) => cluster.setSlowness(areSlow ? "disks" : "none"),
  };
}

/** Restarts a node without its TLS key, as after a failed certificate renewal. It exits, and logs why. */
export async function loseTlsKey(cluster: DemoCluster, node: string): Promise<void> {
  await cluster.setTlsKey(node, false);
  await cluster.kill(node);
  await cluster.start(node).catch(() => undefined);
}

function refuse(message: string): never {
  throw new FailureError({ reason: "refused", retryable: false, message });
}

/** Three real nodes of the given binary, with raft, TLS and a Shamir seal. */
export async function startDemoOpenBao(
  binary: string,
  directory: string,
  policy: readonly PolicyRule[],
  newBinary?: string,
): Promise<DemoCluster> {
  const home = join(directory, "vault");
  await mkdir(home, { recursive: true });
  const cluster = await startOpenBao({
    binary: locate(binary),
    directory: home,
    nodes: NODES,
    seal: { type: "shamir", shares: SHARES, threshold: THRESHOLD },
    clusterName: CLUSTER,
    links: true,
  });
  return {
    what: `a real cluster of three nodes (${binary})`,
    nodes: cluster.nodes.map((node) => ({ name: node.name, address: node.address, ...logFilesIn(node.directory) })),
    caFile: cluster.caFile,
    token: await cluster.createToken(renderPolicy(policy)),
    threshold: THRESHOLD,
    leader: async () => (await cluster.activeNode()).name,
    seal: async (node) => await cluster.node(node).seal(),
    enterShare: async (node, holder) => await cluster.node(node).unsealWith(cluster.unsealKeys[holder] ?? ""),
    kill: async (node) => await cluster.node(node).kill(),
    start: async (node) => await cluster.node(node).start(),
    setTlsKey: async (node, exists) => {
      const key = join(home, "tls", `${node}.key`);
      await (exists ? rename(`${key}.old`, key) : rename(key, `${key}.old`));
    },
    secret: await setUpSecretAccess(cluster),
    install: (node) => {
      const message = "cannot install a newer version: the demo has no second binary; start it with --upgrade-bin";
      cluster.node(node).useBinary(locate(newBinary ?? refuse(message)));
    },
    newVersion: "new version",
    freeze: (node, isFrozen) => (isFrozen ? cluster.node(node).suspend() : cluster.node(node).resume()),
    cutOff: (node, isCut) => (isCut ? cluster.node(node).link?.cut() : cluster.node(node).link?.reconnect()),
    destroy: async (node) => {
      await cluster.node(node).kill();
      await cluster.node(node).removeData();
    },
    members: async () => {
      const { body } = await cluster.call(await cluster.activeNode(), "GET", "sys/storage/raft/configuration");
      return membersOf(body);
    },
    [Symbol.asyncDispose]: async () => await cluster[Symbol.asyncDispose](),
  };
}

/** The servers run in their own directories, so a relative path is resolved here. A bare name is looked up in PATH. */
function locate(binary: string): string {
  return binary.includes("/") ? resolve(binary) : binary;
}

async function readMembers(nodes: DemoCluster["nodes"], leader: string, token: string): Promise<readonly string[]> {
  const address = nodes.find(({ name }) => name === leader)?.address;
  const response = await fetch(`${address}/v1/sys/storage/raft/configuration`, { headers: { "X-Vault-Token": token } });
  return membersOf(await response.json());
}

function membersOf(body: unknown): readonly string[] {
  const { data } = body as { data: { config: { servers: readonly { node_id: string }[] } } };
  return data.config.servers.map(({ node_id: nodeId }) => nodeId);
}
