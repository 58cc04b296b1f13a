import { backoffMs } from "../lib/backoff.ts";
import type { Logger } from "../lib/logger.ts";
import type { Identity, OutgoingClient } from "./outgoing.ts";
import { within, type Delay } from "./timing.ts";
import { classifySlackError } from "./web-client.ts";

type TokenCheckOptions = {
  readonly outgoing: Pick<OutgoingClient, "whoAmI">;
  readonly logger: Logger;
  readonly delay: Delay;
  readonly signal: AbortSignal;
};

/** Verifies the bot token, and learns the bot's identity from the response. */
export type TokenCheck = {
  /** Starts a check in the background, unless one is running. */
  readonly check: () => void;
  /** Waits up to 1.5 s if the identity is not known yet; then undefined. */
  readonly identity: () => Promise<Identity | undefined>;
  /** Slack's error code if it refuses the token. */
  readonly refusal: () => string | undefined;
};

const LONGEST_PAUSE_MS = 60_000;
const IDENTITY_WITHIN_MS = 1500;

/**
 * Calls `auth.test` and logs the result, so that a wrong token shows at the start and not at the first alert. Retries
 * until Slack gives a definite response. After a refusal, the next call of `check` or `identity` tries again.
 */
export function createTokenCheck(options: TokenCheckOptions): TokenCheck {
  let known: Identity | undefined;
  let refusal: string | undefined;
  let checking: Promise<void> | undefined;
  const check = async (): Promise<void> => {
    const result = await retryAuthTest(options);
    refusal = typeof result === "string" ? result : undefined;
    if (typeof result === "object") known = result;
    checking = undefined;
  };
  const checkOnce = async (): Promise<void> => await (checking ??= check());
  return {
    check: () => void checkOnce(),
    identity: async () => {
      if (known === undefined) await within(IDENTITY_WITHIN_MS, checkOnce());
      return known;
    },
    refusal: () => refusal,
  };
}

/** Returns the identity, or Slack's error code if it refuses the token; undefined if the signal aborts first. */
async function retryAuthTest({
  outgoing,
  logger,
  delay,
  signal,
}: TokenCheckOptions): Promise<Identity | string | undefined> {
  for (let failures = 0; !signal.aborted; failures++) {
    try {
      const identity = await outgoing.whoAmI();
      logger.info("connected to slack", { user: identity.userId, team: identity.teamId });
      return identity;
    } catch (error) {
      const failure = classifySlackError(error);
      if (failure.kind === "refused") {
        logger.error("slack refuses the bot token; cards cannot be posted", { error: failure.error });
        return failure.error;
      }
      logger.warn("cannot verify the bot token; trying again", { failures, kind: failure.kind });
      const least = failure.kind === "rate-limited" ? failure.waitMs : 0;
      await delay(Math.max(least, backoffMs(failures, 1000, LONGEST_PAUSE_MS)), signal);
    }
  }
  return undefined;
}
