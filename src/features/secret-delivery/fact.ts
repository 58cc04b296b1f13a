import type { Evaluation } from "../../diagnosis/evaluation/evaluation.ts";
import { defineFact, updateSurge, type FactReads } from "../../diagnosis/facts/fact.ts";
import { hasConfirmedLeader } from "../../diagnosis/observation/leader-status.ts";
import type { Delivery } from "./evaluation/delivery.ts";
import { uncheckedParts } from "./evaluation/verdict.ts";

/** External Secrets retries after seven minutes at most. */
const RETRY_MS = 10 * 60_000;

const MAX_AGE_MS = 5 * 60_000;

export const NO_DELIVERY: Delivery = { tools: [], blind: [], hidden: [], faults: [], gaps: [], coverage: [] };

/** The tools of `clusters[].secretDelivery`. Makes no request to Vault. */
export const delivery = defineFact<Delivery>({
  policy: [],
  unchecked: uncheckedParts,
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
    const { addressesOf, evaluateReport } = await import("./evaluation/report.ts");
    const value = { ...common, ...(report && evaluateReport(report, addressesOf(source, observation), last)) };
    return { ...value, unknown: Math.abs(at - (value.readAt ?? -Infinity)) > MAX_AGE_MS ? "unread" : undefined };
  },
});

function hadFailingMount({ foundBefore = {} }: FactReads): boolean {
  return Object.keys(foundBefore).some((key) => key.startsWith("mount-failing "));
}

/** Undefined if the poll ran out of time. */
export function deliveryOf({ state }: Pick<Evaluation, "state">): Delivery | undefined {
  const reading = state?.facts.delivery;
  return reading !== undefined && "value" in reading ? reading.value : undefined;
}
