/* Turns the options of `sealwatch silence add` into the matchers of its silences. */
import { nearest } from "../lib/nearest.ts";
import {
  describeDifference,
  equals,
  exactScopes,
  fitsLabels,
  includesAll,
  type Labels,
  type Scope,
} from "./records/silence-scope.ts";
import type { MatcherPredicate, Silence } from "./silence.ts";

export type SilenceSelection = {
  readonly cluster: string;
  readonly node?: string | undefined;
  readonly alert?: string | undefined;
  /** Each as `name=value`. */
  readonly labels?: readonly string[] | undefined;
  /** Also covers the alerts of that name that do not fire now. */
  readonly all?: boolean | undefined;
};

type Situation = {
  /** Every alert in Alertmanager, including silenced ones. */
  readonly firing: readonly Labels[];
  /** The active silences that this person has made for the same reason. */
  readonly earlier: readonly Silence[];
  readonly alertNames: () => Promise<readonly string[]>;
  readonly accepts: MatcherPredicate;
};

/** `note` says how far the silences reach, if the person could expect otherwise. */
type SilencePlan = { readonly scopes: readonly Scope[]; readonly note?: string | undefined };

/** A string says what is wrong with the selection. */
export async function planSilences(selection: SilenceSelection, situation: Situation): Promise<SilencePlan | string> {
  const typed = readSelection(selection);
  if (typeof typed === "string") return typed;
  const name = typed.find((matcher) => matcher.name === "alertname")?.value;
  if (name === undefined) return { scopes: [typed] };
  const named = situation.firing.filter(({ alertname }) => alertname === name);
  if (selection.alert !== undefined && named.length === 0) {
    const unknown = whyUnknown(name, [...(await situation.alertNames()), ...namesOf(situation.firing)]);
    if (unknown !== undefined) return unknown;
  }
  if (named.length > 0 && named.every(({ vault_cluster: cluster = "" }) => cluster === ""))
    return `${name} fires without the label vault_cluster, so no silence of a cluster covers it; silence it on its card in Slack, or in Alertmanager`;
  return selection.all === true ? { scopes: [typed] } : narrow(name, typed, situation);
}

function narrow(name: string, typed: Scope, { firing, earlier, accepts }: Situation): SilencePlan | string {
  const fitting = (scope: Scope): readonly Labels[] => firing.filter((labels) => fitsLabels(accepts, scope, labels));
  const chosen = fitting(typed);
  // Repeating the command must not silence what has begun since, or everything because the alert has ended.
  const repeated = earlier.map(({ matchers }) => matchers).filter((matchers) => includesAll(matchers, typed));
  if (repeated.length > 0) {
    const left = chosen.filter((labels) => !repeated.some((scope) => fitsLabels(accepts, scope, labels)));
    const listed = left.length === 0 ? "" : ` ${name} still notifies for: ${listAlerts(left, chosen)}.`;
    const note = `This repeats your earlier command, so it covers the same alerts.${listed} Use --label or --all to silence others.`;
    return { scopes: repeated, note };
  }
  if (chosen.length > 0) {
    const note = `This covers what fires now. ${name} still notifies with other labels, such as another severity; --all would cover those too.`;
    return { scopes: exactScopes(chosen, firing), note };
  }
  const nearby = fitting(typed.filter((matcher) => SELECTED_BY_OPTIONS.has(matcher.name)));
  if (nearby.length > 0)
    return `no ${name} that fires has these labels; it fires for: ${listAlerts(nearby, [])}. Add --all to silence one that may fire later`;
  return { scopes: [typed], note: `${name} does not fire there now, so this covers every ${name} that begins there.` };
}

const SELECTED_BY_OPTIONS: ReadonlySet<string> = new Set(["alertname", "vault_cluster", "vault_node"]);

function readSelection({ cluster, node, alert, labels = [] }: SilenceSelection): Scope | string {
  const given = Object.entries({ alertname: alert, vault_cluster: cluster, vault_node: node });
  const matchers = given.flatMap(([name, value]) => (value === undefined ? [] : equals(name, value.trim())));
  for (const label of labels) {
    const [, name, value = ""] = /^([A-Z_]\w*)=(?!~)(.*)$/isu.exec(label.trim()) ?? [];
    if (name === undefined) return `--label takes NAME=VALUE, such as mount=database/, and not "${label}"`;
    if (matchers.some((each) => each.name === name))
      return `the label ${name} is given twice, and an alert has only one value for it`;
    // `silence list` shows a value in quotes.
    matchers.push(equals(name, value.replace(/^"(.*)"$/su, "$1")));
  }
  const empty = matchers.find(({ name, value }) => SELECTED_BY_OPTIONS.has(name) && value === "");
  if (empty === undefined) return matchers;
  return empty.name === "alertname"
    ? "the alert's name is empty; give one such as VaultNodeSealed, or leave out --alert to silence every alert"
    : "the node's name is empty; give one, or leave out --node to silence the whole cluster";
}

function whyUnknown(name: string, known: readonly string[]): string | undefined {
  if (known.includes(name)) return undefined;
  const near = nearest(name, known);
  const own = `If it is a rule of your own that does not fire now, write --label alertname=${name} instead of --alert`;
  return `no alert is named "${name}"${near === undefined ? "." : `; did you mean "${near}"?`} ${own}`;
}

function namesOf(alerts: readonly Labels[]): readonly string[] {
  return alerts.flatMap(({ alertname }) => alertname ?? []);
}

const MAX_LISTED = 5;

/** Names each alert by what sets it apart from `others`; without any, by all that no option selects. */
function listAlerts(alerts: readonly Labels[], others: readonly Labels[]): string {
  const described = alerts.slice(0, MAX_LISTED).map((labels) => {
    const { alertname = "", vault_cluster: cluster = "" } = labels;
    return describeDifference(labels, others.length > 1 ? others : [{ alertname, vault_cluster: cluster }]);
  });
  return [...described, ...(alerts.length > MAX_LISTED ? [`and ${alerts.length - MAX_LISTED} more`] : [])].join("; ");
}
