import type { Config } from "../../../config/schema.ts";
import type { OnCall } from "../../../config/sections/access.ts";
import type { Timestamp } from "../../../lib/clock.ts";
import { abortable } from "../../../lib/deadline.ts";
import { refusal, toFailure } from "../../../lib/failure.ts";
import { formatMinute } from "../../../lib/iso-time.ts";
import { timeoutSignal } from "../../../lib/running-time.ts";
import { tokenExpiry } from "../../../people/identity/personal-tokens.ts";
import type { Env } from "../../settings.ts";
import { checkSlackApp } from "../../subcommands/slack-check.ts";
import { failed, ok, warning, type Verdict } from "../../verdict.ts";

const TIMEOUT_MS = 10_000;
/** The timeout for all Slack checks. It is long because each listed person is looked up, a few at a time. */
const SLACK_MS = 25_000;

/**
 * The problems that `sealwatch slack check` finds. A refused bot token is reported alone, because the other checks
 * depend on it.
 */
export async function checkSlack({ slack, ...config }: Config, env: Env): Promise<readonly Verdict[]> {
  if (slack === undefined) return [];
  try {
    const checking = checkSlackApp({ ...config, slack }, { env, timeoutMs: TIMEOUT_MS });
    const rows = await abortable(checking, timeoutSignal(SLACK_MS), () =>
      refusal("Slack has not answered everything in time; run `sealwatch slack check`"),
    );
    const bot = rows.find(({ check, about }) => check === "token" && about === "bot");
    const wrong = bot?.level === "problem" ? [bot] : rows.filter(({ level }) => level === "problem");
    const more = rows.some(({ level }) => level === "warning") ? "; `sealwatch slack check` has warnings" : "";
    if (wrong.length === 0) return [ok(`${bot?.seen} is accepted${more}`)];
    return wrong.map(({ level, check, about, seen, fix }) => ({
      level,
      seen: `${check}${about === null ? "" : ` ${about}`}: ${seen}`,
      ...(fix === null ? {} : { fix }),
    }));
  } catch (error) {
    return [failed(error, "check the section slack")];
  }
}

export async function checkOidcIssuer({ access: { oidc } }: Config, env: Env): Promise<readonly Verdict[]> {
  if (oidc === undefined) return [];
  const { openIssuer } = await import("../../../people/identity/identity-service.ts");
  const { checkIssuer } = await import("../../../people/identity/issuer-keys.ts");
  try {
    await checkIssuer({ issuer: oidc.issuer, service: openIssuer(oidc, env), timeoutMs: TIMEOUT_MS, isQuoted: true });
    return [ok(`${oidc.issuer} publishes its keys; only a sign-in tests the client and the claims`)];
  } catch (error) {
    return [failed(error, "check access.oidc.issuer")];
  }
}

export async function checkOnCall({ access: { groups, people } }: Config, env: Env): Promise<readonly Verdict[]> {
  const checkGroup = async (group: string, onCall: OnCall) => {
    const { explainEmpty, readOnCall } = await import("../../../people/identity/schedules.ts");
    try {
      const emails = await readOnCall(onCall, env);
      const listed = people.filter(({ email = "" }) => emails.has(email.toLowerCase())).map(({ name }) => name);
      if (listed.length > 0) return { cause: group, verdict: ok(`${group}: ${listed.join(", ")}`) };
      const [seen, fix] =
        emails.size === 0
          ? explainEmpty(onCall)
          : [`no listed person is on call, only ${[...emails].join(", ")}`, "add that email under access.people"];
      return { cause: `${onCall.schedule} ${seen}`, verdict: warning(`${group}: ${seen}`, fix) };
    } catch (error) {
      const cause = toFailure(error).message.replace(` ${onCall.schedule} `, " ");
      return { cause, verdict: failed(error, `check onCall of the group ${group}`) };
    }
  };
  const found = await Promise.all(groups.flatMap(({ name, onCall }) => (onCall ? [checkGroup(name, onCall)] : [])));
  return [...Map.groupBy(found, ({ cause }) => cause).values()].flatMap(([first]) => first?.verdict ?? []);
}

const TOKEN_WARNING_MS = 14 * 24 * 3_600_000;

export function checkTokenExpiry({ access: { people } }: Config, now: Timestamp): readonly Verdict[] {
  return people.flatMap((person) => {
    const expiry = tokenExpiry(person);
    if (expiry === undefined) return [];
    const text = `the token of ${person.name} ${now < expiry ? "expires" : "expired"} at ${formatMinute(expiry)} UTC`;
    return expiry - now > TOKEN_WARNING_MS
      ? ok(text)
      : warning(text, "replace it, set a later tokenExpires, and reload");
  });
}
