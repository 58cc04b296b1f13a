import { z } from "zod";
import { UNUSUAL_READS, type AuditEventKind } from "../../vocabulary/audit-events.ts";
import { cacheAge, type Clock, type Timestamp } from "../../lib/clock.ts";
import { parseJson } from "../../lib/json.ts";
import { REDACTION } from "../../redaction/redaction-version.ts";
import type { AuditedRequest, Outcome } from "../activity/audited-request.ts";
import { BucketCounts } from "./bucket-counts.ts";
import { Load, measureLoad } from "./caller-load.ts";
import { CallerTable, StoredBaselines, type Caller, type Measure, type RankedCaller } from "./caller-table.ts";
import { administrativeEvent, compilePaths, isCountedDenial, isSecretRead } from "./classify-request.ts";
import { ReadBaseline, WINDOW_MINUTES } from "./read-baseline.ts";
import { AuditEvent, RecentEvents } from "./recent-events.ts";
import { MINUTE_MS, minuteOf, RequestTally } from "./request-tally.ts";
import { LONG_AGO, SetupPeriod, StoredSetup, type LoginCounts } from "./setup-period.ts";

type OutcomeCounts = Record<Exclude<Outcome, "forwarded" | "unanswered">, number>;

/** How a cluster is used, and by whom. */
export type Usage = {
  /** The events of the last day, the newest first. */
  readonly events: readonly AuditEvent[];
  /** Earlier events belong to the setup of sealwatch, and raise no alert. */
  readonly alertsFrom: Timestamp;
  readonly load: Load;
  /** Requests since this process started, by mount. */
  readonly requests: ReadonlyMap<string, Readonly<OutcomeCounts>>;
  /** In the last five minutes. */
  readonly denials: number;
  /** Failures in the last five minutes, by caller. Empty without `callerLabels`. */
  readonly failures: ReadonlyMap<string, number>;
};

export type UsageSettings = {
  readonly sensitivePaths?: readonly string[];
  readonly callerLabels?: boolean;
  readonly unusualReads?: typeof UNUSUAL_READS;
};

export type UsageOptions = {
  readonly cluster: string;
  readonly clock: Clock;
  /** Called for every request, because a reload may change the settings. */
  readonly settings?: (() => UsageSettings | undefined) | undefined;
  readonly loginCounts?: (() => LoginCounts | undefined) | undefined;
};

type Records = {
  readonly get: (key: string) => Promise<string | undefined>;
  readonly put?: (key: string, text: string) => Promise<unknown>;
};

const Shared = z.object({
  events: z.array(AuditEvent),
  load: Load,
  at: z.number(),
  setup: StoredSetup.default(LONG_AGO),
});
type Shared = z.infer<typeof Shared>;

const MAX_MOUNTS = 300;
const EVENTS_KEPT_MS = 86_400_000;
const TICK_MS = 10_000;
const WINDOW_MS = WINDOW_MINUTES * MINUTE_MS;

/** Well below the alert's threshold, which a team may lower. */
const LISTED_DENIALS = 20;

/** Bounded summaries of one cluster's requests. It uses the records' own times, and accepts them in any order. */
export class UsageTracker {
  readonly #options: UsageOptions;
  readonly #startedAt: Timestamp;
  readonly #setup: SetupPeriod;
  readonly #events = new RecentEvents();
  readonly #callers = new CallerTable();
  readonly #mounts = new Map<string, OutcomeCounts>();
  readonly #totals = { requests: new BucketCounts(), leases: new BucketCounts() };
  readonly #denialsByTick = new BucketCounts();
  #settings: UsageSettings | undefined;
  #sensitive: RegExp | undefined;
  #since = Infinity;
  #tickedAt = 0;
  #baselinesSyncedAt = -Infinity;
  #serverLoad: Load | undefined;

  constructor(options: UsageOptions) {
    this.#options = options;
    this.#startedAt = options.clock.now();
    this.#setup = new SetupPeriod(options.clock);
  }

  add(logged: AuditedRequest): void {
    const { outcome } = logged;
    if (outcome === "forwarded") return;
    // A time in the future would keep an alert firing, and push the present out of every window.
    const now = this.#options.clock.now();
    const request = logged.at > now ? { ...logged, at: now } : logged;
    this.#setup.addRecord(request.at);
    if (request.isAnonymous !== true) this.#addEvents(request);
    if (outcome === "unanswered") return;
    const { at } = request;
    if (at < this.#since) this.#since = at;
    if (at - this.#tickedAt >= TICK_MS || this.#tickedAt > now) this.#tick(at);
    // The previous process has already counted older requests.
    if (at >= this.#startedAt) this.#countsOf(request.mount || "none")[outcome]++;
    this.#totals.requests.add(minuteOf(at));
    if (request.isLeased) this.#totals.leases.add(minuteOf(at));
    if (isCountedDenial(request)) this.#denialsByTick.add(Math.floor(at / TICK_MS));
    const caller = this.#callers.admit(request.caller || request.address);
    if (caller !== undefined) this.#addToCaller(caller, request);
  }

  current(): Usage {
    const now = this.#options.clock.now();
    const denials = this.#denialsByTick.sum(Math.floor(now / TICK_MS), WINDOW_MS / TICK_MS);
    // A window of five minutes overlaps six calendar minutes.
    const top = (measure: Measure) => this.#callers.top(measure, minuteOf(now), WINDOW_MINUTES + 1);
    if (denials >= LISTED_DENIALS)
      for (const ranked of top("denials").slice(0, 3)) this.#events.add(toCountedEvent("denials", ranked));
    const failing = this.#options.settings?.()?.callerLabels === true ? top("failures") : [];
    return {
      events: this.#events.since(now - EVENTS_KEPT_MS),
      alertsFrom: this.#setup.update(this.#options.loginCounts?.()),
      load: this.#serverLoad ?? measureLoad(this.#callers, this.#totals, { since: this.#since, now }),
      requests: new Map([...this.#mounts].map(([mount, counts]) => [mount, { ...counts }])),
      denials,
      failures: new Map(failing.map(({ tally: { latest }, count }) => [latest.caller || latest.address, count])),
    };
  }

  /**
   * Exchanges events and baselines with other processes. Without `put` it only reads, and uses the load that the server
   * has measured.
   */
  async sync(records: Records): Promise<void> {
    const { cluster, clock } = this.#options;
    const key = `audit-events:${cluster}`;
    const stored = parseShared(await records.get(key));
    this.#setup.merge(stored.setup);
    for (const event of stored.events) this.#events.add(event);
    const now = clock.now();
    const age = cacheAge(stored.at, now);
    if (records.put === undefined) {
      this.#serverLoad = age < 3 * TICK_MS ? stored.load : undefined;
      return;
    }
    const { events, load } = this.current();
    const setup = this.#setup.merge();
    const hasChanged = JSON.stringify([events, setup]) !== JSON.stringify([stored.events, stored.setup]);
    if (hasChanged || (age >= TICK_MS && load.requests.length > 0))
      await records.put(key, JSON.stringify({ events, load, at: now, setup, ...REDACTION }));
    if (cacheAge(this.#baselinesSyncedAt, now) >= WINDOW_MS) await this.#syncBaselines(records, now);
  }

  async #syncBaselines(records: Records, now: Timestamp): Promise<void> {
    const key = `audit-reads:${this.#options.cluster}`;
    const known = parseRecord(StoredBaselines, await records.get(key)) ?? [];
    const merged = this.#callers.mergeBaselines(known, minuteOf(now));
    if (merged.length + known.length > 0) await records.put?.(key, JSON.stringify(merged));
    this.#baselinesSyncedAt = now;
  }

  #addEvents(request: AuditedRequest): void {
    const settings = this.#options.settings?.();
    if (settings !== this.#settings) this.#sensitive = compilePaths(settings?.sensitivePaths ?? []);
    this.#settings = settings;
    const kind = administrativeEvent(request);
    if (kind !== undefined) this.#events.add(toEvent(kind, request));
    if (kind === "audit-device" && request.operation !== "delete") this.#setup.addNewDevice(request.at);
    if (request.isRoot) this.#events.add(toEvent("root-token", request));
    if (this.#sensitive?.test(request.namespace + (request.rawPath ?? request.path)) === true)
      this.#events.add(toEvent("sensitive-path", request));
  }

  #addToCaller(caller: Caller, request: AuditedRequest): void {
    (caller.requests ??= new RequestTally(request)).add(request);
    if (request.isLeased) (caller.leases ??= new RequestTally(request)).add(request);
    if (request.outcome !== "success") (caller.failures ??= new RequestTally(request)).add(request);
    if (isCountedDenial(request)) (caller.denials ??= new RequestTally(request)).add(request);
    if (request.caller !== "" && isSecretRead(request)) this.#addRead(caller, request);
  }

  #addRead(caller: Caller, request: AuditedRequest): void {
    const minute = minuteOf(request.at);
    const baseline = (caller.baseline ??= new ReadBaseline());
    baseline.learn(caller.reads?.minutes, minute);
    const tally = (caller.reads ??= new RequestTally(request));
    tally.add(request);
    if (baseline.isSurge(request, tally.minutes, this.#settings?.unusualReads ?? UNUSUAL_READS))
      this.#events.add(toCountedEvent("unusual-reads", { tally, count: tally.minutes.sum(minute, WINDOW_MINUTES) }));
  }

  #tick(at: Timestamp): void {
    const elapsed = at - Math.max(this.#tickedAt, this.#startedAt);
    this.#callers.advance(minuteOf(at), elapsed > 0 && elapsed <= WINDOW_MS ? elapsed : 0);
    this.#tickedAt = at;
  }

  #countsOf(mount: string): OutcomeCounts {
    const name = this.#mounts.size < MAX_MOUNTS || this.#mounts.has(mount) ? mount : "other";
    return this.#mounts.getOrInsert(name, { success: 0, denied: 0, "not-found": 0, error: 0 });
  }
}

function toEvent(kind: AuditEventKind, request: AuditedRequest): AuditEvent {
  const { at, caller, address, operation, namespace, path, outcome } = request;
  return { kind, at, caller, address, operation, path: namespace + path, isDenied: outcome === "denied" };
}

function toCountedEvent(kind: AuditEventKind, { tally, count }: RankedCaller): AuditEvent {
  return { ...toEvent(kind, tally.latest), path: tally.mainPath(), count };
}

/** Only a store without the record is new. A record that cannot be read must not open the setup again. */
function parseShared(text: string | undefined): Partial<Shared> & Pick<Shared, "events" | "at"> {
  return parseRecord(Shared, text) ?? { events: [], at: -Infinity, ...(text !== undefined && { setup: LONG_AGO }) };
}

/** A record that cannot be read is replaced. */
function parseRecord<T>(schema: z.ZodType<T>, text = ""): T | undefined {
  return schema.safeParse(parseJson(text)).data;
}
