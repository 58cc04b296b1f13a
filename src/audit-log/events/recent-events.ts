import { z } from "zod";
import { AUDIT_EVENT_KINDS, type AuditEventKind } from "../../vocabulary/audit-events.ts";

/** The latest time that a caller did something that alerts. Names and paths are UNTRUSTED. */
export const AuditEvent = z.object({
  kind: z.enum(AUDIT_EVENT_KINDS),
  at: z.number(),
  caller: z.string(),
  address: z.string(),
  operation: z.string(),
  /** With its namespace. With a `count` it is the main one: `MOUNT/*` or `*` if they vary. */
  path: z.string(),
  isDenied: z.boolean(),
  /** For `denials` and `unusual-reads`: the caller's, in five minutes. */
  count: z.number().optional(),
});
export type AuditEvent = z.infer<typeof AuditEvent>;

const MAX_PER_KIND = 30;

/** So that a busy caller does not push the others out. */
const MAX_PER_CALLER = 5;

/** The newest events of each kind. Adding one again changes nothing, so logs may be read twice. */
export class RecentEvents {
  readonly #byKind = new Map<AuditEventKind, AuditEvent[]>(AUDIT_EVENT_KINDS.map((kind) => [kind, []]));

  add(event: AuditEvent): void {
    const events = this.#byKind.get(event.kind) ?? [];
    const replaced = findReplaced(events, event);
    if (replaced === undefined) events.push(event);
    else if ((event.at - replaced.at || (event.count ?? 0) - (replaced.count ?? 0)) > 0)
      events[events.indexOf(replaced)] = event;
  }

  /** The newest first. */
  since(start: number): readonly AuditEvent[] {
    const events = [...this.#byKind.values()].flat().filter(({ at }) => at >= start);
    return events.sort((left, right) => right.at - left.at);
  }
}

function findReplaced(events: readonly AuditEvent[], event: AuditEvent): AuditEvent | undefined {
  const { caller, address, operation, path, isDenied, count } = event;
  const own = events.filter((each) => each.caller === caller && each.address === address);
  if (count !== undefined && own.length > 0) return own[0];
  const same = own.find((each) => each.path === path && each.operation === operation && each.isDenied === isDenied);
  if (same !== undefined) return same;
  if (own.length >= MAX_PER_CALLER) return oldest(own);
  if (events.length < MAX_PER_KIND) return undefined;
  const ofCaller = events.filter((each) => each.caller === caller);
  return oldest(ofCaller.length >= MAX_PER_CALLER ? ofCaller : events);
}

function oldest(events: readonly AuditEvent[]): AuditEvent {
  return events.reduce((left, right) => (right.at < left.at ? right : left));
}
