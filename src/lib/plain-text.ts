// oxlint-disable-next-line no-control-regex -- control characters are what must go
const CONTROL = /[\u0000-\u0008\u000B-\u001F\u007F-\u009F\u2028\u2029]/gu;
/** Zero-width and bidirectional control characters, which can make one name look like another. */
const INVISIBLE =
  /[\u061C\u180E\u200B\u200E\u200F\u202A-\u202E\u2060-\u2064\u2066-\u206F\uFEFF\uFFF9-\uFFFB\u{E0000}-\u{E007F}]/gu;

/**
 * Removes invisible characters, and replaces lone surrogates, which Slack's form encoding cannot carry, and control
 * characters other than line breaks and tabs.
 */
export function plain(text: string): string {
  return text.toWellFormed().replaceAll(INVISIBLE, "").replaceAll(CONTROL, " ");
}
