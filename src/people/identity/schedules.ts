import { z } from "zod";
import { FailureError } from "../../lib/failure.ts";
import type { HttpSettings } from "../../lib/http-settings.ts";
import { parseUntrusted } from "../../lib/parse-untrusted.ts";
import { trimTrailingSlashes } from "../../lib/slashes.ts";
import type { ProxyVariables } from "../../lib/wire/proxy.ts";
import { openIdentityService, readJson } from "./identity-service.ts";

/** An on-call schedule. Without `url`, the service's own address is used. */
export type OnCallSchedule = Omit<HttpSettings, "basicAuth"> & {
  readonly service: "pagerduty" | "opsgenie";
  readonly schedule: string;
  readonly url?: string | undefined;
  readonly token: NonNullable<HttpSettings["token"]>;
};

type Service = {
  readonly name: string;
  readonly url: string;
  /** `offset` is the number of entries that were read already. */
  readonly path: (schedule: string, offset: number) => string;
  /** The text before the key in `Authorization`. */
  readonly prefix: string;
  readonly accept: string;
  /** Undefined if the response has another shape. */
  readonly page: (response: unknown, schedule: string) => Page | undefined;
  readonly ifEmpty: string;
};

/** `next` is the number of entries on this page, if another follows. */
type Page = { readonly emails: readonly string[]; readonly next?: number };

const PagerDutyResponse = z.object({
  oncalls: z.array(
    z.object({ user: z.object({ email: z.string().optional() }), schedule: z.object({ id: z.string() }).nullish() }),
  ),
  more: z.boolean().nullish(),
});

const OpsgenieResponse = z.object({ data: z.object({ onCallRecipients: z.array(z.string()).default([]) }) });

const UUID = /^[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}$/iu;

const SERVICES: Readonly<Record<OnCallSchedule["service"], Service>> = {
  pagerduty: {
    name: "PagerDuty",
    url: "https://api.pagerduty.com",
    path: (schedule, offset) =>
      `/oncalls?schedule_ids[]=${encodeURIComponent(schedule)}&include[]=users&limit=${offset === 0 ? 25 : `100&offset=${offset}`}`,
    prefix: "Token token=",
    accept: "application/vnd.pagerduty+json;version=2",
    page: (response, schedule) => {
      const { oncalls, more } = parseUntrusted(PagerDutyResponse, response).data ?? {};
      if (oncalls === undefined) return undefined;
      // Filtered again, so that a filter that was ignored cannot make the whole company's on-calls approvers.
      const emails = oncalls.filter((each) => each.schedule?.id === schedule).flatMap(({ user }) => user.email ?? []);
      return { emails, ...(more === true && { next: oncalls.length }) };
    },
    ifEmpty:
      "PagerDuty lists only schedules that an escalation policy uses: add it to one, and check its id and shifts",
  },
  opsgenie: {
    name: "Opsgenie",
    url: "https://api.opsgenie.com",
    path: (schedule) =>
      `/v2/schedules/${encodeURIComponent(schedule)}/on-calls?flat=true&scheduleIdentifierType=${UUID.test(schedule) ? "id" : "name"}`,
    prefix: "GenieKey ",
    accept: "application/json",
    page: (response) => {
      const emails = parseUntrusted(OpsgenieResponse, response).data?.data.onCallRecipients;
      return emails && { emails };
    },
    ifEmpty: "check that it is enabled and has a shift now",
  },
};

/** Slack waits three seconds for the response to a form, and a role is looked up before it. */
const TIMEOUT_MS = 2000;

/** PagerDuty has an entry for each level of each escalation policy that uses the schedule, with the whole user. */
const MAX_PAGES = 10;
const PAGE_BYTES = 2 * 1024 * 1024;

/** The e-mail addresses, in lower case, of the people who are on call now. Throws `FailureError`. */
export async function readOnCall(config: OnCallSchedule, env: ProxyVariables): Promise<ReadonlySet<string>> {
  const { name, path, prefix, accept, page, url: usual } = SERVICES[config.service];
  const { schedule, token, url = usual, ...connection } = config;
  const what = `the schedule ${schedule} from ${name}`;
  const advice = { ifDenied: "check onCall.token", ifNotFound: "check onCall.schedule and onCall.url" };
  const messages = { service: name, section: "onCall", urlKey: "onCall.url", ...advice };
  const headers = { ...connection.headers, Authorization: { ...token, prefix } };
  const service = openIdentityService({ ...connection, headers }, messages, env);
  const options = { service, what, timeoutMs: TIMEOUT_MS, maxBytes: PAGE_BYTES, isQuoted: true } as const;
  const invalid = (why: string): FailureError =>
    new FailureError({ reason: "invalid-answer", retryable: true, message: `cannot read ${what}: ${why}` });
  const emails = new Set<string>();
  for (let pages = 0, offset = 0; pages < MAX_PAGES; pages += 1) {
    const address = trimTrailingSlashes(url) + path(schedule, offset);
    const found = page(await readJson(address, options, { accept }), schedule);
    if (found === undefined) throw invalid(`the answer is not what ${name} sends; check onCall.url`);
    for (const email of found.emails) emails.add(email.toLowerCase());
    if (found.next === undefined) return emails;
    offset += found.next;
  }
  throw invalid(`it has more than ${MAX_PAGES} pages; use a schedule that fewer escalation policies share`);
}

/** For a schedule that was read and names nobody: what was seen, and what to do. */
export function explainEmpty({
  service,
  schedule,
}: Pick<OnCallSchedule, "service" | "schedule">): readonly [string, string] {
  const { name, ifEmpty } = SERVICES[service];
  return [`the ${name} schedule ${schedule} has nobody on call`, ifEmpty];
}
