import { z } from "zod";
import { defineCheck } from "../action.ts";
import { requiredService } from "../services.ts";

/** The value is as old as Prometheus' last scrape. */
export const prometheusQuery = defineCheck({
  name: "prometheus.query",
  summary: "Ask Prometheus for a current value",
  input: z.strictObject({
    query: z.string().min(1).describe("PromQL. To use `value`, aggregate it to one series."),
  }),
  output: z.object({
    found: z.boolean().describe("At least one series is a number."),
    value: z
      .number()
      .describe("The value of the only series; 0 if there are none or several (use `max` or `min` then)."),
    count: z.int().describe("How many series have a finite value."),
    not_numbers: z.int().describe("How many series are NaN or infinite. The other outputs leave them out."),
    max: z.number().describe("The highest finite value; 0 if there is none."),
    min: z.number().describe("The lowest finite value; 0 if there is none."),
  }),
  sentence: (result) => {
    if (!result.found) return "The query has no data.";
    return result.count === 1
      ? `The query gives ${result.value}.`
      : `The query gives ${result.count} series, from ${result.min} to ${result.max}.`;
  },
  policy: [],
  read: async ({ services, signal }, { query: promql }) => {
    const prometheus = requiredService(services.prometheus, {
      task: "ask Prometheus",
      lack: "none is configured",
      advice: "set prometheus.url",
    });
    const series = await prometheus.query(promql, { signal });
    const all = series.flatMap(({ points }) => points.map(([, value]) => value));
    const numbers = all.filter((value) => Number.isFinite(value));
    const [first = 0] = numbers;
    return {
      found: numbers.length > 0,
      value: numbers.length === 1 ? first : 0,
      count: numbers.length,
      not_numbers: all.length - numbers.length,
      max: numbers.reduce((most, value) => Math.max(most, value), first),
      min: numbers.reduce((least, value) => Math.min(least, value), first),
    };
  },
});
