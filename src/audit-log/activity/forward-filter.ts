import type { Timestamp } from "../../lib/clock.ts";
import { BoundedMap } from "./bounded-map.ts";
import { differingFields, type Digest } from "./digest.ts";
import type { ParsedRequest } from "./parse-request.ts";

/** The leader's record may arrive this much later than the standby's. */
const HOLD_MS = 7000;
const MAX_HELD = 2000;
const MAX_CONNECTIONS = 1000;

/** The nodes' clocks differ, and the leader takes its time. */
const SAME_REQUEST_MS = 2000;

/**
 * An OpenBao standby tries a request, logs an error and forwards it. Sometimes only the hashed error says so. Such a
 * hash is learnt when the same request, from the same connection, succeeds on another node.
 */
export class ForwardFilter {
  readonly #emit: (request: ParsedRequest) => void;
  readonly #hashes = new BoundedMap<Digest, Timestamp>(100, (at) => at);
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
    if (this.#hashes.has(failure.hashedError)) this.#pass(request);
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
    for (const digest of stored) this.#hashes.set(digest, this.#hashes.get(digest) ?? 0);
    return [...this.#hashes.keys()];
  }

  #pass(request: ParsedRequest): void {
    const isForwarded = this.#hashes.has(request.failure?.hashedError ?? "");
    this.#emit(isForwarded ? { ...request, outcome: "forwarded", failure: undefined } : request);
  }

  #learn(error: ParsedRequest | undefined, success: ParsedRequest | undefined): void {
    if (error?.failure === undefined || success === undefined || error.node === success.node) return;
    const isSame =
      Math.abs(success.at - error.at) < SAME_REQUEST_MS &&
      error.address === success.address &&
      error.path === success.path &&
      differingFields(error.fields, success.fields).length === 0;
    if (isSame) this.#hashes.set(error.failure.hashedError, error.at);
  }
}
