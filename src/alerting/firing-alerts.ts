import type { Timestamp } from "../lib/clock.ts";
import { plain } from "../lib/plain-text.ts";
import { redact } from "../lib/secret.ts";
import type { Runbooks } from "../runbook/catalog/load.ts";
import type { AlertFact } from "../runs/runner/ports.ts";
import type { StoreView } from "../runs/store/store.ts";
import { matchRunbook } from "./match-runbook.ts";
import { alertId, alertText } from "./records/read-alerts.ts";
import { silenceStatusOf, readGroupSilences, silencesKey } from "./records/silences.ts";

/** An alert that Alertmanager last reported as firing. Its texts are untrusted. */
export type FiringAlert = {
  /** The key of its group. */
  readonly group: string;
  readonly name: string;
  readonly severity: string | undefined;
  readonly cluster: string | undefined;
  readonly node: string | undefined;
  readonly summary: string | undefined;
  /** The alert's `runbook` label. */
  readonly runbook: string | undefined;
  readonly since: Timestamp;
  /** It is or was silenced, so it may have resolved without a notification. */
  readonly mayHaveEnded: boolean;
  /** The matching runbook, with inputs from the alert's labels. */
  readonly answer: { readonly runbook: string; readonly inputs: Readonly<Record<string, string>> } | undefined;
};

const LONGEST_TEXT = 400;

/** The critical ones first, then the newest. It reads the same records as the cards in Slack, and agrees with them. */
export async function readFiringAlerts(
  { alerts, records }: Pick<StoreView, "alerts" | "records">,
  catalog: Runbooks,
): Promise<readonly FiringAlert[]> {
  const runbooks = [...catalog.values()].map(({ runbook, layer }) => ({ ...runbook, layer }));
  const groups = (await alerts.firing()).map(async (group) => {
    const muting = silenceStatusOf(group, readGroupSilences(await records.get(silencesKey(await alertId(group.key)))));
    return group.alerts
      .filter(({ status }) => status === "firing")
      .map(({ labels: given, annotations, startsAt, fingerprint }): FiringAlert => {
        const labels = cleaned(given);
        return {
          group: group.key,
          name: alertText(labels, "alertname") ?? "An alert without a name",
          severity: alertText(labels, "severity"),
          cluster: alertText(labels, "vault_cluster"),
          node: alertText(labels, "vault_node"),
          summary: alertText(cleaned(annotations), "summary"),
          runbook: alertText(labels, "runbook"),
          since: startsAt,
          mayHaveEnded: muting.unknown.has(fingerprint),
          answer: matchRunbook(labels, runbooks),
        };
      });
  });
  const rank = ({ severity }: FiringAlert): number => Number(severity !== "critical");
  return (await Promise.all(groups))
    .flat()
    .toSorted((left, right) => rank(left) - rank(right) || right.since - left.since);
}

export function cleaned(texts: AlertFact["labels"]): AlertFact["labels"] {
  const cut = (text: string): string =>
    text.length > LONGEST_TEXT ? `${text.slice(0, LONGEST_TEXT).toWellFormed()}…` : text;
  return Object.fromEntries(Object.entries(texts).map(([name, text]) => [name, cut(redact(plain(text)))]));
}
