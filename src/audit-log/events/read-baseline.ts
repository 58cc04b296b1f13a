import { z } from "zod";
import type { UNUSUAL_READS } from "../../vocabulary/audit-events.ts";
import type { AuditedRequest } from "../activity/audited-request.ts";
import { BUCKETS, type BucketCounts } from "./bucket-counts.ts";
import { minuteOf } from "./request-tally.ts";

export const WINDOW_MINUTES = 5;

/** Reads become usual only after this time, or a surge would raise its own limit. */
const SETTLE_MINUTES = 10;
const WEEK_MINUTES = 7 * 24 * 60;

/** Besides the current one; enough for a monthly job. */
const KEPT_WEEKS = 5;

/** A rollout reads the same few secrets for a moment. A surge lasts, or reads many. */
const SURGE_MINUTES = 4;
const SURGE_PATHS = 50;

export const StoredBaseline = z.object({ watchedMs: z.number(), peaks: z.array(z.tuple([z.number(), z.number()])) });
export type StoredBaseline = z.infer<typeof StoredBaseline>;

/** The most secrets that one caller has read in five minutes, for each of the last weeks. */
export class ReadBaseline {
  /** How long the log has been followed since the caller's first read. Gaps do not count. */
  watchedMs = 0;
  peak = 0;
  readonly #peaks = new Map<number, number>();
  #learnedAt = 0;
  #surgePaths: Set<string> | undefined;

  /** Call it before `reads` moves on to this minute, which forgets older ones. */
  learn(reads: BucketCounts | undefined, minute: number): void {
    if (minute === this.#learnedAt || minute === this.#learnedAt - 1) return;
    this.#learnedAt = minute;
    if (reads !== undefined) {
      let peak = 0;
      const last = Math.min(reads.newest, minute - SETTLE_MINUTES);
      for (let end = last; end > reads.newest - BUCKETS; end--) peak = Math.max(peak, reads.sum(end, WINDOW_MINUTES));
      this.#raise(Math.floor(reads.newest / WEEK_MINUTES), peak);
    }
    for (const week of this.#peaks.keys())
      if (week < Math.floor(minute / WEEK_MINUTES) - KEPT_WEEKS) this.#peaks.delete(week);
    this.peak = Math.max(0, ...this.#peaks.values());
  }

  /** Whether the caller has read nothing in any week that is kept. */
  isExpired(reads: BucketCounts | undefined, minute: number): boolean {
    return this.#peaks.size === 0 && (reads?.sum(minute, BUCKETS) ?? 0) === 0;
  }

  /** Takes each read, after `reads` has counted it. */
  isSurge({ at, path }: AuditedRequest, reads: BucketCounts, settings: typeof UNUSUAL_READS): boolean {
    if (this.watchedMs < settings.learnFor) return false;
    const minute = minuteOf(at);
    const limit = Math.max(settings.minimum, settings.factor * this.peak);
    if (reads.sum(minute, WINDOW_MINUTES) <= limit) {
      if (minute === reads.newest) this.#surgePaths = undefined;
      return false;
    }
    this.#surgePaths ??= new Set();
    if (this.#surgePaths.size >= SURGE_PATHS) return true;
    this.#surgePaths.add(path);
    for (let back = 0; back < SURGE_MINUTES; back++)
      if (reads.sum(minute - back, 1) <= limit / WINDOW_MINUTES) return false;
    return true;
  }

  merge({ watchedMs, peaks }: StoredBaseline): void {
    this.watchedMs = Math.max(this.watchedMs, watchedMs);
    for (const [week, peak] of peaks) this.#raise(week, peak);
    this.#learnedAt = 0;
  }

  stored(): StoredBaseline {
    return { watchedMs: this.watchedMs, peaks: [...this.#peaks] };
  }

  #raise(week: number, peak: number): void {
    this.#peaks.set(week, Math.max(peak, this.#peaks.get(week) ?? 0));
  }
}
