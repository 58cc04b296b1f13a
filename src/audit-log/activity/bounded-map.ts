/** A map that drops its least valuable third when it is full, so that a flood of new keys leaves the others alone. */
export class BoundedMap<K, V> extends Map<K, V> {
  readonly #limit: number;
  readonly #worth: (value: V) => number;

  constructor(limit: number, worth: (value: V) => number) {
    super();
    this.#limit = limit;
    this.#worth = worth;
  }

  override set(key: K, value: V): this {
    if (this.size >= this.#limit && !this.has(key)) this.#evict();
    return super.set(key, value);
  }

  mostValuable(count: number): readonly (readonly [K, V])[] {
    return [...this].toSorted(([, left], [, right]) => this.#worth(right) - this.#worth(left)).slice(0, count);
  }

  #evict(): void {
    const count = Math.ceil(this.size / 3);
    const worths = [...this.values()].map(this.#worth);
    const sorted = new Float64Array(worths).sort();
    const threshold = sorted[count - 1] ?? 0;
    let ties = count - sorted.indexOf(threshold);
    let index = 0;
    for (const key of this.keys()) {
      const worth = worths[index++] ?? 0;
      if (worth < threshold || (worth === threshold && ties-- > 0)) this.delete(key);
    }
  }
}

/** The time of the last use, plus up to an hour for what has been in use that long. */
export function worthOfUse(firstAt: number, lastAt: number): number {
  return lastAt + Math.min(3_600_000, 10 * (lastAt - firstAt));
}
