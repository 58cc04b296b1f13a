import { formatDuration } from "../lib/duration.ts";

export function formatCount(count: number, one: string, many = `${one}s`): string {
  return `${count} ${count === 1 ? one : many}`;
}

export function formatList(names: readonly string[]): string {
  return names.length === 0 ? "none" : names.join(", ");
}

/** A further sentence, such as ` Sealed: vault-1.`, or nothing without names. */
export function labeledList(label: string, names: readonly string[]): string {
  return names.length === 0 ? "" : ` ${label}: ${formatList(names)}.`;
}

export function asSentence(text: string): string {
  return /[.!?]$/u.test(text) ? text : `${text}.`;
}

export function formatSeconds(seconds: number): string {
  return seconds <= 0 ? "0s" : formatDuration(seconds * 1000);
}
