import { cacheAge, type Clock } from "../../lib/clock.ts";
import { toFailure } from "../../lib/failure.ts";
import type { Logger } from "../../lib/logger.ts";
import { ProviderRefusal } from "../../people/identity/sign-in-failure.ts";

/** Anyone who reaches the port can fail a sign-in, and must not fill the log that way. */
const MAX_PER_MINUTE = 20;

/** Logs each failed sign-in. Those above the limit are counted in the next line. */
export function createSignInLog(logger: Logger, clock: Clock): (error: unknown) => void {
  let minute = { beganAt: Number.NEGATIVE_INFINITY, lines: 0 };
  let notLogged = 0;
  return (error) => {
    if (cacheAge(minute.beganAt, clock.now()) >= 60_000) minute = { beganAt: clock.now(), lines: 0 };
    minute.lines += 1;
    if (minute.lines > MAX_PER_MINUTE) {
      notLogged += 1;
      return;
    }
    const { reason, message } = toFailure(error);
    const description = error instanceof ProviderRefusal ? error.description : undefined;
    logger.warn("a sign-in failed", { reason, why: message, description, notLogged: notLogged || undefined });
    notLogged = 0;
  };
}
