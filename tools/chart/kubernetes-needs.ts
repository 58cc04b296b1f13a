import { SYNC_GRANTS } from "../../src/lib/delivery-grants.ts";
import { SELF_HEALER_RESOURCES, type Grant, type KubernetesNeed } from "../../src/lib/kubernetes-role.ts";
import type { Runbook } from "../../src/runbook/schema.ts";
import { allIncludes } from "../../src/runbook/steps.ts";

type Facts = {
  /** Each shipped runbook, with the names of the checks and actions of its own steps. */
  readonly runbooks: readonly { readonly runbook: Runbook; readonly uses: readonly string[] }[];
  readonly steps: readonly {
    readonly name: string;
    readonly kind: "check" | "action";
    readonly kubernetes?: readonly KubernetesNeed[] | undefined;
  }[];
  /** What a restore drill needs in the namespace of its Pod. */
  readonly scratchPod: readonly Grant[];
};

/** The data of which the chart's templates make Roles. */
export function kubernetesNeedsData({ runbooks, steps, scratchPod }: Facts): string {
  const needing = new Map(
    steps.flatMap(({ name, kind, kubernetes: needs = [] }) => (needs.length === 0 ? [] : [[name, { kind, needs }]])),
  );
  const summarize = ({ runbook, uses }: Facts["runbooks"][number]) => ({
    uses: distinct(uses.filter((name) => needing.has(name))),
    includes: distinct(allIncludes(runbook).map(({ include }) => include)),
  });
  const data = {
    runbooks: Object.fromEntries(runbooks.map((each) => [each.runbook.id, summarize(each)])),
    steps: Object.fromEntries(needing),
    selfHealers: SELF_HEALER_RESOURCES,
    secretDelivery: SYNC_GRANTS,
    scratchPod: scratchPod.map(({ verb, apiGroup, resource }) => ({ verb, apiGroup, resource })),
  };
  return `${JSON.stringify(data, undefined, 2)}\n`;
}

function distinct(names: readonly string[]): readonly string[] {
  return [...new Set(names)].toSorted();
}
