import type { Timestamp } from "../../lib/clock.ts";
import { BoundedMap } from "./bounded-map.ts";
import { differingFields, type Digest } from "./digest.ts";
import type { ParsedRequest } from "./parse-request.ts";

/** The leader's record may arrive this much later than the standby's. */
const HOLD_MS = 7000;
const MAX_HELD = 2000;
const MAX_CONNECTIONS = 1000;

/** The leader answers this much later at most, or seems to answer this much earlier by its clock. */
const MAX_DELAY_MS = 2000;
const MAX_SKEW_MS = 500;

/**
 * SAFETY: at the start or end of an outage, a real error can lie beside a success. So a match counts only this long,
 * until the hash has matched at so many separate times.
 */
const MATCH_MS = 5000;
const CERTAIN_MATCHES = 8;

type Matches = { readonly count: number; readonly at: Timestamp };

/**
 * An OpenBao standby tries a request, logs an error and forwards it. Sometimes only the hashed error says so. Such a
 * hash is learnt when the same request, from the same connection, succeeds on another node.
 */
export class ForwardFilter {
  readonly #emit: (request: ParsedRequest) => void;
  readonly #hashes = new BoundedMap<Digest, Matches>(100, ({ count }) => count);
  /** The last of each client port. */
  readonly #successes = new BoundedMap<number, ParsedRequest>(MAX_CONNECTIONS, ({ at }) => at);
  readonly #errors = new BoundedMap<number, ParsedRequest>(MAX_CONNECTIONS, ({ at }) => at);
  #held: ParsedRequest[] = [];

  constructor(emit: (request: ParsedRequest) => void) {
    this.#emit = emit;
  }

  add(request: ParsedRequest): void {
    const { outcome, port, operation, isLeased, failure } = request;
    if (outcome === "success" && (operation !== "read" || isLeased)) {
      this.#successes.set(port, request);
      this.#learn(this.#errors.get(port), request);
    }
    if (outcome !== "error" || !failure?.hashedError) return this.#emit(request);
    this.#errors.set(port, request);
    this.#learn(request, this.#successes.get(port));
    if (this.#isForwarded(request)) this.#pass(request);
    else if (this.#held.push(request) > MAX_HELD) this.release(Infinity);
  }

  /** Passes on the errors that have waited long enough. */
  release(now: Timestamp): void {
    const { due = [], held = [] } = Object.groupBy(this.#held, ({ at }) => (now - at < HOLD_MS ? "held" : "due"));
    this.#held = held;
    for (const request of due) this.#pass(request);
  }

  /** Takes in what another process has stored, and returns what to store. */
  merge(stored: readonly Digest[]): Digest[] {
    for (const digest of stored) this.#hashes.set(digest, { count: CERTAIN_MATCHES, at: 0 });
    return [...this.#hashes].filter(([, { count }]) => count >= CERTAIN_MATCHES).map(([digest]) => digest);
  }

  #isForwarded({ failure, at }: ParsedRequest): boolean {
    const matches = this.#hashes.get(failure?.hashedError ?? "");
    return matches !== undefined && (matches.count >= CERTAIN_MATCHES || at <= matches.at + MATCH_MS);
  }

  #pass(request: ParsedRequest): void {
    this.#emit(this.#isForwarded(request) ? { ...request, outcome: "forwarded", failure: undefined } : request);
  }

  #learn(error: ParsedRequest | undefined, success: ParsedRequest | undefined): void {
    if (error?.failure === undefined || success === undefined || error.node === success.node) return;
    const isSame =
      success.at > error.at - MAX_SKEW_MS &&
      success.at < error.at + MAX_DELAY_MS &&
      error.address === success.address &&
      error.path === success.path &&
      differingFields(error.fields, success.fields).length === 0;
    const { count, at } = this.#hashes.get(error.failure.hashedError) ?? { count: 0, at: 0 };
    if (isSame && error.at > at + MATCH_MS)
      this.#hashes.set(error.failure.hashedError, { count: count + 1, at: error.at });
  }
}
