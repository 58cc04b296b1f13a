import type { Timestamp } from "../../lib/clock.ts";
import { sha256 } from "../../lib/sha256.ts";
import type { AlertFact, AlertGroup, AlertOccurrence } from "../../runs/runner/ports.ts";

/** A short id for an Alertmanager group, whose key has braces and quotes and may be too long for a button's value. */
export async function alertId(groupKey: string): Promise<string> {
  return (await sha256(groupKey)).slice(0, 12);
}

/** The occurrence of a group that was current at that time; undefined if it is no longer stored. */
export function findOccurrence(group: AlertGroup, at: Timestamp): AlertOccurrence | undefined {
  return [...(group.earlier ?? []), group].findLast((occurrence) => (occurrence.incidentAt ?? 0) <= at);
}

/** Reads a label or an annotation. A blank one counts as missing: a template without a value leaves that. */
export function alertText(texts: AlertFact["labels"], name: string): string | undefined {
  const text = texts[name];
  return text === undefined || text.trim() === "" ? undefined : text;
}

/** The distinct values of a label in an occurrence. */
export function valuesOf({ alerts }: AlertOccurrence, label: string): readonly string[] {
  return [...new Set(alerts.flatMap(({ labels }) => alertText(labels, label) ?? []))];
}

export const INFO_SEVERITIES: readonly string[] = ["info", "low", "none", "debug"];

/** True if no alert of the occurrence needs prompt action. */
export function isInfo({ alerts }: AlertOccurrence): boolean {
  return (
    alerts.length > 0 && alerts.every(({ labels }) => INFO_SEVERITIES.includes(labels["severity"]?.toLowerCase() ?? ""))
  );
}
