import { z } from "zod";
import { parseDuration } from "../lib/duration.ts";

/** The pattern and examples are for editors, which validate the text before it is parsed. */
const DurationText = z
  .string("a time with its unit, like 30s, 5m or 1h30m")
  .meta({ pattern: "^(?:\\d+(?:ms|s|m|h|d))+$", examples: ["30s", "5m", "1h30m"] });

/** Text such as `90s` or `1h30m`, parsed to milliseconds. */
export const Duration = DurationText.transform((text, context) => {
  const milliseconds = parseDuration(text);
  if (milliseconds !== undefined) return milliseconds;
  context.addIssue({ code: "custom", message: `"${text}" is not a duration; write for instance 30s, 5m or 1h30m` });
  return z.NEVER;
});

/** Polling faster is useless, and a shorter timeout or expiry is a typo. */
export const atLeast = (minimumMs: number, label: string) =>
  Duration.refine((milliseconds) => milliseconds >= minimumMs, `a time of at least ${label} is wanted`);

/** A duration of at least a second, because 0 would be a busy loop. */
export const Interval = atLeast(1000, "1s");
