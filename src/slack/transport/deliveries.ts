import type { App, ReceiverEvent } from "@slack/bolt";
import type { Interaction, SlackObserver } from "../observer.ts";

/** Watches what a transport hands to Bolt. */
type Deliveries = {
  /** Wraps an app, so that each delivery is tracked and the time to its ack is measured. */
  readonly watched: (app: App) => App;
  /** Resolves when every delivery has been handled, and so has had its chance to be acked. */
  readonly over: () => Promise<void>;
};

export function watchDeliveries(observer: SlackObserver): Deliveries {
  const pending = new Set<Promise<void>>();
  const deliver = async (app: App, event: ReceiverEvent): Promise<void> => {
    const from = performance.now();
    const kind = kindOf(event.body);
    const ack = async (...args: Parameters<ReceiverEvent["ack"]>): Promise<void> => {
      await event.ack(...args);
      if (kind !== undefined) observer.acked(kind, (performance.now() - from) / 1000);
    };
    const handling = app.processEvent({ ...event, ack });
    const settled: Promise<void> = handling.catch(() => {}).finally(() => pending.delete(settled));
    pending.add(settled);
    await handling;
  };
  return {
    watched: (app) =>
      Object.create(app, { processEvent: { value: async (event: ReceiverEvent) => await deliver(app, event) } }) as App,
    over: async () => {
      while (pending.size > 0) await Promise.all(pending);
    },
  };
}

const KINDS: Readonly<Record<string, Interaction>> = {
  block_actions: "action",
  view_submission: "submission",
  view_closed: "closed",
  block_suggestion: "options",
  event_callback: "event",
};

/** Says what kind of thing Slack delivered; undefined for those that we do not subscribe to. */
function kindOf(body: unknown): Interaction | undefined {
  if (typeof body !== "object" || body === null) return undefined;
  if ("command" in body) return "command";
  return "type" in body && typeof body.type === "string" ? KINDS[body.type] : undefined;
}
