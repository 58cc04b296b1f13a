import type { Problem } from "../../src/diagnosis/evaluation/problem.ts";
import { HANDWRITTEN_ALERTS } from "./problem-alerts.ts";

/** Prettier checks the example too, and breaks a longer line. */
const LINE_WIDTH = 120;

/** A long list of alerts is divided among several rules, so that no line has more than 200 characters. */
const SOURCES_OF_A_RULE = /\w.{0,174}(?=\||$)/gu;

const INHIBITIONS =
  "  # From the problems, by `npm run generate`: a cause silences the alerts that are only its consequence.";

/** Rewrites the example configuration of Alertmanager from the `INHIBITIONS` line on. */
export function withInhibitions(example: string, problems: readonly Problem[]): string {
  const [byHand = ""] = example.split(`\n${INHIBITIONS}`);
  const pairs = problems.flatMap((cause) =>
    (cause.explains ?? []).flatMap((name) => {
      const target = problems.find((problem) => problem.name === name);
      // An alert with a hand-written rule also has hand-written inhibitions.
      if (
        cause.alert === undefined ||
        cause.hasOwnRule === true ||
        HANDWRITTEN_ALERTS.has(cause.alert) ||
        target?.alert === undefined
      )
        return [];
      // A generated alert needs no inhibition, because it resolves when another problem explains it. The exception is
      // an alert that a missing fact can keep firing.
      if (!HANDWRITTEN_ALERTS.has(target.alert) && target.needs.length === 0) return [];
      const isOfNodes = hasNodeLabel(cause) && hasNodeLabel(target);
      return [
        { source: cause.alert, target: target.alert, equal: isOfNodes ? "vault_cluster, vault_node" : "vault_cluster" },
      ];
    }),
  );
  const groups = Map.groupBy(pairs, ({ target, equal }) => `${target} ${equal}`);
  const rules = [...groups.values()].flatMap((group) => {
    const sources = [...new Set(group.map(({ source }) => source))].toSorted().join("|");
    const [{ target, equal } = { target: "", equal: "" }] = group;
    return (sources.match(SOURCES_OF_A_RULE) ?? []).map(
      (some) => `${sourceLines(`alertname =~ "${some}"`)}
    target_matchers: [alertname = "${target}", vault_cluster != ""]
    equal: [${equal}]`,
    );
  });
  return `${byHand.trimEnd()}\n${[INHIBITIONS, ...rules].join("\n")}\n`;
}

/** Breaks a long line where Prettier would. */
function sourceLines(matcher: string): string {
  const key = "  - source_matchers:";
  const fitting = [`${key} [${matcher}]`, `${key}\n      [${matcher}]`].find((text) =>
    text.split("\n").every((line) => line.length <= LINE_WIDTH),
  );
  return fitting ?? `${key}\n      [\n        ${matcher},\n      ]`;
}

/** A problem's sentence usually shows whether its alert has a node label. Two hand-written rules are exceptions. */
function hasNodeLabel({ says, alert }: Problem): boolean {
  return alert === "VaultQuorumAtRisk" || (alert !== "VaultAuditBlocked" && says.includes("{node}"));
}
