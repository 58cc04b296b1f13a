import type { AuditedRequest } from "../activity/audited-request.ts";
import { BucketCounts } from "./bucket-counts.ts";

export const MINUTE_MS = 60_000;

/** A lead is capped, so that a new majority soon takes over. */
const MAX_LEAD = 100;
const CLEAR_LEAD = 10;

/** Boyer and Moore's majority vote. */
class Majority {
  #value = "";
  #lead = 0;
  #votes = 0;

  add(value: string): void {
    if (this.#lead === 0) this.#value = value;
    this.#lead = value === this.#value ? Math.min(MAX_LEAD, this.#lead + 1) : this.#lead - 1;
    this.#votes++;
  }

  winner(): string | undefined {
    return this.#lead >= Math.min(CLEAR_LEAD, this.#votes / 2) ? this.#value : undefined;
  }
}

/** One caller's requests of one kind, by minute. */
export class RequestTally {
  readonly minutes = new BucketCounts();
  readonly #path = new Majority();
  readonly #mount = new Majority();
  latest: AuditedRequest;

  constructor(first: AuditedRequest) {
    this.latest = first;
  }

  add(request: AuditedRequest): void {
    this.minutes.add(minuteOf(request.at));
    this.#path.add(request.namespace + request.path);
    this.#mount.add(request.mount);
    if (request.at >= this.latest.at) this.latest = request;
  }

  /** The path of most recent requests; otherwise `MOUNT/*`, or `*`. */
  mainPath(): string {
    return this.#path.winner() ?? `${this.#mount.winner() ?? ""}*`;
  }
}

export function minuteOf(at: number): number {
  return Math.floor(at / MINUTE_MS);
}
