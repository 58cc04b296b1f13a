import { z } from "zod";
import { parseDuration } from "../../../lib/duration.ts";
import { redactLoginNames, redactServerText } from "../../../redaction/redact-server-text.ts";

/** Limits each line, because a run stores them and Slack shows them. */
const LONGEST_LINE = 400;

/** Lines of a log or of events, fit to be stored and shown. Redacts before it splits, since a key spans lines. */
export function redactLines(lines: readonly string[]): readonly string[] {
  if (lines.length === 0) return [];
  return redactLoginNames(redactServerText(lines.join("\n"))).split("\n");
}

export function shorten(line: string): string {
  return line.length <= LONGEST_LINE ? line : `${line.slice(0, LONGEST_LINE - 1).toWellFormed()}…`;
}

export const Since = z.string().refine((text) => (parseDuration(text) ?? 0) >= 1000, "a time of at least 1s, like 15m");
