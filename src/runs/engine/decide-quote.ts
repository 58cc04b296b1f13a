import type { Command } from "./commands.ts";
import { emit, nothing, type Decision } from "./decision.ts";
import type { OpenRun } from "./run.ts";

/** A crash loop has a new line to quote every minute. */
const MAX_QUOTES = 20;

/** Adds the lines of the nodes' logs that the run's record does not have yet. */
export function quoteLogs({ lines, at }: Command<"quote-logs">, { notes }: OpenRun): Decision {
  const known = notes.filter(({ kind }) => kind === "log").map(({ text }) => text);
  const added = lines.filter((text) => !known.includes(text)).slice(0, Math.max(0, MAX_QUOTES - known.length));
  return added.length === 0
    ? nothing
    : emit(...added.map((text) => ({ type: "Said", at, kind: "log", text, by: undefined }) as const));
}
