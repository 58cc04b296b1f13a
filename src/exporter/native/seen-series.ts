import { copyOf } from "../../vault/telemetry/text-format.ts";

/** Most families have at most this many series, and comparing so few is faster than hashing them. */
const FEW = 8;

/** Limits the series of one family that are kept to find duplicates. At the limit they are forgotten. */
const MAX_BYTES = 2 * 1024 * 1024;

/** The series that one node has shown of one family. */
export class SeenSeries {
  readonly #first: string[] = [];
  #others: Set<string> | undefined;
  #bytes = 0;

  /** False if the series was added before. */
  add(series: string): boolean {
    for (const seen of this.#first) if (seen === series) return false;
    if (this.#first.length < FEW) {
      this.#first.push(series);
      return true;
    }
    if (this.#others?.has(series) === true) return false;
    if (this.#others === undefined || this.#bytes > MAX_BYTES) {
      this.#others = new Set();
      this.#bytes = 0;
    }
    this.#others.add(copyOf(series));
    this.#bytes += series.length;
    return true;
  }
}
