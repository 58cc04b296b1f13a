/* What a silence covers, for Slack and the terminal alike. */
import type { Timestamp } from "../../lib/clock.ts";
import type { Matcher, MatcherPredicate, Silence } from "../silence.ts";

export type Labels = Readonly<Record<string, string>>;

/** The matchers of one silence. */
export type Scope = readonly Matcher[];

/** The filter with which Alertmanager lists all its alerts. */
export const ANY_ALERT = 'alertname!=""';

export function equals(name: string, value: string): Matcher {
  return { name, operator: "=", value };
}

export function oneOf(name: string, values: readonly string[]): Matcher {
  const distinct = [...new Set(values)].toSorted();
  const pattern = distinct.map((value) => value.replaceAll(/[\\^$.*+?()[\]{}|]/gu, String.raw`\$&`)).join("|");
  return distinct.length === 1 ? equals(name, distinct.join("")) : { name, operator: "=~", value: pattern };
}

/** A missing label counts as empty, as in Alertmanager. */
function labelOf(labels: Labels, name: string): string {
  return Object.hasOwn(labels, name) ? (labels[name] ?? "") : "";
}

export function fitsLabels(accepts: MatcherPredicate, scope: Scope, labels: Labels): boolean {
  return scope.every((matcher) => accepts(matcher, labelOf(labels, matcher.name)));
}

const LEADING = ["alertname", "vault_cluster", "vault_node"];

/** The labels that say what these alerts are about, in the order in which people read them. */
function labelNamesOf(alerts: readonly Labels[]): readonly string[] {
  // `runbook` only says what to do. `vault_cluster` counts even if it is missing: other teams may use the same name.
  const names = new Set(["vault_cluster", ...alerts.flatMap((labels) => Object.keys(labels))]);
  names.delete("runbook");
  const others = [...names].filter((name) => !LEADING.includes(name)).toSorted();
  return [...LEADING.filter((name) => names.has(name)), ...others];
}

/**
 * The silences that cover the chosen alerts and no others. They match every label, so another mount, key or severity
 * still notifies. `firing` are all the known alerts, whose further labels the chosen ones must not have.
 */
export function exactScopes(chosen: readonly Labels[], firing: readonly Labels[]): readonly Scope[] {
  return [...Map.groupBy(chosen, (labels) => labelOf(labels, "alertname"))].flatMap(([alertname, alerts]) => {
    const names = labelNamesOf([...alerts, ...firing.filter((labels) => labelOf(labels, "alertname") === alertname)]);
    // Alerts share a silence only if they differ in one label. Lists of values for two would cover other pairs too.
    const groupings = names.map((varying) =>
      Map.groupBy(alerts, (labels) => JSON.stringify(names.map((name) => name === varying || labelOf(labels, name)))),
    );
    const [fewest] = groupings.toSorted((left, right) => left.size - right.size);
    return [...(fewest?.values() ?? [])].map((group) =>
      names.map((name) =>
        oneOf(
          name,
          group.map((labels) => labelOf(labels, name)),
        ),
      ),
    );
  });
}

/** An alert's labels as `name=value`, without those that all of `others` share with it. */
export function describeDifference(labels: Labels, others: readonly Labels[]): string {
  return labelNamesOf([labels, ...others])
    .filter((name) => others.some((other) => labelOf(other, name) !== labelOf(labels, name)))
    .map((name) => `${name}=${labelOf(labels, name)}`)
    .join(" ");
}

/** Whether the scope has each of these matchers, and so covers no more than they do. */
export function includesAll(scope: Scope, matchers: Scope): boolean {
  return matchers.every(({ name, operator, value }) =>
    scope.some((each) => each.name === name && each.operator === operator && each.value === value),
  );
}

/** A silence with the same matchers that covers this much of the wanted time makes a second one needless. */
const MIN_COVERAGE = 0.9;

type Wanted = Pick<Silence, "matchers" | "createdBy" | "endsAt">;

/**
 * `enough` is a silence that makes the wanted one needless. Otherwise the wanted one replaces the author's `shorter`
 * ones, so that repeating a request never leaves two.
 */
export function findExisting(
  listed: readonly Silence[],
  { matchers, createdBy, endsAt }: Wanted,
  now: Timestamp,
): { readonly enough: Silence | undefined; readonly shorter: readonly Silence[] } {
  const same = listed.filter(
    (each) => each.state === "active" && includesAll(each.matchers, matchers) && includesAll(matchers, each.matchers),
  );
  return {
    enough: same.find((each) => each.endsAt - now >= (endsAt - now) * MIN_COVERAGE),
    shorter: same.filter((each) => each.createdBy === createdBy),
  };
}
