import type { Timestamp } from "../../lib/clock.ts";
import type { Json } from "../../lib/json.ts";
import type { Person } from "../../people/access/person.ts";
import type { Annotated } from "../../runbook/annotations.ts";

type Notification = {
  readonly step: string;
  readonly call: { readonly name: string; readonly with: { readonly [key: string]: Json } };
};

/** How a run ends once its notifications are sent. A dry run has none. */
export type RunEnding = Annotated & {
  readonly since: Timestamp;
  readonly result: "resolved" | "stopped" | "failed" | "aborted";
  readonly text: string;
  readonly by: Person | undefined;
};

export type WithOutbox = {
  /** The notifications that are still to be sent, oldest first. `tries` counts the failures. */
  readonly outbox?: readonly (Notification & { readonly id: number; readonly tries: number })[];
  /** Set while the run has its outcome, and only waits for its notifications. Its phase is then `between`. */
  readonly ending?: RunEnding;
};

/** What a note changes in the queue. */
export type OutboxChange = {
  readonly queued?: Notification | undefined;
  /** The oldest notification is to be sent again, or leaves the queue. */
  readonly delivery?: "retried" | "settled" | undefined;
};

/** `id` is the id of a notification that the change queues. */
export function outboxAfter({ outbox = [] }: WithOutbox, { queued, delivery }: OutboxChange, id: number): WithOutbox {
  if (queued !== undefined) return { outbox: [...outbox, { ...queued, id, tries: 0 }] };
  const [oldest, ...rest] = outbox;
  if (delivery === undefined || oldest === undefined) return {};
  return { outbox: delivery === "settled" ? rest : [{ ...oldest, tries: oldest.tries + 1 }, ...rest] };
}
