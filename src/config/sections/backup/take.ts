import { z } from "zod";
import { Interval } from "../../../runbook/schema.ts";
import { Auth } from "../auth.ts";
import { SecretSource } from "../values.ts";

const tier = (periods: string): z.ZodOptional<z.ZodInt> =>
  z.int().positive().optional().describe(`Keeps the newest snapshot of each of this many ${periods} that have one.`);

const Keep = z
  .strictObject({
    last: z.int().positive().optional().describe("Keeps this many of the newest snapshots."),
    days: z.int().positive().optional().describe("Keeps all snapshots of this many days."),
    hourly: tier("hours"),
    daily: tier("days (UTC)"),
    weekly: tier("weeks (from Monday)"),
    monthly: tier("months"),
    yearly: tier("years"),
  })
  .refine(
    (rules) => Object.keys(rules).length > 0,
    "give a rule such as `last`, `days` or `daily`; without `keep`, every snapshot is kept",
  );
export type Keep = z.infer<typeof Keep>;

/** Makes sealwatch the snapshot agent of one destination. */
export const Take = z.strictObject({
  every: Interval.describe("How often a snapshot is taken, counted from midnight UTC: `6h` is at 00:00, 06:00 …"),
  keep: Keep.optional().describe(
    "Removes this destination's snapshots that no rule keeps, after each new one. Only those read back intact count. Default: nothing is removed.",
  ),
  latest: z
    .boolean()
    .optional()
    .describe("`false` writes no `CLUSTER-latest.snap`, for storage that cannot overwrite. Default: `true`."),
  token: SecretSource.optional().describe(
    "Token for taking snapshots (`sealwatch policy snapshots`); default: the cluster's `token` or `auth`.",
  ),
  auth: Auth.optional().describe("How sealwatch logs in for each snapshot, instead of `token`."),
});
export type Take = z.infer<typeof Take>;
