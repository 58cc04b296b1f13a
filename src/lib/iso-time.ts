/* oxlint-disable no-restricted-globals -- `Date` only converts given times here, and reads no clock */
import type { Timestamp } from "./clock.ts";

/** A time of day needs its zone. Without one, the result would depend on the machine. */
const TIME = /^(?<day>\d{4}-\d\d-\d\d)(?:T\d\d:\d\d(?::\d\d(?:[.]\d+)?)?(?:Z|[+-]\d\d:\d\d))?$/u;

/** Reads `2026-12-26` or `2026-12-26T03:05:00Z`; gives undefined for anything else. */
export function parseIsoTime(text: string): Timestamp | undefined {
  const day = TIME.exec(text)?.groups?.["day"];
  const time = Date.parse(text);
  if (day === undefined || Number.isNaN(time)) return undefined;
  // `Date` reads the 30th of February as a day in March.
  return new Date(day).toISOString().startsWith(day) ? time : undefined;
}

/** In UTC, to the second: `2026-12-26T03:05:00Z`. */
export function formatIsoTime(time: Timestamp): string {
  return new Date(time).toISOString().replace(/[.]\d+Z$/u, "Z");
}

/** In UTC, to the millisecond: `2026-12-26T03:05:00.000Z`. */
export function toIso(time: Timestamp): string {
  return new Date(time).toISOString();
}

/** In UTC, which it does not say: `2026-12-26 03:05`. */
export function formatMinute(time: Timestamp): string {
  return toIso(time).slice(0, 16).replace("T", " ");
}
