import { lookup, Resolver } from "node:dns/promises";
import { FailureError, type FailureReason } from "../../lib/failure.ts";
import {
  apiAddress,
  byName,
  createPolledDiscovery,
  type ApiPort,
  type DiscoveredNode,
  type DiscoveryEnvironment,
  type NodeDiscovery,
} from "./node-discovery.ts";

type SrvRecord = { readonly name: string; readonly port: number; readonly priority: number };

/** Rejects with an error that has a `code`, like Node's own resolver. */
export type DnsResolver = {
  readonly addresses: (name: string) => Promise<readonly { readonly address: string; readonly family: number }[]>;
  readonly services: (name: string) => Promise<readonly SrvRecord[]>;
};

export type DnsQuery = ApiPort & {
  readonly name: string;
  readonly record: "A" | "SRV";
  /** The name to expect in certificates. Default: for A records the name looked up, for SRV records each one's host. */
  readonly serverName?: string | undefined;
  /** Certificates are verified against a private CA instead of the public ones. */
  readonly hasOwnAuthority?: boolean;
  readonly refresh: number;
};

/**
 * Addresses are looked up as for any connection, so the search list and /etc/hosts apply. SRV records come straight
 * from the name server, so their name must be fully qualified.
 */
export const systemResolver: DnsResolver = {
  addresses: async (name) => await lookup(name, { all: true }),
  services: async (name) => await new Resolver({ timeout: 2000, tries: 2 }).resolveSrv(name),
};

/** A name without records is a failure, and not a cluster without nodes. */
export function createDnsDiscovery(
  query: DnsQuery,
  { resolver = systemResolver, ...dependencies }: DiscoveryEnvironment & { readonly resolver?: DnsResolver },
): NodeDiscovery {
  // Only hosts of SRV records are remembered: a restarted pod keeps its name, but its address goes to another.
  const everFound = new Map<string, DiscoveredNode>();
  const poll = async (): Promise<readonly DiscoveredNode[]> => {
    if (query.record === "A") return await lookUpAddresses(query, resolver);
    const nodes = await lookUpServices(query, resolver);
    for (const node of nodes) everFound.set(node.name, node);
    return nodes;
  };
  const discovery = createPolledDiscovery({ kind: "dns", refreshMs: () => query.refresh, poll }, dependencies);
  const missing = {
    why: `the DNS no longer lists it under ${query.name}`,
    advice: "check its machine and whether it is sealed, or set expectedNodes if the cluster has shrunk",
  };
  return {
    ...discovery,
    recall: (name) => everFound.get(name),
    asMissing: (name) => ({
      name,
      address: apiAddress(name, query),
      ...everFound.get(name),
      missing: { ...missing, hasAddress: everFound.has(name) },
    }),
  };
}

/** If there are IPv4 addresses, only these count: otherwise a dual-stack server would be two nodes. */
async function lookUpAddresses(query: DnsQuery, resolver: DnsResolver): Promise<readonly DiscoveredNode[]> {
  const all = await resolveRecords(query, resolver.addresses);
  const family = all.some((each) => each.family === 4) ? 4 : 6;
  const hosts = new Set(all.filter((each) => each.family === family).map(({ address }) => address));
  return [...hosts]
    .map((host) => ({
      name: host,
      address: apiAddress(host, query),
      serverName: query.serverName ?? query.name,
    }))
    .sort(byName);
}

/** A headless service lists every port of a pod. Only one counts, preferably the configured one. */
async function lookUpServices(query: DnsQuery, resolver: DnsResolver): Promise<readonly DiscoveredNode[]> {
  const records = [...(await resolveRecords(query, resolver.services))].sort(
    (left, right) =>
      Number(right.port === query.port) - Number(left.port === query.port) ||
      left.priority - right.priority ||
      left.port - right.port,
  );
  const ports = new Map(records.reverse().map(({ name, port }) => [hostOf(name), port]));
  refuseUntrustedHosts([...ports.keys()], query);
  const nameOf = shortNames([...ports.keys()]);
  const { serverName } = query;
  return [...ports]
    .map(([host, port]) => ({
      name: nameOf(host),
      address: apiAddress(host, { ...query, port }),
      ...(serverName === undefined ? {} : { serverName }),
    }))
    .sort(byName);
}

/**
 * An SRV response chooses each host, and with it the name that its certificate must have. An attacker who forges the
 * response could name their own host, with a valid public certificate, and WOULD GET THE TOKEN.
 */
function refuseUntrustedHosts(hosts: readonly string[], { name, scheme, serverName, hasOwnAuthority }: DnsQuery): void {
  if (scheme === "http" || serverName !== undefined || hasOwnAuthority === true) return;
  const domain = hostOf(name)
    .replace(/^(?:_[^.]*\.)+/u, "")
    .toLowerCase();
  const foreign = hosts.find((host) => !`.${host.toLowerCase()}`.endsWith(`.${domain}`));
  if (foreign === undefined) return;
  throw new FailureError({
    reason: "refused",
    retryable: true,
    message:
      `cannot use the services (SRV) of ${name} as nodes: ${foreign} is not in ${domain}, and any public certificate would do; ` +
      "set discovery.serverName or tls.caFile",
  });
}

function hostOf(target: string): string {
  return target.replace(/\.$/u, "");
}

/** Shortens `vault-0.vault-internal.vault.svc` to `vault-0`, if all short names are unique. */
function shortNames(hosts: readonly string[]): (host: string) => string {
  const first = (host: string): string => host.split(".")[0] ?? host;
  const unique = new Set(hosts.map(first)).size === hosts.length;
  return unique ? first : (host) => host;
}

async function resolveRecords<T>({ name, record }: DnsQuery, resolve: (name: string) => Promise<readonly T[]>) {
  const records = await resolve(name).catch((error: unknown) => {
    const { code = "no answer" } = (error ?? {}) as NodeJS.ErrnoException;
    throw failed(name, record, code);
  });
  if (records.length === 0) throw failed(name, record, "ENODATA");
  return records;
}

function failed(name: string, record: string, code: string): FailureError {
  const nowhere = code === "ENOTFOUND" || code === "ENODATA";
  const reason: FailureReason = nowhere ? "not-found" : "unreachable";
  const advice = nowhere ? "check the name and that the service has pods" : "check the name server";
  const kind = record === "SRV" ? "services (SRV)" : "addresses";
  return new FailureError({
    reason,
    retryable: true,
    message: `cannot look up ${kind} of ${name} in the DNS: ${code}; ${advice}`,
  });
}
