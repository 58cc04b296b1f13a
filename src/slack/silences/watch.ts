import { alertId } from "../../alerting/records/read-alerts.ts";
import {
  readAuthor,
  readGroupSilences,
  silencesKey,
  type GroupSilences,
  type SilenceNotice,
  type Silencer,
} from "../../alerting/records/silences.ts";
import { fitsLabels } from "../../alerting/records/silence-scope.ts";
import type { MatcherPredicate, Silence } from "../../alerting/silence.ts";
import type { Timestamp } from "../../lib/clock.ts";
import { toFailure } from "../../lib/failure.ts";
import type { AlertFact, AlertGroup } from "../../runs/runner/ports.ts";
import type { Bot } from "../bot.ts";
import { KEYS } from "../ids.ts";
import type { Delay } from "../timing.ts";

export type SilencingBot = Pick<
  Bot,
  "alerts" | "messages" | "records" | "outbox" | "clusters" | "clock" | "logger" | "serialize"
> & {
  readonly silencer: Silencer;
};

/** Runs work on silences one at a time, so that an older list is not stored over a newer one. */
export async function withSilenceLock<T>({ serialize }: SilencingBot, work: () => Promise<T>): Promise<T> {
  return await serialize("silences", work);
}

type WatchOptions = { readonly isSender: () => Promise<boolean>; readonly delay: Delay; readonly signal: AbortSignal };

/** Alertmanager announces neither a silence nor its expiry, so the sending replica polls, until the signal aborts. */
export async function watchSilences(bot: SilencingBot, { isSender, delay, signal }: WatchOptions): Promise<void> {
  const { silencer, logger } = bot;
  let lastError: string | undefined;
  let before: readonly AlertGroup[] = [];
  const refresh = async (): Promise<void> => {
    const listed = await silencer.list().catch(async (error: unknown) => {
      if (!signal.aborted) await storeSilences(bot, undefined);
      throw error;
    });
    before = await storeSilences(bot, listed, before);
  };
  while (!signal.aborted) {
    try {
      if ((await isSender()) && !signal.aborted) await withSilenceLock(bot, refresh);
      lastError = undefined;
    } catch (error) {
      const { message } = toFailure(error);
      if (message !== lastError && !signal.aborted) logger.warn("cannot follow the silences", { why: message });
      lastError = message;
    }
    await delay(silencer.refreshMs, signal);
  }
}

/**
 * Stores what cards and the channel must show, and returns the firing groups. `listed` is undefined if Alertmanager did
 * not respond. `before` is what the last call returned: a notification may have dropped a silenced alert since.
 */
export async function storeSilences(
  bot: SilencingBot,
  listed: readonly Silence[] | undefined,
  before: readonly AlertGroup[] = [],
): Promise<readonly AlertGroup[]> {
  const { alerts, records, outbox, clock, silencer } = bot;
  const now = clock.now();
  const stored = await records.list(silencesKey(""));
  const firing = await alerts.firing();
  const seen = Map.groupBy([...before, ...firing], ({ key }) => key);
  const keys = new Set(seen.keys());
  for (const [key, record] of stored) {
    if (readGroupSilences(record).active.length === 0) continue;
    const group = await alerts.find(key.slice(silencesKey("").length));
    if (group !== undefined) keys.add(group.key);
  }
  for (const groupKey of keys) {
    const key = silencesKey(await alertId(groupKey));
    const known = readGroupSilences(stored.get(key));
    const facts = (seen.get(groupKey) ?? []).flatMap((group) => group.alerts);
    const next = nextSilences(known, { listed, alerts: facts, now, accepts: silencer.accepts });
    if (JSON.stringify(next) === JSON.stringify(known)) continue;
    await records.put(key, JSON.stringify(next));
    await outbox.note(`alert:${groupKey}`, now);
  }
  // Taken from the list, so that a silence is announced even if the response to creating it was lost.
  const made = (listed ?? []).filter((silence) => silence.state === "active" && readAuthor(silence).isOurs);
  for (const silence of made) if (concernsOurClusters(bot, silence, firing)) await announce(bot, { silence });
  return firing;
}

type Reading = {
  readonly listed: readonly Silence[] | undefined;
  readonly alerts: readonly AlertFact[];
  readonly now: Timestamp;
  readonly accepts: MatcherPredicate;
};

function nextSilences(known: GroupSilences, { listed, alerts, now, accepts }: Reading): GroupSilences {
  const firing = alerts.filter(({ status }) => status === "firing");
  const active = (listed ?? known.active.filter(({ endsAt }) => endsAt > now))
    .filter(({ state }) => state === "active")
    .map((silence) => {
      const earlier = known.active.find(({ id }) => id === silence.id)?.hides ?? [];
      const fitting = firing
        .filter(({ labels }) => fitsLabels(accepts, silence.matchers, labels))
        .map((alert) => alert.fingerprint);
      return { ...silence, hides: [...new Set([...earlier, ...fitting])] };
    })
    .filter(({ hides }) => hides.length > 0)
    .toSorted((left, right) => right.endsAt - left.endsAt || left.id.localeCompare(right.id));
  const over = known.active.filter(({ id }) => !active.some((silence) => silence.id === id));
  const expiries = over.flatMap(({ id, endsAt, hides }) => {
    const at = Math.min(now, listed?.find((each) => each.id === id)?.endsAt ?? endsAt);
    return hides.map((fingerprint) => [fingerprint, at] as const);
  });
  const ended = expiries.length === 0 ? known.ended : { ...known.ended, ...Object.fromEntries(expiries) };
  return { active, ended, isUnconfirmed: listed === undefined && active.length > 0 ? true : undefined };
}

/** Queues the notice for the channel, once. */
export async function announce(
  { messages, records, outbox, clock }: SilencingBot,
  notice: SilenceNotice,
): Promise<void> {
  const key = KEYS.silenceNotice(notice.silence.id, notice.removedBy === undefined ? "made" : "removed");
  if ((await messages.get(KEYS.posted(key)))?.ts !== undefined) return;
  if ((await records.get(key)) === undefined) await records.put(key, JSON.stringify(notice));
  await outbox.note(key, clock.now());
}

/** True if it names one of our clusters, or fits an alert of these groups. */
function concernsOurClusters(
  { silencer, clusters }: SilencingBot,
  silence: Silence,
  groups: readonly AlertGroup[],
): boolean {
  const { accepts } = silencer;
  const onCluster = silence.matchers.filter(({ name }) => name === "vault_cluster");
  const allows = (cluster: string): boolean => onCluster.every((matcher) => accepts(matcher, cluster));
  if (!allows("") && clusters.some(({ name }) => allows(name))) return true;
  return groups.some(({ alerts }) => alerts.some(({ labels }) => fitsLabels(accepts, silence.matchers, labels)));
}

/** Leaves out the silences of other teams that share the Alertmanager, and those that have expired. */
export async function ourSilences(bot: SilencingBot, listed: readonly Silence[]): Promise<readonly Silence[]> {
  const groups = await bot.alerts.list();
  const namesOurRule = ({ matchers }: Silence): boolean =>
    matchers.every(({ name }) => name !== "vault_cluster") &&
    matchers.some(
      ({ name, operator, value }) =>
        operator.startsWith("=") && (name === "vault_node" || (name === "alertname" && OUR_RULES.test(value))),
    );
  return listed.filter(
    (each) => each.state !== "expired" && (concernsOurClusters(bot, each, groups) || namesOurRule(each)),
  );
}

const OUR_RULES = /\b(?:Vault|Sealwatch)/u;
