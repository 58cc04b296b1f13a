import type { LookupAddress } from "node:dns";
import { lookup as ask } from "node:dns/promises";
import type { LookupFunction } from "node:net";
import { callbackify } from "node:util";
import type { Clock, Timers, Timestamp } from "../lib/clock.ts";
import { withDeadline } from "../lib/deadline.ts";
import { realTimers } from "../lib/wire/real-timers.ts";

type LookupWorld = Timers & Clock & { readonly addresses: (host: string) => Promise<readonly LookupAddress[]> };

/** A working resolver has answered by then. */
const LATE_AFTER_MS = 300;

/** How long a cached address may stand in for a late answer: it may be given to another machine later. */
const KNOWN_FOR_MS = 600_000;

const machine: LookupWorld = {
  addresses: async (host) => await ask(host, { all: true }),
  now: () => performance.now(),
  ...realTimers,
};

type Known = { readonly addresses: readonly LookupAddress[]; readonly at: Timestamp };

/**
 * A DNS lookup for sockets that has at most one query per name running, and uses the last addresses if the answer is
 * late. Node has two threads for all lookups and cannot cancel one, so a name with a dead DNS server would otherwise
 * block the names of every other cluster.
 */
export function createSharedLookup(world: LookupWorld = machine): LookupFunction {
  const asking = new Map<string, Promise<readonly LookupAddress[]>>();
  const known = new Map<string, Known>();
  const askOnce = (host: string): Promise<readonly LookupAddress[]> => {
    const answer =
      asking.get(host) ??
      world
        .addresses(host)
        .then((addresses) => {
          known.set(host, { addresses, at: world.now() });
          return addresses;
        })
        .finally(() => asking.delete(host));
    asking.set(host, answer);
    return answer;
  };
  const find = async (host: string): Promise<readonly LookupAddress[]> => {
    const answer = askOnce(host);
    const last = known.get(host);
    if (last === undefined || world.now() - last.at > KNOWN_FOR_MS) return await answer;
    return await withDeadline(answer, { timers: world, timeoutMs: LATE_AFTER_MS }, () => last.addresses);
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
