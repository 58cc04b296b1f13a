import {
  labelsLeadingTo,
  parseRouting,
  routesOf,
  type Labels,
  type Receiver,
  type Routing,
  type Webhook,
} from "../../../alerting/routing.ts";
import { rulesOf, shippedRuleFiles, type Rule } from "../../../alerting/rule-files.ts";
import { openAlertmanager } from "../../../app/open-alertmanager.ts";
import type { Config } from "../../../config/schema.ts";
import type { AlertmanagerApi } from "../../../config/sections/alertmanager-api.ts";
import { toFailure } from "../../../lib/failure.ts";
import type { Env } from "../../settings.ts";
import { failed, ok, problem, someOf, splitAdvice, warning, type Verdict } from "../../verdict.ts";

/** A member of Alertmanager whose routes are known. `ours` are the receivers that post to sealwatch. */
export type Target = {
  readonly url: string;
  readonly peers: number;
  readonly routing: Routing;
  readonly ours: readonly Receiver[];
};

type Options = { readonly env: Env; readonly clusters: readonly string[] };
type AlertmanagerResult = {
  readonly members: readonly Verdict[];
  readonly routes: readonly Verdict[];
  readonly target?: Target | undefined;
};

const LONGEST_MS = 8000;

/** Queries each member by itself: the next one would hide that it is unreachable, or has other routes. */
export async function checkAlertmanager(config: Config, { env, clusters }: Options): Promise<AlertmanagerResult> {
  const api = config.alertmanager?.api;
  if (api === undefined) return { members: [], routes: [ok("not checked: alertmanager.api is not set")] };
  const results = await Promise.all(
    api.urls.map(async (url) => await checkMember(config, { ...api, urls: [url] }, env)),
  );
  const [first] = results;
  if (first !== undefined && results.every(({ member }) => member.level !== "ok")) {
    const others = api.urls.length > 1 ? ` (nor at ${api.urls.slice(1).join(", ")})` : "";
    return { members: [{ ...first.member, level: "problem", seen: first.member.seen + others }], routes: [] };
  }
  const rules = (await shippedRuleFiles()).flatMap(rulesOf).filter(({ labels }) => labels.runbook !== undefined);
  const evaluated = results.flatMap(({ unread, target }, at) =>
    (unread ?? (target && evaluateRoutes(config, target, { rules, clusters })) ?? []).map((verdict) => ({
      at,
      verdict,
    })),
  );
  const responding = new Set(evaluated.map(({ at }) => at)).size;
  const routes = [...Map.groupBy(evaluated, ({ verdict }) => verdict.seen).values()].flatMap((same) => {
    const only = same.length < responding ? `at ${same.map(({ at }) => api.urls[at]).join(", ")}: ` : "";
    return same.slice(0, 1).map(({ verdict }) => ({ ...verdict, seen: only + verdict.seen }));
  });
  return { members: results.map(({ member }) => member), routes, target: results.find(({ target }) => target)?.target };
}

type MemberResult = { readonly member: Verdict; readonly unread?: readonly Verdict[]; readonly target?: Target };

async function checkMember(config: Config, api: AlertmanagerApi, env: Env): Promise<MemberResult> {
  const [url = ""] = api.urls;
  const client = openAlertmanager({ ...api, timeout: Math.min(api.timeout, LONGEST_MS) }, { env });
  const [silences, status] = await Promise.allSettled([client.list(), client.status()]);
  if (silences.status === "rejected")
    return { member: { ...failed(silences.reason, "check alertmanager.api"), level: "warning" } };
  const member = ok(`Alertmanager at ${url} lists its silences`);
  if (status.status === "rejected")
    return { member, unread: [warning(...splitAdvice(toFailure(status.reason).message, "check alertmanager.api"))] };
  const routing = parseRouting(status.value.yaml);
  if (routing === undefined)
    return { member, unread: [warning("its routes cannot be read", "test them with `amtool config routes test`")] };
  const ours = routing.receivers.filter((receiver) => ourWebhook(receiver, config) !== undefined);
  return { member, target: { url, peers: status.value.peers, routing, ours } };
}

/** Other programs' webhooks end with /alertmanager too, and newer Alertmanagers hide the URL. */
function ourWebhook(
  { name, webhooks }: Receiver,
  { alertmanager, listen, externalUrl = "" }: Config,
): Webhook | undefined {
  const configured = alertmanager?.api?.receiver;
  if (configured !== undefined && name !== configured) return undefined;
  const byUrl = webhooks.find(({ url }) => {
    const { host = "", port = "", pathname = "" } = URL.parse(url ?? "") ?? {};
    const isHere =
      /sealwatch/iu.test(host + pathname) || listen.endsWith(`:${port}`) || host === URL.parse(externalUrl)?.host;
    return isHere && OUR_PATH.test(pathname);
  });
  // The Prometheus operator puts a namespace and a name before it.
  return byUrl ?? (configured !== undefined || /(?:^|\/)sealwatch$/iu.test(name) ? webhooks[0] : undefined);
}

const OUR_PATH = /\/alertmanager\/?$/u;
const EXAMPLE = "alerts/alertmanager.example.yaml";

type Alerts = { readonly rules: readonly Rule[]; readonly clusters: readonly string[] };

function evaluateRoutes(config: Config, target: Target, alerts: Alerts): readonly Verdict[] {
  const { routing, ours } = target;
  if (ours.length === 0) return [evaluateNoReceiver(routing, config.alertmanager?.api?.receiver)];
  const wrong = ours.flatMap((receiver) => {
    const webhook = ourWebhook(receiver, config);
    return (webhook && evaluateWebhook(receiver.name, webhook, config.alertmanager)) ?? [];
  });
  return wrong.length > 0 ? wrong : [evaluateRouteCoverage(target, alerts)];
}

function evaluateNoReceiver({ receivers }: Routing, configured: string | undefined): Verdict {
  const hooks = receivers.filter(({ webhooks }) => webhooks.length > 0);
  if (configured !== undefined)
    return problem(`it has no webhook receiver called ${configured}`, "correct alertmanager.api.receiver");
  const unclear = hooks.filter(({ webhooks }) => webhooks.some(mayHaveOurPath)).map(({ name }) => name);
  // No problem: a team may use this Alertmanager only for silences, and get its alerts from Grafana or not at all.
  if (unclear.length === 0)
    return warning("no receiver posts to sealwatch", `add the receiver and the routes of ${EXAMPLE}`);
  return warning(
    `it does not show whether ${someOf(unclear)} posts to sealwatch`,
    `name that receiver in alertmanager.api.receiver, or add the one of ${EXAMPLE}`,
  );
}

function evaluateWebhook(name: string, webhook: Webhook, { token, basicAuth }: Credentials = {}): Verdict | undefined {
  const its = `the receiver ${name}`;
  if (!mayHaveOurPath(webhook))
    return problem(`${its} posts to another path than sealwatch's webhook`, "end its url with /alertmanager");
  if ((token ?? basicAuth) !== undefined && !mayLogIn(webhook, basicAuth !== undefined)) {
    const [theirs, own] = token === undefined ? ["basic_auth", "basicAuth"] : ["authorization", "token"];
    return problem(
      `${its} sends no credentials, so sealwatch refuses it`,
      `set its http_config.${theirs} to the secret of alertmanager.${own}`,
    );
  }
  if (webhook.send_resolved) return undefined;
  return problem(`${its} does not send resolved notifications`, "set its send_resolved to true");
}

type Credentials = Pick<NonNullable<Config["alertmanager"]>, "token" | "basicAuth">;

function mayHaveOurPath({ url }: Webhook): boolean {
  const shown = URL.parse(url ?? "");
  return shown === null || OUR_PATH.test(shown.pathname);
}

const LOGINS = ["authorization", "basic_auth", "bearer_token", "bearer_token_file", "http_headers", "oauth2"];

/** A URL, also a hidden one, may hold a user and a password. */
function mayLogIn({ url, http_config: http }: Webhook, takesPassword: boolean): boolean {
  return LOGINS.some((key) => http?.[key] !== undefined) || (takesPassword && URL.parse(url ?? "")?.username !== "");
}

const KNOWN_LABELS: ReadonlySet<string> = new Set(["alertname", "severity", "runbook", "vault_cluster"]);

/** Prometheus may add labels such as `namespace`. These are the sets of them that some route to sealwatch demands. */
export function addedLabels({ routing, ours }: Target): readonly Labels[] {
  const demanded = labelsLeadingTo(
    routing.root,
    ours.map(({ name }) => name),
  );
  return [
    {},
    ...demanded.map((labels) => Object.fromEntries(Object.entries(labels).filter(([name]) => !KNOWN_LABELS.has(name)))),
  ];
}

function evaluateRouteCoverage(target: Target, { rules, clusters }: Alerts): Verdict {
  const names = target.ours.map(({ name }) => name);
  const reaches = ({ alert, labels }: Rule, added: Labels): boolean =>
    clusters.every((cluster) =>
      routesOf(target.routing.root, { ...added, ...labels, alertname: alert, vault_cluster: cluster } as Labels).some(
        ({ receiver }) => names.includes(receiver),
      ),
    );
  const tried = addedLabels(target).map((added) => ({ added, lost: rules.filter((rule) => !reaches(rule, added)) }));
  const { added, lost } = tried.reduce((best, each) => (each.lost.length < best.lost.length ? each : best));
  const critical = lost.filter(({ labels }) => labels.severity === "critical").map(({ alert }) => alert);
  const fix = `put the first route of ${EXAMPLE} before your others`;
  if (lost.length === rules.length)
    return problem(`no route sends sealwatch's alerts to the receiver ${someOf(names)}`, fix);
  if (critical.length > 0)
    return problem(`no route sends these critical alerts to sealwatch: ${someOf(critical)}`, fix);
  const diverted = findDiverted(target, { rules, clusters }, added);
  if (diverted.length > 0)
    return warning(
      `these critical alerts reach only sealwatch, and not the default receiver ${target.routing.root.receiver}: ${someOf(diverted)}`,
      `end your routes with the last route of ${EXAMPLE}, and set its receiver to your pager`,
    );
  const labels = Object.entries(added).map(([name, value]) => `${name}=${value}`);
  const count = lost.length === 0 ? "all" : `${rules.length - lost.length} of`;
  const proviso = labels.length === 0 ? "" : `, if Prometheus labels them ${labels.join(", ")}`;
  return ok(`it routes ${count} ${rules.length} alerts with a runbook to the receiver ${someOf(names)}${proviso}`);
}

/** Alertmanager uses its default receiver only for an alert that no route matches, and sealwatch pages no one. */
function findDiverted({ routing, ours }: Target, { rules, clusters }: Alerts, added: Labels): readonly string[] {
  const isOurs = (name: string): boolean => ours.some((each) => each.name === name);
  const receiverOf = (name: string) => routing.receivers.find((each) => each.name === name);
  const fallback = receiverOf(routing.root.receiver);
  if (fallback === undefined || fallback.integrations === 0 || isOurs(fallback.name)) return [];
  const isDiverted = ({ alert, labels }: Rule, cluster: string): boolean =>
    routesOf(routing.root, { ...added, ...labels, alertname: alert, vault_cluster: cluster } as Labels).every(
      ({ receiver }) => isOurs(receiver) && receiverOf(receiver)?.integrations === 1,
    );
  return rules
    .filter((rule) => rule.labels.severity === "critical" && clusters.some((cluster) => isDiverted(rule, cluster)))
    .map(({ alert }) => alert);
}
