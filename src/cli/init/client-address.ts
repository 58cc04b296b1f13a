import { lookup } from "node:dns/promises";
import { networkInterfaces } from "node:os";
import { sameServer } from "../../lib/address.ts";
import type { Plan } from "./plan.ts";
import type { GivenAddress } from "./read-cluster.ts";

/** The IP addresses of a host; empty if it does not resolve. */
type Resolve = (host: string) => Promise<readonly string[]>;

/** `hosts` has the name and its IP addresses. */
type Listener = { readonly hosts: readonly string[]; readonly port: string; readonly path: string };

/** Consul's name for a service follows the active node, although it resolves to one node at a time. */
const CONSUL_SERVICE = /\.service\.(?:[\w-]+\.)*consul\.?$/u;

const LOOPBACK = /^(?:127(?:\.\d+){3}|::1|0\.0\.0\.0)$/u;

/**
 * The address that `init` was given, if it stands for the whole cluster. The address of one node or of a tunnel is not
 * kept, because the cluster would be Down whenever that node restarts or the tunnel ends.
 */
export async function findClientAddress(
  { found, nodes, pods, helm }: Pick<Plan, "found" | "nodes" | "pods" | "helm">,
  resolve: Resolve = resolveHost,
): Promise<string | undefined> {
  const { address, leadsTo, advertised } = found.given;
  const listed = pods === undefined ? nodes.map((node) => node.address) : [];
  if (listed.some((each) => sameServer(each, address))) return undefined;
  const locateAll = async (addresses: readonly string[]): Promise<readonly Listener[]> =>
    await Promise.all(addresses.map(async (each) => await locate(each, resolve)));
  const [given, ofListed, ...ofMembers] = await Promise.all([
    locate(address, resolve),
    locateAll(listed),
    ...advertised.map(locateAll),
  ]);
  const isLoopback = given.hosts.some((host) => LOOPBACK.test(host));
  if (isLoopback && (helm !== undefined || mayBeTunnel(leadsTo, found.pods === undefined ? ofListed : [])))
    return undefined;
  const isOfOneNode = [ofListed.map((each) => [each]), ofMembers].some(
    (byNode) => byNode.filter((listeners) => listeners.some((each) => isSame(each, given))).length === 1,
  );
  return isOfOneNode && !CONSUL_SERVICE.test(new URL(address).hostname) ? undefined : address;
}

/** A loopback address that always leads to the same node is a load balancer only if the nodes run on this host too. */
function mayBeTunnel(leadsTo: GivenAddress["leadsTo"], nodes: readonly Listener[]): boolean {
  if (leadsTo !== "leader") return leadsTo === "standby";
  const own = Object.values(networkInterfaces()).flatMap((each = []) => each.map(({ address }) => address));
  const isHere = ({ hosts }: Listener): boolean => hosts.some((host) => LOOPBACK.test(host) || own.includes(host));
  return nodes.length === 0 || !nodes.every(isHere);
}

function isSame(left: Listener, right: Listener): boolean {
  return left.port === right.port && left.path === right.path && left.hosts.some((host) => right.hosts.includes(host));
}

async function locate(address: string, resolve: Resolve): Promise<Listener> {
  const { hostname, port, protocol, pathname } = new URL(address);
  const host = hostname.replaceAll(/[[\]]/gu, "");
  return { hosts: [host, ...(await resolve(host))], port: port || protocol, path: pathname };
}

async function resolveHost(host: string): Promise<readonly string[]> {
  const found = await lookup(host, { all: true }).catch(() => []);
  return found.map(({ address }) => address);
}
