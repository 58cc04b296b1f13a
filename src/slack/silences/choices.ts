import { alertText, valuesOf } from "../../alerting/records/read-alerts.ts";
import type { Matcher } from "../../alerting/silence.ts";
import { formatDuration, parseDuration } from "../../lib/duration.ts";
import type { AlertFact, AlertGroup } from "../../runs/runner/ports.ts";
import { MAX_OPTIONS, optionOf } from "../actions/fields.ts";
import type { Bot } from "../bot.ts";
import { didYouMean, quoteArgument } from "../commands/subcommand.ts";

/** An option of the form. Its label is unique, and names everything that its matchers match. */
export type Choice = { readonly label: string; readonly matchers: readonly Matcher[] };

/** The options of one field; `first` is preselected. */
export type Field<T> = { readonly options: readonly T[]; readonly first: T | undefined };

export type Choices = {
  readonly alert: Field<Choice>;
  readonly scope: Field<Choice>;
  readonly duration: Field<{ readonly label: string; readonly milliseconds: number }>;
  /** A typed name of an alert that sealwatch does not know. */
  readonly unseen?: string | undefined;
};

const EVERY_ALERT: Choice = { label: "Every alert", matchers: [] };

function equals(name: string, value: string): Matcher {
  return { name, operator: "=", value };
}

function oneAlert(name: string): Choice {
  return { label: `Only ${name}`, matchers: [equals("alertname", name)] };
}

function wholeCluster(cluster: string): Choice {
  return { label: `Cluster ${cluster}, with all its nodes`, matchers: [equals("vault_cluster", cluster)] };
}

function someNodes(cluster: string, nodes: readonly string[]): Choice {
  const pattern = nodes.map((node) => node.replaceAll(/[\\^$.*+?()[\]{}|]/gu, String.raw`\$&`)).join("|");
  const matcher: Matcher =
    nodes.length === 1 ? equals("vault_node", nodes.join("")) : { name: "vault_node", operator: "=~", value: pattern };
  const label = `${nodes.length === 1 ? "Node" : "Nodes"} ${nodes.join(", ")} of ${cluster}`;
  return { label, matchers: [equals("vault_cluster", cluster), matcher] };
}

/** An alert without a cluster may have a name that other teams use too, so all its labels must fit. */
function outsideClusters({ labels }: AlertFact): Choice {
  const others = Object.entries(labels).filter(([name]) => name !== "alertname" && name !== "vault_cluster");
  return {
    label: ["No cluster", ...others.map(([name, value]) => `${name}=${value}`)].join(", "),
    matchers: [equals("vault_cluster", ""), ...others.map(([name, value]) => equals(name, value))],
  };
}

/** For a card's button. Preselects the narrowest options that cover the firing alerts, if there are such. */
export function choicesForGroup(group: AlertGroup, maxMs: number): Choices {
  const firing = group.alerts.filter(({ status }) => status === "firing");
  const shownAlerts = { ...group, alerts: firing.length > 0 ? firing : group.alerts };
  const names = valuesOf(shownAlerts, "alertname").map(oneAlert);
  const byCluster = Map.groupBy(shownAlerts.alerts, ({ labels }) => alertText(labels, "vault_cluster"));
  const scopes = [...byCluster].map(([cluster, alerts]) => scopesOf(cluster, { ...group, alerts }));
  return {
    alert: field([...names, ...(byCluster.has(undefined) ? [] : [EVERY_ALERT])], only(names)),
    scope: field(
      scopes.flatMap(({ options }) => options),
      only(scopes)?.first,
    ),
    duration: durations(maxMs, undefined),
  };
}

function scopesOf(cluster: string | undefined, group: AlertGroup): Field<Choice> {
  if (cluster === undefined) {
    const options = group.alerts.map(outsideClusters);
    return { options, first: only(options) };
  }
  const nodes = valuesOf(group, "vault_node").toSorted();
  const whole = wholeCluster(cluster);
  const each = nodes.map((node) => someNodes(cluster, [node]));
  if (group.alerts.some(({ labels }) => alertText(labels, "vault_node") === undefined))
    return { options: [whole, ...each], first: whole };
  const all = someNodes(cluster, nodes);
  // A label that Slack cannot show in full would hide some of the nodes.
  const isLegible = nodes.length === 1 || optionOf(all.label).text.text === all.label;
  return isLegible ? { options: [all, whole, ...each], first: all } : { options: [whole, ...each], first: undefined };
}

type KnownNames = { readonly nodes: ReadonlyMap<string, readonly string[]>; readonly alerts: readonly string[] };
type SilenceArguments = Partial<Record<"cluster" | "node" | "alert" | "duration", string>>;

/** For `/vault silence [cluster] [node] [alert] [duration]`, in any order. A string (mrkdwn) says what is wrong. */
export async function choicesForCommand(
  bot: Pick<Bot, "alerts" | "clusters" | "catalog">,
  words: readonly string[],
  maxMs: number,
): Promise<Choices | string> {
  const known = await readKnownNames(bot);
  const typed = parseArguments(words, known);
  if (typeof typed === "string") return typed;
  const { cluster, node, alert } = typed;
  const milliseconds = parseDuration(typed.duration ?? "");
  if (milliseconds !== undefined && (milliseconds < 60_000 || milliseconds > maxMs))
    return `A silence from Slack lasts from 1m to ${formatDuration(maxMs)} (\`alertmanager.api.maxSilence\`).`;
  const clusters = [...known.nodes].filter(
    ([name, nodes]) => (cluster ?? name) === name && (node === undefined || nodes.includes(node)),
  );
  if (clusters.length === 0)
    return `The cluster ${quoteArgument(cluster ?? "")} has no node ${quoteArgument(node ?? "")}.`;
  const named = clusters.map(([name]) => (node === undefined ? wholeCluster(name) : someNodes(name, [node])));
  const nodes = clusters.flatMap(([name, all]) => all.map((each) => someNodes(name, [each])));
  const first = alert === undefined ? EVERY_ALERT : oneAlert(alert);
  return {
    alert: field([first, EVERY_ALERT, ...known.alerts.map(oneAlert)], words.length === 0 ? undefined : first),
    scope: field([...named, ...nodes], only(named)),
    duration: durations(maxMs, milliseconds),
    unseen: alert === undefined || known.alerts.includes(alert) ? undefined : alert,
  };
}

/** Stored alerts also name nodes that discovery no longer finds, and alerts that no runbook lists. */
async function readKnownNames({
  alerts,
  clusters,
  catalog,
}: Pick<Bot, "alerts" | "clusters" | "catalog">): Promise<KnownNames> {
  const labels = (await alerts.list()).flatMap((group) => group.alerts.map((alert) => alert.labels));
  const nodes = clusters.map(({ name, nodes: members }) => {
    const alerted = labels.flatMap((each) => (each["vault_cluster"] === name && alertText(each, "vault_node")) || []);
    return [name, [...new Set([...members.map((member) => member.name), ...alerted])]] as const;
  });
  const listed = [...catalog().values()].flatMap(({ runbook }) => runbook.alerts);
  const seen = labels.flatMap((each) => alertText(each, "alertname") ?? []);
  return { nodes: new Map(nodes), alerts: [...new Set([...seen, ...listed])].toSorted() };
}

function parseArguments(words: readonly string[], known: KnownNames): SilenceArguments | string {
  const names = { cluster: [...known.nodes.keys()], node: [...known.nodes.values()].flat(), alert: known.alerts };
  const typed: SilenceArguments = {};
  for (const word of words) {
    const readings = (["cluster", "node", "alert"] as const).flatMap((kind) => {
      const name =
        names[kind].find((each) => each === word) ??
        names[kind].find((each) => each.toLowerCase() === word.toLowerCase());
      return name === undefined ? [] : [[kind, name] as [keyof SilenceArguments, string]];
    });
    if (parseDuration(word) !== undefined) readings.push(["duration", word]);
    // The rules are in Prometheus, so an alert that never fired is not known here.
    if (/^(?:Vault|Sealwatch)[A-Z]\w{1,60}$/u.test(word)) readings.push(["alert", word]);
    if (readings.length === 0)
      return `${quoteArgument(word)} is no cluster, node, alert or duration.${didYouMean(word, Object.values(names).flat())} ${USAGE}`;
    const [kind, name] = readings.find(([each]) => typed[each] === undefined) ?? [];
    if (kind === undefined || name === undefined) return `${quoteArgument(word)} is one word too many. ${USAGE}`;
    typed[kind] = name;
  }
  return typed;
}

const USAGE = "Type `/vault silence [cluster] [node] [alert] [duration]`; the form asks for the reason.";

const HOUR = 3_600_000;
const USUAL = [0.25, 0.5, 1, 2, 4, 8, 12, 24, 72, 168].map((hours) => hours * HOUR);

function durations(maxMs: number, typed: number | undefined): Choices["duration"] {
  const option = (milliseconds: number) => ({ label: formatDuration(milliseconds), milliseconds });
  const first = typed ?? Math.min(HOUR, maxMs);
  const all = [...USUAL.filter((each) => each < maxMs), maxMs, first].toSorted((left, right) => left - right);
  return field(all.map(option), option(first));
}

function field<T extends { readonly label: string }>(options: readonly T[], first: T | undefined): Field<T> {
  return { options: [...new Map(options.map((each) => [each.label, each])).values()].slice(0, MAX_OPTIONS), first };
}

function only<T>(all: readonly T[]): T | undefined {
  return all.length === 1 ? all[0] : undefined;
}
