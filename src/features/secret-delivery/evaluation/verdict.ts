import type { UnknownProblem } from "../../../diagnosis/evaluation/evaluation.ts";
import type { Delivery } from "./delivery.ts";
import type { Doubt, Finding, Problem } from "../../../diagnosis/evaluation/problem.ts";
import {
  DELIVERY_PROBLEMS,
  faultId,
  MAX_FAULTS,
  type DeliveryFault,
  type DeliveryGap,
  type DeliveryProblem,
} from "./fault.ts";

/** If there are no faults but a gap, the problem is unknown. */
export type DeliveryVerdict = {
  readonly faults: readonly DeliveryFault[];
  readonly gap?: Omit<DeliveryGap, "tool"> | undefined;
};

const UNKNOWN = {
  "vault-down": { why: "the cluster itself is not up" },
  unread: { why: "the Kubernetes API has not answered yet; try again in a minute", isFailure: true },
};

/** A controller may notice an outage this long before a poll does. */
const ONSET_MS = 60_000;

export function verdictOn(delivery: Delivery, problem: string): DeliveryVerdict {
  const tools = delivery.tools.filter((tool) => (tool === "injector") === (problem === "injector-failing"));
  return verdictAmong(delivery, tools, (fault) => fault.problem === problem);
}

/** Whether one fault is over. */
export function verdictOnFault(delivery: Delivery, id: string): DeliveryVerdict {
  const [tool = "", problem] = id.split(":");
  if (!delivery.tools.some((each) => each === tool)) return { faults: [], gap: { why: "it is no longer configured" } };
  const { faults, gap } = verdictAmong(delivery, [tool], (fault) => faultId(fault) === id);
  const isCut = delivery.faults.filter((fault) => fault.problem === problem).length >= MAX_FAULTS;
  return { faults, gap: gap ?? (isCut ? { why: `only ${MAX_FAULTS} faults are tracked` } : undefined) };
}

function verdictAmong(
  delivery: Delivery,
  tools: readonly string[],
  isWanted: (fault: DeliveryFault) => boolean,
): DeliveryVerdict {
  const { faults, unknown, outage } = delivery;
  if (tools.length === 0) return { faults: [] };
  if (unknown !== undefined) return { faults: [], gap: UNKNOWN[unknown] };
  const followsOutage = ({ cause, since = Infinity }: DeliveryFault): boolean =>
    outage !== undefined && ["store", "secrets"].includes(cause) && since >= outage.since - ONSET_MS;
  const wanted = faults.filter(isWanted);
  const held = wanted.find(followsOutage);
  return {
    faults: wanted.filter((fault) => !followsOutage(fault)),
    gap: held
      ? { why: `${held.says}, but may not have retried since the cluster itself failed` }
      : decisiveGap(delivery, tools, isWanted),
  };
}

/**
 * The gap that makes this problem unknown. A lasting gap elsewhere, such as another tool's missing CRD, must not keep
 * an alert from resolving.
 */
function decisiveGap(
  { gaps, blind, hidden }: Delivery,
  tools: readonly string[],
  isWanted: (fault: DeliveryFault) => boolean,
): DeliveryVerdict["gap"] {
  const own = gaps.filter(({ tool }) => tools.includes(tool));
  const failure = own.find(({ isFailure }) => isFailure);
  if (failure !== undefined) return failure;
  if (tools.every((tool) => blind.some((each) => each === tool))) return own[0];
  const earlier = hidden.find(isWanted);
  return earlier && { why: `the earlier fault of ${earlier.subject} can no longer be checked` };
}

/** The gaps that make no problem unknown, and so would be shown nowhere else. */
export function uncheckedParts(delivery: Delivery): readonly UnknownProblem[] {
  if (delivery.unknown !== undefined) return [];
  const shown = DELIVERY_PROBLEMS.map((name) => verdictOn(delivery, name)).flatMap(({ faults, gap }) =>
    faults.length === 0 ? [gap?.why] : [],
  );
  return delivery.tools.flatMap((tool) => {
    const gap = delivery.gaps.find((each) => each.tool === tool);
    return gap === undefined || shown.includes(gap.why)
      ? []
      : [{ name: `secretDelivery.${tool}`, why: gap.why, reason: "not-reported" }];
  });
}

/** All faults of a problem make one finding, and so one alert. */
export function fromDelivery(name: DeliveryProblem): Pick<Problem, "name" | "doubt"> & {
  readonly needs: readonly ["delivery"];
  readonly find: (facts: { readonly delivery: Delivery }) => readonly Finding[];
} {
  return {
    name,
    needs: ["delivery"],
    find: ({ delivery }) => {
      const { faults } = verdictOn(delivery, name);
      const [first] = faults;
      if (first === undefined) return [];
      const more =
        faults.length === 1 ? "" : `; and ${faults.length >= MAX_FAULTS ? "at least " : ""}${faults.length - 1} more`;
      return [
        {
          detail: `${first.says}${first.message === undefined ? "" : `: \`${first.message}\``}${more}`,
          since: first.since,
        },
      ];
    },
    doubt: ({ facts: { delivery } }): Doubt | undefined => {
      const gap = "value" in delivery ? verdictOn(delivery.value, name).gap : undefined;
      return gap && (gap.isFailure === true ? gap.why : { notChecked: gap.why });
    },
  };
}
