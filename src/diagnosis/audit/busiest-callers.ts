import type { CallerLoad, Load } from "../../audit-log/events/caller-load.ts";
import type { AuditEvidence } from "./audit-evidence.ts";

/** `hasRisen`: at least twice its usual. Otherwise it is only the busiest, and need not be a cause. */
export type BusyCaller = CallerLoad & { readonly hasRisen: boolean };

const MIN_SHARE = 0.2;

/** Below this, a share of the load means nothing. */
const MIN_PER_SECOND = { requests: 1, leases: 0.1 };

/**
 * Up to three callers with a fifth of the load or more, first those that have risen. Empty if none stands out, and
 * undefined without a current audit log. With `mount`, only those whose main path is there.
 */
export function busiestCallers(
  audit: AuditEvidence | undefined,
  of: keyof Load,
  mount = "",
): readonly BusyCaller[] | undefined {
  if (audit?.isCurrent !== true) return undefined;
  return audit.activity.usage.load[of]
    .filter(({ share, perSecond }) => share >= MIN_SHARE && perSecond >= MIN_PER_SECOND[of])
    .filter(({ path }) => path.startsWith(mount))
    .map((load) => ({ ...load, hasRisen: load.perSecond >= 2 * (load.usualPerSecond ?? Infinity) }))
    .sort((left, right) => Number(right.hasRisen) - Number(left.hasRisen))
    .slice(0, 3);
}
