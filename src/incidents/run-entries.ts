import type { RunEvent } from "../runs/engine/events.ts";
import type { TimelineEntry } from "./incident.ts";

/** What a run adds to the timeline. */
export function runEntries(runId: string, events: readonly RunEvent[]): readonly TimelineEntry[] {
  return events.flatMap((event) =>
    event.type === "RunStarted"
      ? [{ at: event.at, kind: "run", runId, text: `${event.by.name} started "${event.runbook.title}".` } as const]
      : [],
  );
}
