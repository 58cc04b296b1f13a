import { textsWithConditions } from "../../../src/runbook/upgrade/texts.ts";

/** The number of `? :` in the texts, titles and commands of a runbook file. */
export function countConditionsInTexts(source: string): number {
  return textsWithConditions(source).reduce((sum, { conditions }) => sum + conditions, 0);
}
