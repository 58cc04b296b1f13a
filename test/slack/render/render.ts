import type { RunEvent } from "../../../src/runs/engine/events.ts";
import { replay } from "../../../src/runs/engine/evolve.ts";
import type { LoadedRun } from "../../../src/runs/runner/ports.ts";
import type { RenderedMessages, DesiredMessage } from "../../../src/slack/render/content.ts";
import type { Approvers, RunContext, ReminderSettings } from "../../../src/slack/render/run-context.ts";
import { runMessages } from "../../../src/slack/render/run-messages.ts";
import { T0 } from "../timeline.ts";

export const MINUTE = 60_000;

/** Nothing is in Slack yet: nobody is reminded. */
export const WAITS: ReminderSettings = {
  remindAfterMs: 5 * MINUTE,
  escalateAfterMs: 15 * MINUTE,
  escalateTo: undefined,
  postedAt: () => undefined,
};

/** A gate that mentions these people from the start. */
export function approversWithIds(...ids: readonly string[]): Approvers {
  return { first: ids, all: ids };
}

export const RUN_CONTEXT: RunContext = {
  externalUrl: "https://sealwatch.example",
  approversOf: () => approversWithIds(),
  breakGlass: true,
  now: T0 + 4000,
  facts: undefined,
  steps: "classic",
  waits: WAITS,
};

export function loaded(events: readonly RunEvent[]): LoadedRun {
  const run = replay(events);
  if (run.status === "none") throw new Error("the timeline began no run");
  return { run, version: events.length, head: "5f".repeat(32) };
}

export function render(events: readonly RunEvent[], change: Partial<RunContext> = {}): RenderedMessages {
  return runMessages(loaded(events), { ...RUN_CONTEXT, ...change });
}

/** The message that was rendered under a key. */
export function messageOf(key: string, events: readonly RunEvent[], change: Partial<RunContext> = {}): DesiredMessage {
  const found = render(events, change).messages.find((message) => message.key === key);
  if (found === undefined) throw new Error(`no message has the key ${key}`);
  return found;
}

/** All that a message says and offers, as JSON. */
export function textOf(key: string, events: readonly RunEvent[], change: Partial<RunContext> = {}): string {
  return JSON.stringify(messageOf(key, events, change));
}

/** The `action_id`s of a message's buttons, in order. */
export function actionsOf(message: Pick<DesiredMessage, "blocks">): readonly string[] {
  return [...JSON.stringify(message.blocks).matchAll(/"action_id":"([^"]+)"/gu)].map(([, id]) => id ?? "");
}
