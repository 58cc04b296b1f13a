import type { LookupAddress } from "node:dns";
import { lookup as dnsLookup } from "node:dns/promises";
import type { LookupFunction } from "node:net";
import { callbackify } from "node:util";
import type { Clock, Timers, Timestamp } from "../lib/clock.ts";
import { withDeadline } from "../lib/deadline.ts";
import { realTimers } from "../lib/wire/real-timers.ts";

type LookupDependencies = Timers & Clock & { readonly addresses: (host: string) => Promise<readonly LookupAddress[]> };

/** A working resolver has responded by then. */
const LATE_AFTER_MS = 300;

/** How long a cached address may stand in for a late response: it may be given to another machine later. */
const CACHE_MS = 600_000;

const systemDependencies: LookupDependencies = {
  addresses: async (host) => await dnsLookup(host, { all: true }),
  now: () => performance.now(),
  ...realTimers,
};

type CachedAddresses = { readonly addresses: readonly LookupAddress[]; readonly at: Timestamp };

/**
 * A DNS lookup for sockets that has at most one query per name running, and uses the last addresses if the response is
 * late. Node has two threads for all lookups and cannot cancel one, so a name with a dead DNS server would otherwise
 * block the names of every other cluster.
 */
export function createSharedLookup(dependencies: LookupDependencies = systemDependencies): LookupFunction {
  const inFlight = new Map<string, Promise<readonly LookupAddress[]>>();
  const known = new Map<string, CachedAddresses>();
  const lookUpOnce = (host: string): Promise<readonly LookupAddress[]> => {
    const response =
      inFlight.get(host) ??
      dependencies
        .addresses(host)
        .then((addresses) => {
          known.set(host, { addresses, at: dependencies.now() });
          return addresses;
        })
        .finally(() => inFlight.delete(host));
    inFlight.set(host, response);
    return response;
  };
  const find = async (host: string): Promise<readonly LookupAddress[]> => {
    const response = lookUpOnce(host);
    const last = known.get(host);
    if (last === undefined || dependencies.now() - last.at > CACHE_MS) return await response;
    return await withDeadline(response, { timers: dependencies, timeoutMs: LATE_AFTER_MS }, () => last.addresses);
  };
  const findFor = callbackify(find);
  return (host, { all = false }, callback) => {
    findFor(host, (error, addresses) => {
      const [first = { address: "", family: 4 }] = addresses ?? [];
      if (all) callback(error, [...(addresses ?? [])]);
      else callback(error, first.address, first.family);
    });
  };
}
