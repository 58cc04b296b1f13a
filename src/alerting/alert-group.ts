import { z } from "zod";
import type { Timestamp } from "../lib/clock.ts";
import { redact } from "../lib/secret.ts";
import type { AlertFact, AlertGroup } from "../runs/runner/ports.ts";

/** Alertmanager sends Go's zero time for a time that is not set. */
const GO_ZERO_YEAR = "0001-";

/** Longer text is truncated: no card shows that much, and a word of several megabytes overflows the regular expression stack. */
const MAX_CHARACTERS = 1_000_000;

/** Labels and annotations are untrusted and get stored, so anything that looks like a secret is redacted first. */
const RedactedText = z
  .string()
  .transform((text) => redact(text.length > MAX_CHARACTERS ? `${text.slice(0, MAX_CHARACTERS)}…` : text));
const Texts = z.record(RedactedText, RedactedText);
const Status = z.enum(["firing", "resolved"]);
const Time = z.string().refine((text) => !Number.isNaN(Date.parse(text)), { error: "is not a time", abort: true });

const Alert = z.object({
  status: Status,
  labels: Texts,
  annotations: Texts.default({}),
  startsAt: Time,
  endsAt: Time.optional(),
  fingerprint: z.string().min(1, { abort: true }),
});

/** More alerts than fit into the largest accepted body, in Alertmanager's format. */
const MAX_ALERTS = 50_000;

/**
 * Version 4 of https://prometheus.io/docs/alerting/latest/configuration/#webhook_config. Grafana Alerting sends the
 * same fields and calls that version 1.
 */
export const Payload = z.object({
  version: z.literal(["4", "1"]),
  groupKey: z.string().min(1).pipe(RedactedText),
  status: Status,
  /** How many alerts of the group are not in this payload (`max_alerts` of the receiver). */
  truncatedAlerts: z.int().min(0).default(0),
  alerts: z.array(Alert).min(1).max(MAX_ALERTS),
});

export type Payload = z.infer<typeof Payload>;

export function toAlertGroup(payload: Payload, receivedAt: Timestamp): AlertGroup {
  const alerts = payload.alerts.map(toAlertFact);
  return {
    key: payload.groupKey,
    status: payload.status,
    receivedAt,
    startsAt: Math.min(...alerts.map(({ startsAt }) => startsAt)),
    alerts,
  };
}

function toAlertFact({ startsAt, endsAt, ...alert }: z.infer<typeof Alert>): AlertFact {
  const isResolved = alert.status === "resolved" && endsAt !== undefined && !endsAt.startsWith(GO_ZERO_YEAR);
  return { ...alert, startsAt: Date.parse(startsAt), endsAt: isResolved ? Date.parse(endsAt) : undefined };
}

/** One notification can only overtake another for a short time: Alertmanager's replicas wait 15 s for each other. */
const LATE_WITHIN_MS = 60_000;
/** The servers of a Prometheus pair start an alert up to one evaluation interval apart, which is 1 m by default. */
const STARTS_APART_MS = 60_000;
/** Earlier occurrences are kept so that their cards can still be edited. */
const MAX_EARLIER_OCCURRENCES = 5;

/** The state of a group after a notification. `truncated` is the number of alerts that `max_alerts` cut off. */
export function nextGroup(known: AlertGroup | undefined, incoming: AlertGroup, truncated: number): AlertGroup {
  if (known === undefined) return withTruncated(incoming, [], truncated);
  if (isLate(known, incoming)) return { ...known, lateFiringAt: incoming.receivedAt };
  if (isStaleResolution(known, incoming)) return known;
  if (isDuplicateResolution(known, incoming))
    return known.lateFiringAt === undefined ? known : { ...known, lateFiringAt: undefined };
  const { earlier, ...last } = known;
  const isNext = isNextOccurrence(known, incoming);
  if (isNext || isNewOccurrence(known, incoming, truncated))
    return {
      ...withTruncated(incoming, [], truncated),
      // An alert can come back with its old start time, which must not claim the runs of the earlier card.
      incidentAt: Math.max(Math.min(incoming.startsAt, incoming.receivedAt), isNext ? known.receivedAt : 0),
      earlier: [...(earlier ?? []), last].slice(-MAX_EARLIER_OCCURRENCES),
    };
  return {
    ...withTruncated(incoming, known.alerts, truncated),
    ...(known.incidentAt === undefined ? {} : { incidentAt: known.incidentAt }),
    ...(earlier === undefined ? {} : { earlier }),
  };
}

/**
 * True if a firing notification arrives just after the one that resolved its alerts. If it arrives later, it counts
 * even with the same start time: alerts also expire while Prometheus cannot reach Alertmanager, and then come back
 * unchanged.
 */
function isLate(known: AlertGroup, incoming: AlertGroup): boolean {
  if (known.status !== "resolved" || incoming.status !== "firing") return false;
  if (incoming.receivedAt - known.receivedAt > LATE_WITHIN_MS) return false;
  return areKnownResolved(known, firingOf(incoming.alerts));
}

/** True if the other Alertmanager of a pair reports the resolution too, perhaps with the other Prometheus' times. */
function isDuplicateResolution(known: AlertGroup, incoming: AlertGroup): boolean {
  if (known.status !== "resolved" || incoming.status !== "resolved") return false;
  return areKnownResolved(known, incoming.alerts);
}

/** True if a resolved group already covers these alerts: they have the same start, or began before the stored resolution. */
function areKnownResolved(known: AlertGroup, alerts: readonly AlertFact[]): boolean {
  const resolvedAlerts = new Map(known.alerts.map((alert) => [alert.fingerprint, alert]));
  return alerts.every(({ fingerprint, startsAt }) => {
    const resolved = resolvedAlerts.get(fingerprint);
    return (
      resolved !== undefined && (startsAt === resolved.startsAt || startsAt < (resolved.endsAt ?? resolved.startsAt))
    );
  });
}

/** True if the resolution of one outage arrives after the start of the next, which it must not resolve. */
function isStaleResolution(known: AlertGroup, incoming: AlertGroup): boolean {
  if (known.status !== "firing" || incoming.status !== "resolved") return false;
  const last = Math.max(...incoming.alerts.map(({ startsAt, endsAt = Infinity }) => Math.max(startsAt, endsAt)));
  return firingOf(known.alerts).some(({ startsAt }) => startsAt > last);
}

/** An alert that flaps within this time stays on its card. */
const QUIET_MS = 30 * 60_000;

/** True if a resolved group fires again after a quiet time, or for another node or cluster. */
function isNextOccurrence(known: AlertGroup, incoming: AlertGroup): boolean {
  if (known.status !== "resolved" || incoming.status !== "firing") return false;
  const targetOf = ({ labels }: AlertFact): string => `${labels["vault_cluster"]} ${labels["vault_node"]}`;
  const targets = new Set(known.alerts.map(targetOf));
  return (
    incoming.receivedAt - known.receivedAt >= QUIET_MS ||
    firingOf(incoming.alerts).some((alert) => !targets.has(targetOf(alert)))
  );
}

/**
 * True if a group that we still think is firing now fires for a new outage. That happens because Alertmanager does not
 * report the end of a silenced or inhibited alert. The outage is new if every alert is: it started later than we knew,
 * or it is unknown and started after the last notification. Restarting Prometheus and Alertmanager together looks the
 * same, but an extra card is better than an outage that wakes no one.
 */
function isNewOccurrence(known: AlertGroup, incoming: AlertGroup, truncated: number): boolean {
  if (known.status !== "firing" || incoming.status !== "firing") return false;
  const starts = startsOf(known);
  const isNew = ({ fingerprint, startsAt }: AlertFact): boolean => {
    // Two Alertmanagers that disagree on the start time send alternately, which must not create a card each time.
    if (startsAt <= (known.incidentAt ?? 0)) return false;
    const start = starts.get(fingerprint);
    if (start === undefined) return startsAt > known.receivedAt;
    return startsAt > start && (startsAt > known.receivedAt || startsAt - start > STARTS_APART_MS);
  };
  // In a truncated payload, new alerts may simply have pushed the known ones out.
  const mayHideKnown = truncated > 0 && !incoming.alerts.some(({ fingerprint }) => starts.has(fingerprint));
  return incoming.alerts.every(isNew) && !mayHideKnown;
}

/**
 * Fills up a truncated payload with alerts that were firing before, newest first, and counts the rest as not shown.
 * Alertmanager derives the status from the listed alerts only, so a truncated group is never treated as resolved.
 */
function withTruncated(incoming: AlertGroup, before: readonly AlertFact[], truncated: number): AlertGroup {
  if (truncated === 0) return incoming;
  // The others probably resolved with the listed ones, so they are not shown as firing.
  if (incoming.status === "resolved") return { ...incoming, status: "firing", notShown: truncated };
  const listed = startsOf(incoming);
  const stillFiring = firingOf(before)
    .filter(({ fingerprint }) => !listed.has(fingerprint))
    .toSorted((left, right) => right.startsAt - left.startsAt)
    .slice(0, Math.min(truncated, MAX_ALERTS - incoming.alerts.length));
  const alerts = [...incoming.alerts, ...stillFiring];
  const startsAt = Math.min(...alerts.map((alert) => alert.startsAt));
  return { ...incoming, alerts, startsAt, notShown: truncated - stillFiring.length };
}

function startsOf({ alerts }: AlertGroup): ReadonlyMap<string, number> {
  return new Map(alerts.map(({ fingerprint, startsAt }) => [fingerprint, startsAt]));
}

function firingOf(alerts: readonly AlertFact[]): readonly AlertFact[] {
  return alerts.filter(({ status }) => status === "firing");
}
