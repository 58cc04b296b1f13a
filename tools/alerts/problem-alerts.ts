import { fill, type Problem } from "../../src/diagnosis/evaluation/problem.ts";
import { formatDuration } from "../../src/lib/duration.ts";
import { generatedNote } from "../docs/markdown.ts";

/** These alerts have hand-written rules, because they need more than the presence of a problem. */
export const HANDWRITTEN_ALERTS: ReadonlySet<string> = new Set([
  "VaultAuditBlocked",
  "VaultBackupStale",
  "VaultKmsUnavailable",
  "VaultNoActiveNode",
  "VaultNodeSealed",
  "VaultNodeUnreachable",
  "VaultQuorumAtRisk",
]);

/** The runbook for a problem that has none of its own. */
const FALLBACK_RUNBOOK = "diagnose";

/** The minimum `for` of an alert, even when its problem settles sooner. */
const MIN_FOR_MS = 30_000;

const HELD = "problem:sealwatch_problem:held";

const HELD_RULE = `      - record: ${HELD}
        # The problems that the diagnosis finds, except those of a node in maintenance. A problem whose alert fires is
        # held while no replica can evaluate it, so that "unknown" does not resolve the alert. A page is held for an hour
        # at most: by then VaultProblemUnconfirmed has made a ticket of it.
        expr: |
          max by (vault_cluster, vault_node, mount, problem, severity, alertname) (
            sealwatch_problem{maintenance=""}
            or (
              ${HELD} and on (vault_cluster, vault_node, mount, alertname) ALERTS{alertstate="firing"}
              or ${HELD} and on (vault_cluster, vault_node, alertname) ALERTS{alertstate="firing", mount=""}
            )
              and on (vault_cluster, problem) max by (vault_cluster, problem) (sealwatch_problem_judged) == 0
              unless (
                ${HELD}{severity="critical"}
                  unless on (vault_cluster, vault_node, mount, problem) max_over_time(sealwatch_problem[1h])
              )
          )`;

/** A line of this many characters at most stays within 200 with its indentation. */
const TEXT_LINES = /\S.{0,169}(?=\s|$)/gu;

/** Writes `alerts/problems.rules.yaml`: a rule for each problem whose alert is not written by hand. */
export function problemAlerts(problems: readonly Problem[], takesNode: (runbook: string) => boolean): string {
  const rules = problems
    .filter(({ alert, hasOwnRule }) => alert !== undefined && hasOwnRule !== true && !HANDWRITTEN_ALERTS.has(alert))
    .map((problem) => ruleOf(problem, takesNode));
  return `# ${generatedNote("src/diagnosis/problems").replaceAll(/^<!-- | -->$/gu, "")}
# Each summary is the problem's sentence in \`sealwatch status\`. See seal.rules.yaml for what all files here have in common.
groups:
  - name: sealwatch-problems
    rules:
${[HELD_RULE, ...rules].join("\n\n")}
`;
}

function ruleOf(problem: Problem, takesNode: (runbook: string) => boolean): string {
  const { name, alert, severity, says, runbook = FALLBACK_RUNBOOK, settlesMs } = problem;
  const isOfMount = says.includes("{mount}");
  const link = `{{ $externalLabels.sealwatch_url }}/runbooks/${runbook}?cluster={{ $labels.vault_cluster }}`;
  const mount = isOfMount && runbook !== FALLBACK_RUNBOOK ? "&mount={{ $labels.mount | urlquery }}" : "";
  const summary = fill(says, {
    cluster: "{{ $labels.vault_cluster }}",
    node: "{{ $labels.vault_node }}",
    mount: "{{ $labels.mount }}",
  });
  return `      - alert: ${alert}
        expr: max by (vault_cluster, ${isOfMount ? "mount" : "vault_node"}) (${HELD}{problem="${name}"})
        for: ${formatDuration(Math.max(MIN_FOR_MS, settlesMs)).replace(" ", "")}
        labels:
          severity: ${severity}
          runbook: ${runbook}
        annotations:
          summary: >-
            ${summary.match(TEXT_LINES)?.join("\n            ")}
          description: See \`sealwatch status\` for the next step.
          runbook_url: "${link}${takesNode(runbook) ? "&node={{ $labels.vault_node | urlquery }}" : mount}"`;
}
