import type { Timestamp } from "../../lib/clock.ts";
import type { AuditEntry } from "../audit-entry.ts";
import type { ParsedRequest } from "./parse-request.ts";

/** A shipper may send a response this much later than its request. */
const HOLD_MS = 7000;
const MAX_HELD = 2000;

/**
 * Holds requests whose own record has an error. Most of them get a response, which says more and is counted instead.
 * Some get no response, such as a request with an invalid wrapping token.
 */
export class PendingRefusals {
  readonly #emit: (request: ParsedRequest) => void;
  readonly #held = new Map<string, ParsedRequest>();

  constructor(emit: (request: ParsedRequest) => void) {
    this.#emit = emit;
  }

  hold(entry: AuditEntry, request: ParsedRequest): void {
    const id = idOf(entry);
    if (id === undefined || request.failure === undefined) return;
    if (this.#held.size >= MAX_HELD) this.release(Infinity);
    this.#held.set(id, request);
  }

  /** Drops the held request that this response belongs to. */
  drop(entry: AuditEntry): void {
    if (this.#held.size > 0) this.#held.delete(idOf(entry) ?? "");
  }

  /** Passes on the requests that have waited long enough. */
  release(now: Timestamp): void {
    for (const [id, request] of this.#held) {
      if (now - request.at < HOLD_MS) continue;
      this.#held.delete(id);
      this.#emit(request);
    }
  }
}

function idOf({ request }: AuditEntry): string | undefined {
  return typeof request?.id === "string" && request.id.length <= 64 ? request.id : undefined;
}
