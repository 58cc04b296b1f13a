import { findCredentials } from "./find-credentials.ts";
import { findRandomText, replaceSpans, SHARE_LENGTH } from "./find-random-text.ts";
import { replaceLoginNames } from "./login-path.ts";
import { plain } from "../lib/plain-text.ts";
import { redact, REDACTED } from "../lib/secret.ts";

// oxlint-disable-next-line no-control-regex -- it finds the escape sequences of colours
const COLOUR = /\u001B\[[\d;]{0,20}m/gu;

/**
 * Redacts Vault's logs, errors and warnings. Call it where such text enters, BEFORE the text is shortened or searched.
 * It hides more than `redact`, so it would damage a command such as `vault write … password=@FILE`.
 */
export function redactServerText(text: string): string {
  return redact(plain(text.replaceAll(COLOUR, "")))
    .split("\n")
    .map(redactLine)
    .join("\n");
}

/** Limits the work on an error page of megabytes. */
const MAX_MESSAGE = 16_384;
/**
 * This many characters are dropped from the end of a truncated message, because a secret that was cut in half may not
 * be recognised.
 */
const CUT_MARGIN = 1024;

/** `redactServerText` for a single error or warning, which becomes one line. */
export function redactServerMessage(text: string): string {
  const line = redactServerText(text.slice(0, MAX_MESSAGE).replaceAll(/\s+/gu, " ")).trim();
  return text.length > MAX_MESSAGE ? `${line.slice(0, -CUT_MARGIN).toWellFormed()}…` : line;
}

function redactLine(line: string): string {
  return redactShares(replaceSpans(line, [...findCredentials(line), ...findRandomText(line, SHARE_LENGTH)], REDACTED));
}

/** Hides key shares in the paths of a text, and what an earlier redaction has left of one. */
export function redactShares(text: string, minLength = SHARE_LENGTH, mark = REDACTED): string {
  let redacted = text;
  // Each round extends a redaction by one adjacent piece, and a share has only a few pieces.
  for (let round = 0; round < 4; round++) {
    const spans = findRandomText(redacted, minLength);
    if (spans.length === 0) break;
    redacted = replaceSpans(redacted, spans, mark);
  }
  return redacted;
}

/** Redacts the name in every login path. A server's own log does not show whether that name is a real user's. */
export function redactLoginNames(text: string): string {
  return replaceLoginNames(text, () => REDACTED);
}
