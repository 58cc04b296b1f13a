import { findCredentials } from "./find-credentials.ts";
import { plain } from "./plain-text.ts";
import { redact, REDACTED } from "./secret.ts";

// oxlint-disable-next-line no-control-regex -- it finds the escape sequences of colours
const COLOUR = /\u001B\[[\d;]{0,20}m/gu;

/**
 * The one redaction of Vault's logs, errors and warnings. Call it where the text enters, BEFORE it is shortened or
 * searched. It hides more than `redact`, and would spoil a command such as `vault write … password=@FILE`.
 */
export function redactServerText(text: string): string {
  return redact(plain(text.replaceAll(COLOUR, "")))
    .split("\n")
    .map(redactLine)
    .join("\n");
}

/** Limits the work on an error page of megabytes. */
const MAX_MESSAGE = 16_384;
/** Dropped before a cut, because the first half of a secret may not be recognised. */
const CUT_MARGIN = 1024;

/** `redactServerText` for a single error or warning, which becomes one line. */
export function redactServerMessage(text: string): string {
  const line = redactServerText(text.slice(0, MAX_MESSAGE).replaceAll(/\s+/gu, " ")).trim();
  return text.length > MAX_MESSAGE ? `${line.slice(0, -CUT_MARGIN).toWellFormed()}…` : line;
}

function redactLine(line: string): string {
  let redacted = "";
  let position = 0;
  for (const [start, end] of findCredentials(line).toSorted(([left], [right]) => left - right)) {
    if (start > position || redacted === "") redacted += `${line.slice(position, start)}${REDACTED}`;
    position = Math.max(position, end);
  }
  return `${redacted}${line.slice(position)}`;
}
