export const BUCKETS = 64;

/** Counts for the newest `BUCKETS` numbered intervals, added in any order. */
export class BucketCounts {
  readonly #counts = new Uint32Array(BUCKETS);
  #newest = 0;

  get newest(): number {
    return this.#newest;
  }

  add(bucket: number): void {
    if (bucket <= this.#newest - BUCKETS) return;
    for (let stale = Math.max(this.#newest, bucket - BUCKETS) + 1; stale <= bucket; stale++)
      this.#counts[stale % BUCKETS] = 0;
    this.#newest = Math.max(this.#newest, bucket);
    this.#counts[bucket % BUCKETS] = (this.#counts[bucket % BUCKETS] ?? 0) + 1;
  }

  /** The sum of `length` buckets that end with `last`. */
  sum(last: number, length: number): number {
    let sum = 0;
    const end = Math.min(last, this.#newest);
    for (let bucket = Math.max(last - length, this.#newest - BUCKETS) + 1; bucket <= end; bucket++)
      sum += this.#counts[bucket % BUCKETS] ?? 0;
    return sum;
  }
}
