import { isAlertOfProblem } from "../../src/diagnosis/evaluation/firing.ts";
import { ALERTS_OF_A_SEAL } from "../../src/diagnosis/evaluation/intentional-seal.ts";
import { fill, REMEDY_LABELS, type Problem, type ForbiddableRemedy } from "../../src/diagnosis/evaluation/problem.ts";
import { outdatedSeal } from "../../src/diagnosis/problems/outdated-seal.ts";
import { outdatedVersion } from "../../src/diagnosis/problems/outdated-version.ts";
import { sealedOnPurpose } from "../../src/diagnosis/problems/sealed-on-purpose.ts";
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

const WITHHELD = "The usual next step is not safe now: `sealwatch status` says why.";

/** Writes `alerts/problems.rules.yaml`: a rule for each problem whose alert is not written by hand. */
export function problemAlerts(problems: readonly Problem[], takesNode: (runbook: string) => boolean): string {
  const rules = problems
    .filter(({ alert, hasOwnRule }) => alert !== undefined && hasOwnRule !== true && !HANDWRITTEN_ALERTS.has(alert))
    .map((problem) => ruleOf(problem, takesNode));
  return `# ${generatedNote("src/diagnosis/problems").replaceAll(/^<!-- | -->$/gu, "")}
# The words are those of sealwatch status, doctor, Slack and the runbooks. See seal.rules.yaml for what all files here have in common.
groups:
  - name: sealwatch-problems
    rules:
${rules.join("\n")}
`;
}

/**
 * The part after `or` keeps a firing alert while no replica can evaluate the problem, so that "unknown" does not
 * resolve it. A page is kept for an hour at most; by then VaultProblemUnconfirmed has made a ticket of it. A problem
 * that needs no fact is always evaluated.
 */
function ruleOf(problem: Problem, takesNode: (runbook: string) => boolean): string {
  const { name, alert, severity, says, runbook = FALLBACK_RUNBOOK, settlesMs, needs } = problem;
  const link = `{{ $externalLabels.sealwatch_url }}/runbooks/${runbook}?cluster={{ $labels.vault_cluster | urlquery }}`;
  const node = `{{ with $labels.vault_node }}&node={{ . | urlquery }}{{ end }}`;
  const mount = says.includes("{mount}") && runbook !== FALLBACK_RUNBOOK ? "&mount={{ $labels.mount | urlquery }}" : "";
  const labels = `vault_cluster, ${says.includes("{mount}") ? "mount" : "vault_node"}`;
  const isRecent = `
            and on (${labels}) max_over_time(sealwatch_problem{problem="${name}"}[1h])`;
  return `      - alert: ${alert}
        expr: |
          max by (${labels}) (sealwatch_problem{problem="${name}"}) == 1
          or
          max by (${labels}) (ALERTS{alertname="${alert}", alertstate="firing"})
            and on (vault_cluster) max by (vault_cluster) (sealwatch_problem_judged{problem="${name}"}) == 0${severity === "critical" && needs.length > 0 ? isRecent : ""}
        for: ${formatDuration(Math.max(MIN_FOR_MS, settlesMs)).replace(" ", "")}
        labels:
          severity: ${severity}
          runbook: ${runbook}
        annotations:
          summary: ${quoted(inTemplate(says))}
          description: ${quoted(inTemplate(`Next: ${adviceOf(problem)}`))}
          runbook_url: ${quoted(takesNode(runbook) ? link + node : link + mount)}`;
}

/** `labels` is the template's variable for the labels of the problem's series. */
function adviceOf({ name, helps, orders: all, forbids = {} }: Problem, labels = "$labels"): string {
  const orders = all.filter(({ isNeverWithheld }) => isNeverWithheld !== true);
  const not = Object.entries(forbids).map(
    ([remedy, why]) => `No ${REMEDY_LABELS[remedy as ForbiddableRemedy]} now: ${why}.`,
  );
  const series = `sealwatch_problem_advice_withheld{vault_cluster=%q,vault_node=%q,problem='${name}'}`;
  const rest = orders.reduce((left, { text }) => left.replace(text, ""), helps);
  const safe = `${rest} ${WITHHELD}`.replaceAll(/ +/gu, " ").trim();
  const isWithheld = `printf \`${series}\` ${labels}.vault_cluster ${labels}.vault_node | query`;
  return [orders.length === 0 ? helps : `{{ if ${isWithheld} }}${safe}{{ else }}${helps}{{ end }}`, ...not].join(" ");
}

/** Marks where a hand-written rule gets its problems' sentences: from the mark to the end of the line. */
const MARK = /^( +(?:Next: )?\{\{\/\* (says|helps) \*\/\}\}).*$/gmu;

/** Writes the sentences of each alert's problems into a rule file. Prometheus picks one by `sealwatch_problem`. */
export function withProblemTexts(file: string, problems: readonly Problem[]): string {
  return file
    .split(/^(?= +- alert: )/mu)
    .map((rule) => ruleWithTexts(rule, problems))
    .join("");
}

function ruleWithTexts(rule: string, problems: readonly Problem[]): string {
  const [, alertName = ""] = /^ +- alert: (\w+)/u.exec(rule) ?? [];
  const own = problems.filter((problem) => problem.hasOwnRule !== true && isAlertOfProblem(alertName, problem));
  const labels = rule.includes("max by (vault_cluster, vault_node")
    ? ["vault_cluster", "vault_node"]
    : ["vault_cluster"];
  const matchers = [...labels.map((label) => `${label}=%q`), `problem=~'${own.map(({ name }) => name).join("|")}'`];
  const query = `printf "sealwatch_problem{${matchers.join(",")}}" ${labels.map((label) => `$labels.${label}`).join(" ")}`;
  return rule.replaceAll(MARK, (_line, mark: string, part: string) => {
    const cases = own.map((problem) => {
      const text = inTemplate(
        part === "says" ? problem.says : adviceOf(problem, "$found.Labels"),
        "{{ $found.Labels.vault_node }}",
      );
      return `{{ if eq $found.Labels.problem "${problem.name}" }}${text}{{ end }}`;
    });
    if (!ALERTS_OF_A_SEAL.has(alertName))
      return `${mark}{{ with ${query} | query }}{{ $found := first . }}${cases.join("")}{{ else -}}`;
    return `${mark}{{ $all := ${query} | query }}${onPurpose(part)}{{ else if $all }}{{ $found := first $all }}${cases.join("")}{{ else -}}`;
  });
}

/** Goes before any advice that brings nodes back. */
const OUTDATED = Object.entries({
  [outdatedVersion.name]: "Install the newer version on",
  [outdatedSeal.name]: "Configure the new seal on",
})
  .map(
    ([name, change]) =>
      `{{ range printf "max by (vault_node) (sealwatch_problem{vault_cluster=%q,problem='${name}'})" $labels.vault_cluster | query }}${change} {{ .Labels.vault_node }} before you start or unseal it. {{ end }}`,
  )
  .join("");

/**
 * Returns template text that mentions a running upgrade and opens an `if`. The first branch replaces the advice while
 * the alert's nodes are sealed on purpose.
 */
function onPurpose(part: string): string {
  const series = (matchers: string): string =>
    `sealwatch_operation_start_timestamp_seconds{vault_cluster=%[1]q,${matchers}}`;
  const sealed = (node: string): string => series(`operation=~'seal|reopen',vault_node${node}`);
  const ofNode = `printf "${sealed("=''")} or ${sealed("=%[2]q")}" $labels.vault_cluster $labels.vault_node`;
  const open = `{{ $seals := ${ofNode} | query }}{{ if $seals }}{{ $seal := first $seals }}`;
  const reopening = '{{ if eq $seal.Labels.operation "reopen" }}';
  if (part === "helps") {
    const spared = `{{ if not $labels.vault_node }}{{ range printf "max by (vault_node) (${sealed("!=''")})" $labels.vault_cluster | query }}Do not unseal {{ .Labels.vault_node }}: it was sealed on purpose. For the other nodes: {{ end }}{{ end }}`;
    return `${OUTDATED}${spared}${open}${reopening}Unseal only when {{ $seal.Labels.run }} asks for it.{{ else }}Do not unseal. ${inTemplate(sealedOnPurpose.helps)}{{ end }}`;
  }
  const upgrade = `{{ with printf "${series("operation='upgrade'")}" $labels.vault_cluster | query }}Upgrade in progress ({{ . | first | label "run" }}). {{ end }}`;
  const time = '{{ $seal.Value | humanizeTimestamp | reReplaceAll ":[0-9.]+ [+]0000" "" }}';
  return `${upgrade}${open}{{ or $seal.Labels.vault_node $labels.vault_cluster }} was sealed on purpose${reopening}, and {{ $seal.Labels.run }} is reopening it.{{ else }} at ${time} ({{ $seal.Labels.run }}). Do not unseal.{{ end }}`;
}

function inTemplate(text: string, node = "{{ $labels.vault_node }}"): string {
  return fill(text, { cluster: "{{ $labels.vault_cluster }}", node, mount: "{{ $labels.mount }}" });
}

/** A JSON string is also a valid YAML string. */
function quoted(text: string): string {
  return JSON.stringify(text);
}
