/*
 * Alertmanager owns the silences. What messages say about them is copied into records, as JSON, so that Slack stays a
 * view of the store.
 */
import type { Timestamp } from "../../lib/clock.ts";
import type { AlertFact, AlertOccurrence } from "../../runs/runner/ports.ts";
import type { AlertmanagerClient } from "../alertmanager.ts";
import type { Silence } from "../silence.ts";

/** The role that may make and remove silences, in Slack and in a terminal. */
export const SILENCING_ROLE = "responder";

/** Alertmanager's API, with the limits of `alertmanager.api`. */
export type Silencer = Omit<AlertmanagerClient, "status" | "post"> & {
  /** The names of the alert rules, whether they fire or not. */
  readonly alertNames: () => Promise<readonly string[]>;
  readonly maxMs: number;
  readonly refreshMs: number;
};

/**
 * `hides` has the fingerprints of the silenced alerts. An alert stays in `hides` when notifications stop listing it,
 * because Alertmanager leaves silenced alerts out.
 */
export type MatchedSilence = Silence & { readonly hides: readonly string[] };

/** The silences of one alert group. */
export type GroupSilences = {
  readonly active: readonly MatchedSilence[];
  /** When an alert's last silence expired, by its fingerprint. */
  readonly ended?: Readonly<Record<string, Timestamp>> | undefined;
  /** True while Alertmanager does not respond. */
  readonly isUnconfirmed?: boolean | undefined;
};

/** A notice for the channel: a silence was made in Slack, or this person removed one. */
export type SilenceNotice = { readonly silence: Silence; readonly removedBy?: string | undefined };

/** The key of an alert group's silences in the store. NEVER change it: stored records have it. */
export function silencesKey(alertId: string): string {
  return `silenced:${alertId}`;
}

export function readGroupSilences(record: string | undefined): GroupSilences {
  return record === undefined ? { active: [] } : (JSON.parse(record) as GroupSilences);
}

export function readNotice(record: string): SilenceNotice {
  return JSON.parse(record) as SilenceNotice;
}

/** `createdBy` of a silence. The member id distinguishes people with the same name. */
export function writeAuthor(name: string, slackId: string): string {
  return `${name} (Slack ${slackId}, via sealwatch)`;
}

export function writeTerminalAuthor(name: string): string {
  return `${name} (terminal, via sealwatch)`;
}

/** `isOurs` means that a person made the silence through sealwatch, so the channel is notified. */
export function readAuthor({ createdBy }: Silence): { readonly name: string; readonly isOurs: boolean } {
  const name = createdBy.replace(/ \((?:Slack \w+|terminal), via sealwatch\)$/u, "");
  return { name, isOurs: name !== createdBy };
}

/** The silence state shown on a card, derived from the group's last notification and its silences. */
export type SilenceStatus = {
  readonly silences: readonly Silence[];
  /** Fingerprints of the alerts under a silence. */
  readonly silenced: ReadonlySet<string>;
  /** Fingerprints of the alerts that are or were under a silence, and may have resolved without a notification. */
  readonly unknown: ReadonlySet<string>;
  /** Set if a silence has expired and no notification came since. */
  readonly endedAt: Timestamp | undefined;
  readonly isUnconfirmed: boolean;
};

/** A notification that was in flight when a silence began arrives within this time. */
const IN_FLIGHT_MS = 60_000;

/**
 * A notification overrides our stored copy of a silence: an alert that Alertmanager has just reported is not silenced.
 */
export function silenceStatusOf(
  group: AlertOccurrence,
  { active, ended, isUnconfirmed }: GroupSilences = { active: [] },
): SilenceStatus {
  const listed = new Map(group.alerts.map((alert) => [alert.fingerprint, alert]));
  const isReported = (alert: AlertFact | undefined, { startsAt }: Silence): boolean =>
    alert !== undefined &&
    (alert.status === "resolved" ||
      (alert.own === undefined && (alert.startsAt > startsAt || group.receivedAt > startsAt + IN_FLIGHT_MS)));
  const silences = active
    .filter(({ endsAt }) => endsAt > group.receivedAt)
    .map((silence) => ({ ...silence, hides: silence.hides.filter((each) => !isReported(listed.get(each), silence)) }))
    .filter(({ hides }) => hides.length > 0);
  const silenced = new Set(silences.flatMap(({ hides }) => hides));
  // sealwatch sees its own alerts resolve even while they are silenced.
  const isOwn = group.alerts.some(({ own }) => own !== undefined);
  const unheard = Object.entries(isOwn ? {} : (ended ?? {})).filter(
    ([each, at]) => at >= group.receivedAt && !silenced.has(each) && listed.get(each)?.status !== "resolved",
  );
  return {
    silences,
    silenced,
    unknown: new Set([...silenced, ...unheard.map(([each]) => each)]),
    endedAt: unheard.length > 0 ? Math.max(...unheard.map(([, at]) => at)) : undefined,
    isUnconfirmed: isUnconfirmed === true && silences.length > 0,
  };
}
