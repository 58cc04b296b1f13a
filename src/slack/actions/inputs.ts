import { withDefaults } from "../../runbook/request/defaults.ts";
import type { Runbook } from "../../runbook/schema.ts";
import type { AlertGroup } from "../../runs/runner/ports.ts";
import type { Bot } from "../bot.ts";
import type { GroupMatch } from "../publish/match-alert.ts";

export type Inputs = Readonly<Record<string, string>>;

/** The values that alerts have for one input, split by whether the runbook has been run for them. */
export type Choice = { readonly withoutRun: readonly string[]; readonly withRun: readonly string[] };

export type Choices = ReadonlyMap<string, Choice>;

/** How many runs are searched. Missing an older run only changes the order of the list. */
const RECENT_RUNS = 200;

/** The inputs that need not be asked for. If the alerts of a group disagree on one, its default is not used. */
export function settledInputs(runbook: Runbook, match: GroupMatch | undefined, clusters: Bot["clusters"]): Inputs {
  const filled = Object.entries(withDefaults(runbook, match?.inputs ?? {}, clusters));
  const choices = match?.choices ?? {};
  return Object.fromEntries(
    filled.filter(([name]) => Object.hasOwn(runbook.inputs, name) && !Object.hasOwn(choices, name)),
  );
}

/** The inputs on which the alerts of a group disagree. Dry runs and finished runs of earlier outages do not count. */
export async function readChoices(
  { match, runs }: Pick<Bot, "match" | "runs">,
  group: AlertGroup,
  runbook: string,
): Promise<Choices> {
  const choices = Object.entries(match(group, runbook)?.choices ?? {});
  if (choices.length === 0) return new Map();
  const started = (await runs.list({ runbook, limit: RECENT_RUNS }))
    .map(({ run }) => run)
    .filter(({ origin, dryRun }) => origin.alertGroup === group.key && !dryRun)
    .filter(({ status, startedAt }) => status === "open" || startedAt >= group.startsAt);
  return new Map(
    choices.map(([name, values]) => {
      const hasRun = (value: string): boolean => started.some(({ inputs }) => inputs[name] === value);
      return [name, { withoutRun: values.filter((value) => !hasRun(value)), withRun: values.filter(hasRun) }];
    }),
  );
}
