import type { Clock } from "../../lib/clock.ts";
import { LIMITS } from "./limits.ts";

/** Who acted, and in which modal, if any. */
type TriggerOrigin = { readonly userId: string; readonly viewId?: string };

/** A `trigger_id` opens one view, within three seconds. */
export type Triggers = {
  readonly issue: (origin: TriggerOrigin) => string;
  /** Uses up a trigger. Returns its origin, or Slack's error. */
  readonly redeem: (id: string) => TriggerOrigin | { readonly error: string };
};

export function createTriggers(clock: Clock): Triggers {
  const issued = new Map<string, { readonly origin: TriggerOrigin; readonly at: number; used: boolean }>();
  let counter = 0;
  return {
    issue: (origin) => {
      const id = `${++counter}.1.trigger`;
      issued.set(id, { origin, at: clock.now(), used: false });
      return id;
    },
    redeem: (id) => {
      const trigger = issued.get(id);
      if (trigger === undefined) return { error: "invalid_trigger_id" };
      if (trigger.used) return { error: "exchanged_trigger_id" };
      if (clock.now() - trigger.at > LIMITS.trigger.lifetimeMs) return { error: "expired_trigger_id" };
      trigger.used = true;
      return trigger.origin;
    },
  };
}
