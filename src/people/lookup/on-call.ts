import type { Clock } from "../../lib/clock.ts";
import type { Logger } from "../../lib/logger.ts";
import type { Evidence, ListedPerson } from "../access/roster.ts";
import type { LookupResult } from "../access/sources.ts";
import type { OnCallSchedule } from "../identity/schedules.ts";
import { createFreshReads } from "../identity/slack-cache.ts";
import type { AccessSettings, GroupSettings } from "./settings.ts";

/** The e-mail addresses of those who are on call, and if there are none, what may be the cause. */
type Shift = { readonly emails: ReadonlySet<string>; readonly whyEmpty?: string };

/** The result is at most a minute old. Never rejects. */
export type ReadOnCall = (schedule: OnCallSchedule) => Promise<LookupResult<Shift>>;

type OnCallOptions = {
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly clock: Clock;
  readonly steady: Clock;
  readonly logger: Logger;
};

/** Makes no request, and loads no HTTP client, until a schedule is needed. */
export function createOnCall({ env, clock, steady, logger }: OnCallOptions): ReadOnCall {
  const empty = new Set<string>();
  const read = createFreshReads({
    read: async (key): Promise<Shift> => {
      const { explainEmpty, readOnCall } = await import("../identity/schedules.ts");
      const schedule = JSON.parse(key) as OnCallSchedule;
      const emails = await readOnCall(schedule, env);
      if (emails.size > 0) {
        empty.delete(key);
        return { emails };
      }
      const [seen, fix] = explainEmpty(schedule);
      if (!empty.has(key)) logger.warn("nobody is on call", { why: `${seen}; ${fix}` });
      empty.add(key);
      return { emails, whyEmpty: `${seen} (${fix})` };
    },
    clock,
    steady,
    refreshMs: 30_000,
    maxAgeMs: 60_000,
    pauseMs: 15_000,
    onFailure: (_key, { message }) =>
      logger.warn("cannot read who is on call; roles that depend on it are not granted", { why: message }),
  });
  return async (schedule) => {
    const fresh = await read(JSON.stringify(schedule));
    return fresh.ok ? fresh : { ok: false, why: `is not known (${fresh.failure.message})` };
  };
}

/** Who is on call, by the name of each group that has a schedule. */
type Schedules = ReadonlyMap<string, LookupResult<Shift>>;

export async function readSchedules({ groups }: AccessSettings, read: ReadOnCall | undefined): Promise<Schedules> {
  const reads = groups.map(async ({ name, onCall }) => (read && onCall ? [[name, await read(onCall)] as const] : []));
  return new Map((await Promise.all(reads)).flat());
}

/** Only listed people can be on call: their ids on all surfaces are known, so they cannot vote twice. */
export function isOnCall(schedules: Schedules, listed: ListedPerson | undefined): Evidence["isOnCall"] {
  const email = listed?.email?.toLowerCase();
  if (email === undefined) return undefined;
  return (group) => {
    const shift = schedules.get(group);
    if (shift?.ok !== true) return shift;
    return { ok: true, value: shift.value.emails.has(email), note: shift.value.whyEmpty };
  };
}

/** The names of the groups whose members a gate asks before the other approvers. */
export function groupsToAskFirst(groups: readonly GroupSettings[]): readonly string[] {
  return groups.filter(({ askFirst, onCall }) => askFirst ?? onCall !== undefined).map(({ name }) => name);
}
