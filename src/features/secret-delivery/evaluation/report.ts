import type { Observation } from "../../../diagnosis/observation/observation.ts";
import type { DeliveryReport } from "../kubernetes/report.ts";
import { createAddressMatcher } from "./addresses.ts";
import type { Delivery } from "./delivery.ts";
import { DELIVERY_PROBLEMS, faultId, MAX_FAULTS, type DeliveryFault } from "./fault.ts";
import { evaluateInjector } from "./injector.ts";
import type { DeliverySource } from "./source.ts";
import { evaluateSync } from "./sync.ts";

/** The Helm charts give the Service the StatefulSet's name, which is a pod's name without its ordinal. */
export function addressesOf({ addresses, namespace }: DeliverySource, { nodes }: Observation): readonly string[] {
  const services =
    namespace === undefined ? [] : nodes.map(({ name, pod = name }) => `${pod.replace(/-\d+$/u, "")}.${namespace}`);
  return [...addresses, ...nodes.map(({ address }) => address), ...services];
}

export function evaluateReport(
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
