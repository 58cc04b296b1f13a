import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { rulesOf, shippedRuleFiles } from "../../src/alerting/rule-files.ts";
import { tuneRules, type Tuning } from "../../src/alerting/tune-rules.ts";
import { PROBLEMS } from "../../src/diagnosis/problems/index.ts";

/** Writes the shipped rules into a directory, changed as `sealwatch alerts` changes them; gives the paths. */
export async function writeRules(directory: string, tuning: Tuning): Promise<readonly string[]> {
  return await Promise.all(
    tuneRules(await shippedRuleFiles(), tuning).map(async ({ name, text }) => {
      // The tests' Prometheus evaluates every second, and a slower group would inhibit too late.
      await writeFile(join(directory, name), text.replace(/^ +interval: .*\n/mu, ""));
      return join(directory, name);
    }),
  );
}

/** The alerts that report a problem of `src/diagnosis`. */
export const PROBLEM_ALERTS: readonly string[] = PROBLEMS.flatMap(({ alert }) => alert ?? []);

/**
 * These alerts wait seconds instead of minutes, and the others are left out: those evaluate trends and upkeep, and a
 * bare cluster on a busy machine would earn them.
 */
export async function impatient(alerts: readonly string[] = PROBLEM_ALERTS, wait = "1s"): Promise<Tuning> {
  const all = (await shippedRuleFiles()).flatMap(rulesOf);
  return {
    alerts: Object.fromEntries(all.map(({ alert }) => [alert, { for: wait, enabled: alerts.includes(alert) }])),
  };
}

/** By this factor the test cases shorten the times of the rules and of Alertmanager. */
export const TEST_CASE_SPEED = 30;
