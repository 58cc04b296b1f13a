import { z } from "zod";
import { refusal, type FailureError } from "../../lib/failure.ts";
import { sysMetrics } from "../../vault/endpoints/server.ts";
import { defineCheck } from "../action.ts";
import { nodeRead } from "../shared/calls.ts";
import { parseLabels, readMetricSamples } from "../shared/metrics.ts";

/**
 * Reads from the active node only, because a standby keeps showing the values from when it last led. Quantiles are NaN
 * if nothing happened in the last ten seconds, and a metric that Vault never set is missing.
 */
export const metric = defineCheck({
  name: "vault.metric",
  summary: "Read one of the active node's own metrics",
  input: z.strictObject({
    name: z
      .string()
      .regex(/^[a-zA-Z_:][\w:]*$/u, "the name of a metric")
      .describe("The metric as `sys/metrics` names it in Prometheus' format: `vault_expire_num_leases`."),
    labels: z.string().default("").describe('Only samples with these labels, separated by commas: `quantile="0.99"`.'),
  }),
  output: z.object({
    found: z.boolean().describe("At least one sample is a number."),
    value: z
      .number()
      .describe("The value of the only sample; 0 if there are none or several (use `sum` or `max` then)."),
    samples: z.int().describe("How many samples have a finite value."),
    not_numbers: z
      .int()
      .describe("How many samples are NaN or infinite. A quantile is NaN if nothing happened for 10 s."),
    sum: z.number().describe("The finite samples added up; 0 if there are none."),
    max: z.number().describe("The highest finite sample; 0 if there are none."),
  }),
  sentence: (result, { name }) => {
    if (!result.found) return `${name} has no value.`;
    return result.samples === 1
      ? `${name} is ${result.value}.`
      : `${name}: ${result.samples} samples, sum ${result.sum}, max ${result.max}.`;
  },
  policy: [{ path: "sys/metrics", capabilities: ["read"] }],
  read: async (context, { name, labels: text }) => {
    const labels = parseLabels(text);
    if (labels === undefined) throw badLabels();
    const active = await context.cluster.activeNode(nodeRead(context));
    const { body } = await active.stream(sysMetrics, nodeRead(context));
    const all = await readMetricSamples(body, { name, labels }, active.name);
    const numbers = all.filter((value) => Number.isFinite(value));
    const [only = 0] = numbers;
    return {
      found: numbers.length > 0,
      value: numbers.length === 1 ? only : 0,
      samples: numbers.length,
      not_numbers: all.length - numbers.length,
      sum: numbers.reduce((sum, value) => sum + value, 0),
      // Not spread into Math.max: a metric may have a hundred thousand series.
      max: numbers.reduce((most, value) => Math.max(most, value), numbers[0] ?? 0),
    };
  },
});

function badLabels(): FailureError {
  return refusal(
    `cannot start vault.metric: "labels" is not a list of labels; write them as quantile="0.99",cluster="prod"`,
  );
}
