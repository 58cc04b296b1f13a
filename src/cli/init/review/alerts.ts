import { routesOf, type Routing } from "../../../alerting/routing.ts";
import { rulesOf, shippedRuleFiles, type Rule, type Severity } from "../../../alerting/rule-files.ts";
import { canFire, type Usage } from "../../../app/rule-needs.ts";
import { stripTemplate } from "../../../alerting/strip-template.ts";
import { ALERTMANAGER_FILE } from "../file-names.ts";
import type { Plan } from "../plan.ts";
import type { NewFile } from "../write-files.ts";
import { bullets, code, codes, table } from "./markdown.ts";
import { parseWrittenRouting } from "./routing.ts";

/** `receivers` leaves out sealwatch's own, and is undefined if the routes are not known. */
type RoutedRule = Rule & { readonly receivers: readonly string[] | undefined };

/** The review's sections on which alerts page and which open a ticket, from the rules and the routes in `files`. */
export async function alertSections(plan: Plan, config: Usage, files: readonly NewFile[]): Promise<readonly string[]> {
  const routes = files.find(({ path }) => path === ALERTMANAGER_FILE);
  const routing = routes && parseWrittenRouting(routes.text);
  const rules = (await shippedRuleFiles())
    .flatMap(rulesOf)
    .filter((rule) => canFire(rule, config))
    .map((rule) => ({ ...rule, receivers: routing && receiversOf(rule, routing, plan.name) }))
    .toSorted((left, right) => (left.alert < right.alert ? -1 : 1));
  const withSeverity = (severity: Severity) => rules.filter(({ labels }) => labels.severity === severity);
  const [pages, tickets, notes] = [withSeverity("critical"), withSeverity("warning"), withSeverity("info")];
  const destination = (some: readonly RoutedRule[]): string =>
    routing === undefined ? whyUnrouted(plan, some) : describeRoutes(some, routing, some === pages ? [] : pages);
  const pageRows = pages.map(({ alert, for: wait, annotations }) => [
    code(alert),
    wait === "0m" ? "at once" : wait,
    stripTemplate(annotations.summary).replaceAll("*cluster*", plan.name),
  ]);
  return [
    `## What pages: ${pages.length} alerts`,
    destination(pages),
    table(["Alert", "After", "What it means"], pageRows),
    `## What only opens a ticket: ${tickets.length} alerts`,
    destination(tickets),
    bullets(byTopic(tickets)),
    ...(notes.length === 0
      ? []
      : [`For information only: ${codes(notes.map(({ alert }) => alert))}. ${destination(notes)}`]),
  ];
}

function receiversOf({ alert, labels }: Rule, { root }: Routing, cluster: string): readonly string[] {
  // The label may be a template that chooses among several runbooks. The first runbook stands for all of them.
  const runbook = labels.runbook?.split(/\{\{.*?\}\}/u).find((id) => id !== "") ?? "";
  const routes = routesOf(root, { alertname: alert, severity: labels.severity, runbook, vault_cluster: cluster });
  return [...new Set(routes.map(({ receiver }) => receiver))].filter((name) => name !== "sealwatch");
}

function whyUnrouted({ helm, hasWebhook }: Plan, [first]: readonly Rule[]): string {
  const label = code(`severity=${first?.labels.severity}`);
  if (helm !== undefined)
    return `Your Alertmanager's own routes decide who gets them. They have the labels ${label} and ${code(`namespace=${helm.namespace}`)}.`;
  return hasWebhook
    ? `They have the label ${label}. init could not follow your routes: check them with \`amtool config routes test\`.`
    : `They have the label ${label}, and reach no one until Prometheus has an Alertmanager.`;
}

/**
 * Says which receiver gets most of the alerts, and names the alerts that go elsewhere. `pages` are the alerts that are
 * meant to wake people.
 */
function describeRoutes(rules: readonly RoutedRule[], routing: Routing, pages: readonly RoutedRule[]): string {
  const groups = [...Map.groupBy(rules, ({ receivers = [] }) => codes(receivers) || "no receiver of yours")].toSorted(
    ([, left], [, right]) => right.length - left.length,
  );
  const used = new Set(rules.flatMap(({ receivers = [] }) => receivers));
  const empty = routing.receivers.filter(({ name, integrations }) => used.has(name) && integrations === 0);
  const paging = [...used].filter((name) => pages.some(({ receivers }) => receivers?.includes(name)));
  return [
    ...groups.map(([to, some], index) =>
      index === 0
        ? `Alertmanager sends them to ${to}.`
        : `It sends ${codes(some.map(({ alert }) => alert))} to ${to} instead.`,
    ),
    ...empty.map(({ name }) => `**${code(name)} notifies no one** until you fill it in.`),
    ...paging.map(
      (name) =>
        `**${code(name)} also gets the pages.** If it wakes people, add a route for ${code(`severity=${rules[0]?.labels.severity}`)}.`,
    ),
  ].join(" ");
}

/** An alert is listed under the first topic whose pattern matches its name. */
const TOPICS: readonly (readonly [string, RegExp])[] = [
  ["sealwatch itself", /^Sealwatch/u],
  ["Backups", /Backup|Snapshot|Drill/u],
  ["Audit devices", /Audit/u],
  ["Certificates and expiry", /Certificate|Crl|Issuer|Pki|Expires|License|Overdue/u],
  ["Keys and security", /Key|Kms|Ceremony|SealCalled|Auth|Polic|Denials|Sensitive|Unusual/u],
  ["Clients and leases", /Client|Request|Mount|Lease|Token|Injector|Secret|Caller|Login/u],
  ["Nodes, raft and storage", /./u],
];

function byTopic(rules: readonly Rule[]): readonly string[] {
  const groups = Map.groupBy(rules, ({ alert }) => TOPICS.find(([, pattern]) => pattern.test(alert))?.[0]);
  return TOPICS.toReversed().flatMap(([topic]) => {
    const names = groups.get(topic)?.map(({ alert }) => alert);
    return names === undefined ? [] : [`**${topic}:** ${codes(names)}`];
  });
}
