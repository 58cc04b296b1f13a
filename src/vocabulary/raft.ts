/** More than half of all voters, dead ones included. */
export function quorum(voters: number): number {
  return Math.floor(voters / 2) + 1;
}

/** The problem of a node that raft does not list. In a task's `despite`, it means that the node's data was wiped. */
export const NON_MEMBER = "non-member";

/**
 * The problem of a cluster without a leader. In a task's `despite`, it means that the unsealed voters have failed to
 * elect a leader.
 */
export const NO_LEADER = "no-leader";

/** A configured node. `raftNodeId` defaults to the node's name, which raft may not know. */
export type ConfiguredNode = {
  readonly name: string;
  readonly raftNodeId: string;
  /** The API address: `https://vault-0.example:8200`. */
  readonly address: string;
  /** The name of its pod, which is a host name too: raft lists a pod by it, even if sealwatch uses the pod's IP. */
  readonly pod?: string | undefined;
};

/** A member as raft lists it. */
export type ListedMember = {
  readonly nodeId: string;
  /** Host and cluster port: `vault-0.example:8201`. */
  readonly address: string;
};

export type RaftMatches<N extends ConfiguredNode, M extends ListedMember> = {
  readonly pairs: readonly { readonly node: N; readonly member: M }[];
  /**
   * Members that match no configured node. While there are any, an unmatched node may be one of them, so a caller must
   * not conclude that raft does not list that node.
   */
  readonly unmatched: readonly M[];
};

/**
 * Matches configured nodes to raft members by node id, and the rest by host name. A host counts only if it is
 * unambiguous: no two configured nodes share a host (as they do on loopback), exactly one member has it, and no node
 * matched that member by id.
 */
export function matchRaftMembers<N extends ConfiguredNode, M extends ListedMember>(
  nodes: readonly N[],
  members: readonly M[],
): RaftMatches<N, M> {
  const byId = pair(nodes, (node) => members.find(({ nodeId }) => nodeId === node.raftNodeId));
  const claimed = new Set(byId.map(({ member }) => member));
  const rest = haveHostsOfTheirOwn(nodes) ? nodes.filter((node) => byId.every((each) => each.node !== node)) : [];
  const byHost = pair(rest, (node) => {
    const [first, ...others] = members.filter(({ address }) =>
      namesOf(node).some((name) => isSameHost(hostOf(`https://${address}`), name)),
    );
    return first === undefined || others.length > 0 || claimed.has(first) ? undefined : first;
  });
  const once = byHost.filter(({ member }) => byHost.filter((each) => each.member === member).length === 1);
  const pairs = [...byId, ...once];
  return { pairs, unmatched: members.filter((member) => pairs.every((each) => each.member !== member)) };
}

function pair<N, M>(nodes: readonly N[], memberFor: (node: N) => M | undefined): { node: N; member: M }[] {
  return nodes.flatMap((node) => {
    const member = memberFor(node);
    return member === undefined ? [] : [{ node, member }];
  });
}

function namesOf({ address, pod }: ConfiguredNode): readonly string[] {
  return pod === undefined ? [hostOf(address)] : [hostOf(address), pod];
}

function haveHostsOfTheirOwn(nodes: readonly ConfiguredNode[]): boolean {
  return new Set(nodes.map(({ address }) => hostOf(address))).size === nodes.length;
}

export const DEFAULT_CLUSTER_PORT = "8201";

/** The distinct ports on which the members talk to each other; the default if none is known. Only digits. */
export function clusterPorts(members: readonly { readonly address: string }[] = []): readonly string[] {
  const ports = members.flatMap(({ address }) => /:(\d{1,5})$/u.exec(address)?.[1] ?? []);
  return ports.length === 0 ? [DEFAULT_CLUSTER_PORT] : [...new Set(ports)].toSorted();
}

/** `vault-0:8201` from an address with or without a scheme. Other text is returned unchanged. */
export function hostAndPort(address: string): string {
  const url = URL.parse(address.includes("://") ? address : `https://${address}`);
  return url === null
    ? address
    : `${url.hostname}:${url.port === "" ? (url.protocol === "http:" ? "80" : "443") : url.port}`;
}

/**
 * Kubernetes writes one name at several lengths: raft lists `vault-0.vault-internal`, and people configure
 * `vault-0.vault-internal.vault.svc`.
 */
export function isSameHost(left: string, right: string): boolean {
  return left === right || left.startsWith(`${right}.`) || right.startsWith(`${left}.`);
}

/** An invalid address is returned unchanged, so it matches no other host. */
function hostOf(address: string): string {
  return URL.canParse(address) ? new URL(address).hostname.replace(/\.$/u, "") : address;
}
