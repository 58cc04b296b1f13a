import { openClusters } from "../../app/clusters.ts";
import type { ClusterConfig } from "../../config/sections/cluster.ts";
import { refusal, toFailure } from "../../lib/failure.ts";
import { silentLogger } from "../../lib/logger.ts";
import type { VaultCluster } from "../../vault/cluster.ts";
import { listNamespaces, supportsNamespaces } from "../../vault/endpoints/namespaces.ts";
import type { VaultNode } from "../../vault/node.ts";
import { listPeers, type ListedPeer } from "../../vault/one-address/peers.ts";
import type { Env } from "../settings.ts";
import { readAuditDevices, type AuditDevices } from "./audit-device.ts";
import { findLocalServers, type LocalServer } from "./local-servers.ts";
import { readRaftStanza, type RaftStanza } from "./raft-path.ts";
import { readTelemetry, type Telemetry } from "./read-telemetry.ts";

export type NodeEntry = { readonly name: string; readonly address: string; readonly raftNodeId?: string };

/** The address in `VAULT_ADDR`, and what tells a load balancer from a node. */
export type GivenAddress = {
  readonly address: string;
  readonly leadsTo: "leader" | "standby" | "several";
  /** The addresses that each member advertises, whether or not they can be reached from here. */
  readonly advertised: readonly (readonly string[])[];
};

/** The cluster as `init` discovers it. It holds no token. */
export type DiscoveredCluster = Pick<ClusterConfig, "tls" | "namespace"> & {
  readonly product: "vault" | "openbao";
  readonly version: string;
  readonly clusterId: string;
  readonly clusterName: string;
  /** The nodes that respond at their own addresses, or else the one address that was given. */
  readonly nodes: readonly NodeEntry[];
  readonly given: GivenAddress;
  /** The number of nodes, or a message that says why the cluster did not list its nodes. */
  readonly size: number | string;
  /** Set if the nodes are named as the official Helm charts name their pods. */
  readonly pods: Pods | undefined;
  /** The names in the certificate at the given address. */
  readonly certificateNames?: readonly string[] | undefined;
  readonly telemetry: Telemetry;
  readonly raft?: RaftStanza | undefined;
  /** The nodes that run on this host, by name. */
  readonly localServers?: ReadonlyMap<string, LocalServer>;
  /** Undefined if the token may not list the audit devices. */
  readonly audit?: AuditDevices | undefined;
  /** Also false if the token may not list the namespaces. */
  readonly hasNamespaces?: boolean;
};

type Pods = { readonly statefulSet: string; readonly namespace: string | undefined; readonly isPlainHttp: boolean };

const PACKAGED_CONFIG = { vault: "/etc/vault.d/vault.hcl", openbao: "/etc/openbao/openbao.hcl" };

const CALL = { timeoutMs: 5000 };

/** Only reads, and sends the token only to the configured address. Throws `FailureError`. */
export async function readCluster(config: ClusterConfig, env: Env): Promise<DiscoveredCluster> {
  const identityMemory = { load: () => undefined, save: () => {} };
  const clusters = openClusters([config], { env, identityMemory, logger: silentLogger });
  try {
    const [cluster] = clusters.all;
    if (cluster?.nodes[0] === undefined) throw refusal("cannot read the cluster: VAULT_ADDR names no node");
    const { tls, namespace } = config;
    return { tls, namespace, ...(await read(cluster, cluster.nodes[0])) };
  } finally {
    await clusters.close();
  }
}

async function read(cluster: VaultCluster, entry: VaultNode): Promise<Omit<DiscoveredCluster, "tls" | "namespace">> {
  const { initialized, sealed, version, clusterId = "", clusterName = "", ...health } = await entry.health(CALL);
  if (!initialized) throw refusal(`cannot read the cluster at ${entry.address}: it is not initialized; do that first`);
  if (sealed)
    throw refusal(
      `cannot read the cluster at ${entry.address}: it is sealed; unseal it, or name another node's address`,
    );
  const product = health.hasVaultOnlyKeys ? "vault" : "openbao";
  const members = await readMembers(cluster, entry);
  const raft = await readRaftStanza(entry, members.nodes, PACKAGED_CONFIG[product]);
  const audit = await readAuditDevices(entry);
  const localServers = await findLocalServers(members.nodes, audit?.path);
  return {
    product,
    version,
    clusterId,
    clusterName,
    ...members,
    certificateNames: members.pods && (await entry.probeListener(CALL)).certificate?.names,
    raft,
    localServers,
    audit,
    hasNamespaces: await hasNamespaces(entry).catch(() => false),
    telemetry: await readTelemetry(entry, clusterName, [...localServers.values()][0]),
  };
}

async function hasNamespaces(entry: VaultNode): Promise<boolean> {
  return (await supportsNamespaces(entry, CALL)) && (await listNamespaces(entry, "", CALL)).length > 0;
}

async function readMembers(
  cluster: VaultCluster,
  entry: VaultNode,
): Promise<Pick<DiscoveredCluster, "nodes" | "given" | "size" | "pods">> {
  const { haEnabled, isSelf } = await entry.leader(CALL);
  const peers = haEnabled ? await listPeers(entry, CALL).then((listing) => listing.peers, whyUnlisted) : [];
  if (typeof peers !== "string") await cluster.oneAddress?.refresh();
  const isAlone = cluster.nodes.length === 1 && cluster.oneAddress?.survey()?.size !== 1;
  return {
    nodes: isAlone ? [{ name: entry.name, address: entry.address }] : named(cluster.nodes),
    given: describeGiven(cluster, entry, isSelf, typeof peers === "string" ? [] : peers),
    size: typeof peers === "string" ? peers : Math.max(1, peers.length),
    pods: typeof peers === "string" ? undefined : podsOf(peers),
  };
}

function describeGiven(
  { oneAddress }: VaultCluster,
  { address }: VaultNode,
  isLeader: boolean,
  peers: readonly ListedPeer[],
): GivenAddress {
  return {
    address,
    leadsTo: oneAddress?.entry()?.rotates === true ? "several" : isLeader ? "leader" : "standby",
    advertised: peers.map(({ addresses }) => addresses.filter((each) => URL.canParse(each))),
  };
}

const UUID = /^[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}$/u;

/**
 * Names the nodes after their raft ids. If an id is a UUID, as it is by default, the host names are used instead,
 * because they are easier to type.
 */
function named(nodes: readonly VaultNode[]): readonly NodeEntry[] {
  const urls = nodes.map(({ address }) => new URL(address));
  const names = [
    nodes.map(({ raftNodeId }) => raftNodeId).filter((id) => !UUID.test(id)),
    urls.map(({ hostname }) => hostname.replace(/(?<=^[a-z][^.]*)\..*/u, "")),
    urls.map(({ host }) => host),
  ].find((each) => new Set(each).size === nodes.length);
  return nodes
    .map(({ raftNodeId, address }, index) => {
      const name = names?.[index] ?? raftNodeId;
      return { name, address, ...(name !== raftNodeId && { raftNodeId }) };
    })
    .toSorted((left, right) => left.name.localeCompare(right.name, "en", { numeric: true }));
}

function whyUnlisted(error: unknown): string {
  const { reason, message } = toFailure(error);
  return reason === "denied" ? "there is no token that may list them; log in as an administrator" : message;
}

const POD = /^(?<set>[a-z0-9-]+)-\d+\.\k<set>-internal(?:\.(?<namespace>[a-z0-9-]+)(?:\.svc[a-z0-9.-]*)?)?:\d+$/u;

export function podsOf(peers: readonly ListedPeer[]): Pods | undefined {
  const [first, ...others] = peers.map(({ clusterAddress }) => POD.exec(clusterAddress)?.groups);
  const statefulSet = first?.["set"];
  if (statefulSet === undefined || others.some((each) => each?.["set"] !== statefulSet)) return undefined;
  const isPlainHttp = peers.every(({ addresses }) => addresses[0]?.startsWith("http:") === true);
  return { statefulSet, namespace: first?.["namespace"], isPlainHttp };
}
