import { defaultText } from "../input-value.ts";
import type { SearchableRunbook } from "./search.ts";
import type { KnownCluster } from "./targets.ts";

type Inputs = Readonly<Record<string, string>>;

/** Adds the runbook's defaults, and the cluster if only one is configured. */
export function withDefaults(
  runbook: SearchableRunbook,
  given: Inputs,
  clusters: readonly Pick<KnownCluster, "name">[],
): Inputs {
  const [only, ...others] = clusters;
  const filled = Object.entries(runbook.inputs).map(([name, input]): [string, string | undefined] => {
    const single = input.type === "cluster" && others.length === 0 ? only?.name : undefined;
    return [name, (Object.hasOwn(given, name) ? given[name] : undefined) ?? defaultText(input) ?? single];
  });
  return {
    ...given,
    ...Object.fromEntries(filled.filter((entry): entry is [string, string] => entry[1] !== undefined)),
  };
}

export function missingInputs(runbook: SearchableRunbook, given: Inputs): readonly string[] {
  return Object.keys(runbook.inputs).filter((name) => !Object.hasOwn(given, name));
}
