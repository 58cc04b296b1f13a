import { z } from "zod";
import { FailureError } from "../../lib/failure.ts";
import { parseUntrusted } from "../../lib/parse-untrusted.ts";
import type { Secret } from "../../lib/secret.ts";
import type { ProxyVariables } from "../../lib/wire/proxy.ts";
import { readJson } from "./ask-service.ts";

/** An on-call schedule. Without `url`, the service's own address is used. */
export type OnCallSchedule = {
  readonly service: "pagerduty" | "opsgenie";
  readonly schedule: string;
  readonly url?: string | undefined;
  readonly token: Secret;
};

type Service = {
  readonly name: string;
  readonly url: string;
  readonly path: (schedule: string) => string;
  readonly headers: (token: string) => Readonly<Record<string, string>>;
  /** Undefined if the answer has another shape. */
  readonly emails: (answer: unknown, schedule: string) => readonly string[] | undefined;
};

const PagerDutyAnswer = z.object({
  oncalls: z.array(
    z.object({ user: z.object({ email: z.string().optional() }), schedule: z.object({ id: z.string() }).nullish() }),
  ),
});

const OpsgenieAnswer = z.object({ data: z.object({ onCallRecipients: z.array(z.string()).default([]) }) });

const UUID = /^[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}$/iu;

const SERVICES: Readonly<Record<OnCallSchedule["service"], Service>> = {
  pagerduty: {
    name: "PagerDuty",
    url: "https://api.pagerduty.com",
    path: (schedule) => `/oncalls?schedule_ids[]=${encodeURIComponent(schedule)}&include[]=users&limit=25`,
    headers: (token) => ({ authorization: `Token token=${token}`, accept: "application/vnd.pagerduty+json;version=2" }),
    // Filtered again, so that a filter that was ignored cannot make the whole company's on-calls approvers.
    emails: (answer, schedule) =>
      parseUntrusted(PagerDutyAnswer, answer)
        .data?.oncalls.filter((each) => each.schedule?.id === schedule)
        .flatMap(({ user }) => user.email ?? []),
  },
  opsgenie: {
    name: "Opsgenie",
    url: "https://api.opsgenie.com",
    path: (schedule) =>
      `/v2/schedules/${encodeURIComponent(schedule)}/on-calls?flat=true&scheduleIdentifierType=${UUID.test(schedule) ? "id" : "name"}`,
    headers: (token) => ({ authorization: `GenieKey ${token}` }),
    emails: (answer) => parseUntrusted(OpsgenieAnswer, answer).data?.data.onCallRecipients,
  },
};

/** Slack waits three seconds for the answer to a form, and a role is looked up before it. */
const TIMEOUT_MS = 2000;

/** The e-mail addresses, in lower case, of the people who are on call now. Throws `FailureError`. */
export async function readOnCall(asked: OnCallSchedule, proxies: ProxyVariables): Promise<ReadonlySet<string>> {
  const service = SERVICES[asked.service];
  const { schedule, token, url = service.url } = asked;
  const what = `the schedule ${schedule} from ${service.name}`;
  const address = url.replace(/\/+$/u, "") + service.path(schedule);
  const options = { what, timeoutMs: TIMEOUT_MS, caKey: "NODE_EXTRA_CA_CERTS", proxies };
  const emails = service.emails(await readJson(address, options, service.headers(token.reveal())), schedule);
  if (emails !== undefined) return new Set(emails.map((email) => email.toLowerCase()));
  const message = `cannot read ${what}: the answer is not what ${service.name} sends; check onCall.url`;
  throw new FailureError({ reason: "invalid-answer", retryable: true, message });
}
