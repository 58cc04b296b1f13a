import { z } from "zod";
import type { Timestamp } from "../../lib/clock.ts";
import { parseJson } from "../../lib/json.ts";
import { REDACTION } from "../../redaction/redaction-version.ts";
import { timeOf, type AuditEntry } from "../audit-entry.ts";
import { isUnanswered } from "../unanswered.ts";
import { UsageTracker, type Usage, type UsageOptions } from "../events/usage-tracker.ts";
import { ChangeLog, StoredChanges } from "./change-log.ts";
import type { Change } from "./change.ts";
import { Credentials, StoredCredentials } from "./credentials.ts";
import { Flow, Flows } from "./flows.ts";
import { ForwardFilter } from "./forward-filter.ts";
import { LoginNames } from "./login-names.ts";
import { OwnProbes } from "./own-probes.ts";
import { parseRequest, type ParsedRequest } from "./parse-request.ts";
import { PendingRefusals } from "./pending-refusals.ts";
import { PolicyHolder, PolicyHolders } from "./policy-holders.ts";
import { lastOf } from "./series.ts";

/** The summaries of a cluster's audit logs. */
export type Activity = {
  readonly flows: readonly Flow[];
  readonly holders: readonly PolicyHolder[];
  readonly usage: Usage;
  /** The newest first. */
  readonly changes: readonly Change[];
  /** The oldest record that counts; undefined if there was none. */
  readonly since: Timestamp | undefined;
};

/** `put` is absent in a terminal, which only reads. */
export type ActivityRecords = {
  readonly get: (key: string) => Promise<string | undefined>;
  readonly put?: (key: string, text: string) => Promise<unknown>;
};

export type ActivityOptions = UsageOptions;

const Stored = StoredChanges.extend({
  since: z.number(),
  flows: z.array(Flow),
  credentials: StoredCredentials,
  holders: z.array(PolicyHolder).default([]),
  forwarded: z.array(z.string()),
});
type Stored = z.infer<typeof Stored>;

const NOTHING: Stored = {
  since: Infinity,
  flows: [],
  credentials: [],
  holders: [],
  forwarded: [],
  changes: [],
  writes: [],
};

const KEEP_MS = 7 * 86_400_000;
const SYNC_EVERY_MS = 14_000;

/** Records further in the future are ignored, because they would stay the newest for ever. */
const MAX_AHEAD_MS = 600_000;

/** Summarises the records of all nodes in bounded memory. Records of different nodes may arrive in any order. */
export class ClusterActivity {
  readonly #options: ActivityOptions;
  readonly #credentials = new Credentials();
  readonly #users = new LoginNames();
  readonly #probes = new OwnProbes();
  readonly #flows = new Flows();
  readonly #holders = new PolicyHolders();
  readonly #changes = new ChangeLog();
  readonly #forwards = new ForwardFilter((request) => this.#count(request));
  readonly #refusals = new PendingRefusals((request) => this.#count(request));
  readonly #usage: UsageTracker;
  #since = Infinity;
  #syncedAt = -Infinity;

  constructor(options: ActivityOptions) {
    this.#options = options;
    this.#usage = new UsageTracker(options);
  }

  /** Takes a response, or a request that has an error or gets no response. */
  add(entry: AuditEntry, node: string, at = timeOf(entry)): void {
    const request = parseRequest(entry, node, at, { credentials: this.#credentials, users: this.#users });
    if (request === undefined || request.at > this.#options.clock.now() + MAX_AHEAD_MS) return;
    this.#since = Math.min(this.#since, request.at);
    if (this.#probes.isProbe(request)) return;
    this.#holders.add(entry, request);
    if (entry.type === "request" && !isUnanswered(entry)) return this.#refusals.hold(entry, request);
    this.#refusals.drop(entry);
    this.#forwards.add(request);
  }

  /**
   * Exchanges summaries with other processes. No lock is needed, because each process writes again whatever another's
   * write has overwritten.
   */
  async sync(records: ActivityRecords): Promise<void> {
    const { cluster, clock } = this.#options;
    await this.#usage.sync(records);
    if (Math.abs(clock.now() - this.#syncedAt) < SYNC_EVERY_MS) return;
    const key = `audit-log:${cluster}`;
    const text = await records.get(key);
    this.#release(clock.now());
    const merged = this.#merge(Stored.safeParse(parseJson(text ?? "")).data ?? NOTHING);
    if (merged.since === Infinity) return;
    const next = JSON.stringify({ ...merged, ...REDACTION });
    if (next !== text) await records.put?.(key, next);
    this.#syncedAt = clock.now();
  }

  current(): Activity {
    const now = this.#options.clock.now();
    this.#release(now);
    return {
      flows: this.#flows.all(),
      holders: this.#holders.all(),
      usage: this.#usage.current(),
      changes: this.#changes.since(now - KEEP_MS),
      since: this.#since === Infinity ? undefined : Math.max(this.#since, now - KEEP_MS),
    };
  }

  #release(now: Timestamp): void {
    this.#forwards.release(now);
    this.#refusals.release(now);
  }

  #count(request: ParsedRequest): void {
    this.#flows.add(request);
    this.#changes.add(request);
    this.#usage.add(request);
  }

  #merge(stored: Stored): Stored {
    const keptFrom = this.#options.clock.now() - KEEP_MS;
    this.#since = Math.min(this.#since, stored.since);
    for (const { operation, caller, series } of stored.flows)
      if (operation === "login" && lastOf(series, "ok") > 0) this.#users.add(caller, lastOf(series, "ok"));
    return {
      since: this.#since,
      flows: this.#flows.merge(stored.flows, keptFrom),
      credentials: this.#credentials.merge(stored.credentials).filter(([, { usedAt }]) => usedAt >= keptFrom),
      holders: this.#holders.merge(stored.holders, keptFrom),
      forwarded: this.#forwards.merge(stored.forwarded),
      ...this.#changes.merge(stored, keptFrom),
    };
  }
}
