/** What Go writes for "never". */
const ZERO_YEAR = "0001-";

/** What Go writes where nobody chose a form: `2026-12-22 13:42:30.284975207 +0000 UTC m=+2.105598096`. */
const PLAIN = /^(?<date>[\d-]+) (?<time>[\d:.]+) (?<hours>[+-]\d\d)(?<minutes>\d\d)\b.*$/u;

/**
 * Reads a time as Go prints it (RFC 3339 or its own form, down to nanoseconds) as Unix seconds, whole milliseconds kept; gives undefined for Go's zero time
 * and for anything else.
 */
export function parseGoTime(text: string): number | undefined {
  const milliseconds = text.startsWith(ZERO_YEAR)
    ? Number.NaN
    : Date.parse(text.replace(PLAIN, "$<date>T$<time>$<hours>:$<minutes>"));
  return Number.isNaN(milliseconds) ? undefined : milliseconds / 1000;
}
