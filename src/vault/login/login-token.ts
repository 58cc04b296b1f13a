import { backoffMs } from "../../lib/backoff.ts";
import type { Clock, Timers, Timestamp } from "../../lib/clock.ts";
import { FailureError, toFailure, type FailureReason } from "../../lib/failure.ts";
import type { Logger } from "../../lib/logger.ts";
import type { Secret } from "../../lib/secret.ts";
import { withinCall, type AuthStats, type CallOptions, type TokenSource } from "../call.ts";
import type { IssuedToken, TokenApi } from "./token-api.ts";

/** `random` returns 0 to 1. */
type LoginTokenOptions = {
  readonly cluster: string;
  readonly api: TokenApi;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: () => number;
  readonly logger: Logger;
};

/** Transient failures. Any other needs a person, and is reported as `denied` to callers that want a token. */
const TRANSIENT_FAILURES: ReadonlySet<FailureReason> = new Set([
  "sealed",
  "standby",
  "no-leader",
  "rate-limited",
  "unreachable",
  "timeout",
  "aborted",
  "server-error",
]);

/** A renewal that failed for a transient reason is retried after 50 to 100% of this. */
const RENEW_AGAIN_MS = 10_000;

/** A missing policy rule causes a 403 at every scrape, so the token is checked at most this often. */
const CHECK_AGAIN_MS = 30_000;

/** A replaced token is revoked only after this, because a running call may still use it. */
const RETIRE_AFTER_MS = 15_000;

/** The longest that a revocation may delay the end of the program. */
const REVOKE_MS = 2000;

/**
 * The token that sealwatch gets by logging in. The first `read` logs in. From then on a timer renews or replaces the
 * token, one task at a time, and the old token is used until the new one is there. A token is revoked when it has been
 * replaced, and at the end.
 */
export class LoginToken implements TokenSource {
  readonly #options: LoginTokenOptions;
  readonly #pace: LoginBackoff;
  readonly #ending = new AbortController();
  /** Replaced tokens that wait for their revocation, each with the function that cancels its timer. */
  readonly #retiring = new Map<Secret, () => void>();
  #stats: AuthStats = { logins: 0, loginFailures: 0, renewals: 0, renewalFailures: 0 };
  #held: HeldToken | undefined;
  #failure: FailureError;
  #busy: Promise<void> | undefined;
  #checkedAt: Timestamp = -Infinity;
  #cancelTimer = (): void => {};

  constructor(options: LoginTokenOptions) {
    this.#options = options;
    this.#pace = createLoginBackoff(options.random);
    this.#failure = noToken(options.cluster, "sealwatch has not logged in yet");
  }

  stats(): AuthStats {
    return this.#stats;
  }

  async read(options: CallOptions = {}): Promise<Secret> {
    const { cluster } = this.#options;
    if (this.#ending.signal.aborted) throw noToken(cluster, "sealwatch is shutting down");
    if (this.#alive() === undefined) {
      await withinCall(
        this.#begin(async () => await this.#renewOrLogIn()),
        options,
        `cannot log in to ${cluster}`,
      );
    }
    const held = this.#alive();
    if (held === undefined) throw this.#failure;
    return held.token;
  }

  denied(token: Secret): void {
    const held = this.#alive();
    // A 403 for a replaced token says nothing about the current one.
    if (held?.token !== token || this.#busy !== undefined) return;
    const sinceCheck = this.#now() - this.#checkedAt;
    // Negative if the clock was set back.
    if (sinceCheck >= 0 && sinceCheck < CHECK_AGAIN_MS) return;
    this.#checkedAt = this.#now();
    void this.#begin(async () => await this.#check(held));
  }

  async close(): Promise<void> {
    this.#cancelTimer();
    this.#ending.abort();
    await this.#busy;
    for (const cancel of this.#retiring.values()) cancel();
    const held = this.#alive();
    this.#held = undefined;
    const own = [...this.#retiring.keys(), ...(held === undefined ? [] : [held.token])];
    await Promise.all(own.map(async (token) => await this.#revoke(token)));
  }

  /** Starts the task unless another is running, and waits for whichever runs. */
  async #begin(task: () => Promise<void>): Promise<void> {
    this.#busy ??= task().finally(() => {
      this.#busy = undefined;
      this.#schedule();
    });
    await this.#busy;
  }

  #schedule(): void {
    this.#cancelTimer();
    if (this.#ending.signal.aborted) return;
    const [held, now] = [this.#alive(), this.#now()];
    const dueAt = held?.renewable === true ? held.dueAt : Math.max(held?.dueAt ?? 0, this.#pace.notBefore(now));
    if (dueAt === Infinity) return;
    this.#cancelTimer = this.#options.timers.after(Math.max(0, dueAt - now), () => {
      void this.#begin(async () => await this.#renewOrLogIn());
    });
  }

  /** Renews the token if it is renewable, else logs in if the backoff allows it. */
  async #renewOrLogIn(): Promise<void> {
    const held = this.#alive();
    if (held?.renewable === true) await this.#renew(held);
    else if (this.#now() >= this.#pace.notBefore(this.#now())) await this.#login();
  }

  async #login(): Promise<void> {
    const { cluster, api, random, logger } = this.#options;
    const sentAt = this.#now();
    this.#pace.begin(sentAt);
    try {
      const issued = await api.login({ signal: this.#ending.signal });
      const old = this.#alive();
      this.#held = holdToken(issued, sentAt, random());
      this.#count("logins");
      logger.info("logged in", { cluster });
      if (old !== undefined) this.#retire(old.token);
    } catch (error) {
      const failure = toFailure(error);
      this.#count("loginFailures");
      if (failure.message !== this.#failure.message) logger.warn("cannot log in", { cluster, why: failure.message });
      const reason = TRANSIENT_FAILURES.has(failure.reason) ? failure.reason : "denied";
      // The cause has the response's status code, which tells a locked namespace from a failing audit device.
      this.#failure = new FailureError(
        { ...failure, reason },
        error instanceof FailureError ? { cause: error.cause } : {},
      );
    }
  }

  async #renew(held: HeldToken): Promise<void> {
    const { cluster, api, random, logger } = this.#options;
    const sentAt = this.#now();
    try {
      const issued = await api.renew(held.token, { signal: this.#ending.signal });
      this.#held = renewToken(held, issued, sentAt, random());
      this.#count("renewals");
    } catch (error) {
      const { reason, message } = toFailure(error);
      const never = reason === "denied" || reason === "refused";
      const dueAt = never ? sentAt : sentAt + RENEW_AGAIN_MS * (0.5 + 0.5 * random());
      this.#held = { ...held, renewable: !never, dueAt };
      this.#count("renewalFailures");
      logger.warn("cannot renew the token", { cluster, why: message });
    }
  }

  /** After a 403, logs in only if the token is dead: a new login would not fix a missing policy rule. */
  async #check({ token }: HeldToken): Promise<void> {
    const { cluster, api, logger } = this.#options;
    const valid = await api.isValid(token, { signal: this.#ending.signal }).catch(() => true);
    if (valid) return;
    this.#held = undefined;
    this.#failure = noToken(cluster, "the token was revoked");
    logger.warn("the token is not valid any more", { cluster });
    await this.#renewOrLogIn();
  }

  #retire(token: Secret): void {
    const cancel = this.#options.timers.after(RETIRE_AFTER_MS, () => void this.#revoke(token));
    this.#retiring.set(token, cancel);
  }

  async #revoke(token: Secret): Promise<void> {
    const { cluster, api, logger } = this.#options;
    this.#retiring.delete(token);
    await api.revoke(token, { timeoutMs: REVOKE_MS }).catch((error: unknown) => {
      logger.debug("cannot revoke a token that is not needed any more", { cluster, why: toFailure(error).message });
    });
  }

  #alive(): HeldToken | undefined {
    return this.#held !== undefined && this.#now() < this.#held.expiresAt ? this.#held : undefined;
  }

  #count(what: keyof AuthStats): void {
    this.#stats = { ...this.#stats, [what]: this.#stats[what] + 1 };
  }

  #now(): Timestamp {
    return this.#options.clock.now();
  }
}

function noToken(cluster: string, why: string): FailureError {
  return new FailureError({
    reason: "denied",
    retryable: true,
    message: `cannot give a token for ${cluster}: ${why}; sealwatch logs in again by itself, within 30 s`,
  });
}

type HeldToken = {
  readonly token: Secret;
  /** Its TTL at the login; 0 if it never expires. */
  readonly fullTtlMs: number;
  /** False once renewing is no longer worth it; then a login replaces the token. */
  readonly renewable: boolean;
  readonly expiresAt: Timestamp;
  /** When to renew or replace it. */
  readonly dueAt: Timestamp;
};

/** A token is due after 60 to 70% of its TTL, depending on `random` (0 to 1). */
function holdToken({ token, ttlMs, renewable }: IssuedToken, now: Timestamp, random: number): HeldToken {
  if (ttlMs === 0) return { token, fullTtlMs: 0, renewable: false, expiresAt: Infinity, dueAt: Infinity };
  return { token, fullTtlMs: ttlMs, renewable, expiresAt: now + ttlMs, dueAt: now + ttlMs * (0.6 + 0.1 * random) };
}

/** A renewal that gives less than half the full TTL is close to the token's maximum, so the next step is a login. */
function renewToken(held: HeldToken, issued: IssuedToken, now: Timestamp, random: number): HeldToken {
  const capped = issued.ttlMs < held.fullTtlMs / 2;
  const renewed = holdToken({ ...issued, token: held.token }, now, random);
  return { ...renewed, fullTtlMs: held.fullTtlMs, renewable: issued.renewable && !capped };
}

/** Spaces out logins: a struggling cluster must not get a storm of them. */
type LoginBackoff = {
  readonly notBefore: (now: Timestamp) => Timestamp;
  readonly begin: (now: Timestamp) => void;
};

const FIRST_WAIT_MS = 2000;
const MAX_WAIT_MS = 30_000;

/** After this long the backoff starts over. It is longer than the longest wait, so repeated failures never reset it. */
const BACKOFF_RESET_MS = 60_000;

/**
 * The first login may happen at once. While logins follow each other, whether they failed or their tokens were revoked,
 * the wait doubles up to 30 s. `random` (0 to 1) keeps several instances apart.
 */
function createLoginBackoff(random: () => number): LoginBackoff {
  let last = -Infinity;
  let inARow = 0;
  let notBefore = 0;
  return {
    // If the clock was set back, the planned time may be hours away, so it is ignored.
    notBefore: (now) => (now < last ? now : notBefore),
    begin: (now) => {
      inARow = now - last >= BACKOFF_RESET_MS ? 1 : inARow + 1;
      last = now;
      const wait = backoffMs(inARow - 1, FIRST_WAIT_MS, MAX_WAIT_MS);
      notBefore = now + wait * (0.5 + 0.5 * random());
    },
  };
}
