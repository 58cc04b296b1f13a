import { fill, REMEDY_LABELS, type Problem, type ForbiddableRemedy } from "../../src/diagnosis/evaluation/problem.ts";
import { formatDuration } from "../../src/lib/duration.ts";
import { generatedNote } from "./markdown.ts";

/** Writes `docs/reference/problems.md`: everything that sealwatch can find wrong with a cluster. */
export function problemsPage(problems: readonly Problem[]): string {
  const sorted = problems.toSorted((left, right) => (left.name < right.name ? -1 : 1));
  return `${generatedNote("src/diagnosis/problems")}

# Problems

What sealwatch can find wrong with a cluster. Each problem has one sentence, which is the same in \`sealwatch status\`,
\`sealwatch doctor\`, Slack, the web UI and the runbooks. \`sealwatch_problem{problem="NAME"}\` is 1 while
the problem lasts. If sealwatch cannot check for it, because there is no leader or its token lacks a permission, the
problem is *unknown* and \`sealwatch_problem_judged\` is 0.

${sorted.map(section).join("\n\n")}
`;
}

function section(problem: Problem): string {
  const { name, severity, says, helps, forbids = {}, explains = [], runbook, alert, settlesMs } = problem;
  const plain = (text: string): string => fill(text, { cluster: "*cluster*", node: "*node*", mount: "*mount*" });
  const not = Object.entries(forbids).map(
    ([remedy, why]) => `${REMEDY_LABELS[remedy as ForbiddableRemedy]}, because ${plain(why)}`,
  );
  return [
    `## ${name}`,
    "",
    plain(says),
    "",
    `- helps: ${plain(helps)}`,
    ...(not.length === 0 ? [] : [`- must not be done now: ${not.join(" · ")}`]),
    `- ${[severity, ...(alert === undefined ? [] : [`alert \`${alert}\``]), ...(runbook === undefined ? [] : [`runbook \`${runbook}\``])].join(", ")}`,
    ...(settlesMs === 0 ? [] : [`- a healthy cluster may look like this for up to ${formatDuration(settlesMs)}`]),
    ...(explains.length === 0 ? [] : [`- explains: ${explains.map((each) => `\`${each}\``).join(", ")}`]),
  ].join("\n");
}
