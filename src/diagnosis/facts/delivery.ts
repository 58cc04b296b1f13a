import type { DeliveryReport } from "../../kubernetes/delivery/report.ts";
import type { Timestamp } from "../../lib/clock.ts";
import { createAddressMatcher } from "../delivery/addresses.ts";
import { DELIVERY_PROBLEMS, faultId, type DeliveryFault, type DeliveryFindings } from "../delivery/fault.ts";
import { evaluateInjector } from "../delivery/injector.ts";
import type { DeliverySource } from "../delivery/source.ts";
import { evaluateSync } from "../delivery/sync.ts";
import { defineFact, updateSurge, type FactReads, type Surge } from "./fact.ts";
import { hasConfirmedLeader } from "../observation/leader-status.ts";
import type { Observation } from "../observation/observation.ts";

/** `faults` lists each problem's newest fault first. While `unknown` is set, these are the last known faults. */
export type Delivery = DeliveryFindings & {
  readonly tools: DeliverySource["tools"];
  /** The tools for which nothing could be checked. */
  readonly blind: DeliverySource["tools"];
  /** Earlier faults that are neither seen nor known to be over. */
  readonly hidden: readonly DeliveryFault[];
  readonly readAt?: Timestamp;
  readonly unknown?: "vault-down" | "unread" | undefined;
  /**
   * The polls at which Vault itself failed its clients. They are remembered until the clients have had time to retry.
   */
  readonly outage?: Surge | undefined;
};

/** External Secrets retries after seven minutes at most. */
const RETRY_MS = 10 * 60_000;

const MAX_AGE_MS = 5 * 60_000;

/** The limit for each problem. It keeps the fact small, because the fact is stored after every poll. */
export const MAX_FAULTS = 20;

export const NO_DELIVERY: Delivery = { tools: [], blind: [], hidden: [], faults: [], gaps: [], coverage: [] };

/** The tools of `clusters[].secretDelivery`. Makes no request to Vault. */
export const delivery = defineFact<Delivery>({
  policy: [],
  read: async (reads, before) => {
    const {
      delivery: source,
      observation,
      observation: { at },
    } = reads;
    if (source === undefined) return NO_DELIVERY;
    const last = before?.value.tools.join() === source.tools.join() ? before.value : NO_DELIVERY;
    const isDown = !hasConfirmedLeader(observation.leaderStatus) || reads.hadOutage === true;
    const outage = updateSurge(last.outage, Number(isDown || hadFailingMount(reads)), { at, gapMs: RETRY_MS });
    const common = { ...last, tools: source.tools, outage };
    if (isDown) return { ...common, unknown: "vault-down" };
    const report = await source.latest();
    const value = { ...common, ...(report && evaluateReport(report, addressesOf(source, observation), last)) };
    return { ...value, unknown: Math.abs(at - (value.readAt ?? -Infinity)) > MAX_AGE_MS ? "unread" : undefined };
  },
});

function hadFailingMount({ foundBefore = {} }: FactReads): boolean {
  return Object.keys(foundBefore).some((key) => key.startsWith("mount-failing "));
}

/** The Helm charts give the Service the StatefulSet's name, which is a pod's name without its ordinal. */
function addressesOf({ addresses, namespace }: DeliverySource, { nodes }: Observation): readonly string[] {
  const services =
    namespace === undefined ? [] : nodes.map(({ name, pod = name }) => `${pod.replace(/-\d+$/u, "")}.${namespace}`);
  return [...addresses, ...nodes.map(({ address }) => address), ...services];
}

function evaluateReport(
  { at, injector, syncs }: DeliveryReport,
  addresses: readonly string[],
  last: Delivery,
): Omit<Delivery, "tools"> {
  const matches = createAddressMatcher(addresses);
  const parts = [
    ...(injector ? [evaluateInjector(injector, at)] : []),
    ...syncs.map((sync) => evaluateSync(sync, matches)),
  ];
  const firstSeen = new Map([...last.hidden, ...last.faults].map((fault) => [faultId(fault), fault.since]));
  // Among faults without a time, those that the last poll kept go first. Otherwise the faults beyond the limit would
  // count as new at every poll.
  const rank = (fault: DeliveryFault): number => fault.since ?? firstSeen.get(faultId(fault)) ?? 0;
  const found = parts.flatMap((part) => part.faults).toSorted((left, right) => rank(right) - rank(left));
  const faults = DELIVERY_PROBLEMS.flatMap((name) =>
    found
      .filter(({ problem }) => problem === name)
      .slice(0, MAX_FAULTS)
      .map((fault) => ({ ...fault, since: Math.min(at, rank(fault) || at) }))
      .toSorted((left, right) => right.since - left.since),
  );
  const ids = new Set(found.map(faultId));
  const hidden = [...last.faults, ...last.hidden]
    .filter(
      (fault) => !ids.has(faultId(fault)) && parts.some(({ tool, canSee }) => tool === fault.tool && !canSee(fault)),
    )
    .slice(0, MAX_FAULTS * DELIVERY_PROBLEMS.length);
  return {
    readAt: at,
    faults,
    hidden,
    blind: parts.filter(({ isBlind }) => isBlind).map(({ tool }) => tool),
    gaps: parts.flatMap(({ gaps }) => gaps),
    coverage: parts.flatMap(({ coverage }) => coverage),
  };
}
