import { formatDuration } from "../../../lib/duration.ts";
import { defineProblem, type Finding } from "../../../diagnosis/evaluation/problem.ts";
import type { PrefixSummary } from "../summary.ts";

/** For the prefixes of `clusters[].clients.secrets`. */
export const secretsOverdue = defineProblem({
  name: "secrets-overdue",
  severity: "warning",
  traits: { impact: "advisory", isBacklog: true },
  says: "Secrets in {mount} ({cluster}) are overdue for rotation.",
  helps: "List them with `sealwatch expiry {cluster}`, and have their owners rotate them.",
  alert: "VaultSecretsOverdue",
  hasOwnRule: true,
  settlesMs: 0,
  needs: ["secretAges"],
  doubt: ({ last }) => {
    const { prefix, gap } = last.secretAges?.value.find((each) => each.gap !== undefined) ?? {};
    return gap && { notChecked: `${prefix}: ${gap.why}` };
  },
  find: ({ secretAges }) => secretAges.filter(({ overdue }) => overdue > 0).map(toFinding),
});

function toFinding({ prefix, maxAgeMs, overdue, current, unknown, at, oldestAt = at }: PrefixSummary): Finding {
  const count = unknown > 0 ? `at least ${overdue}` : `${overdue} of ${overdue + current}`;
  const detail = `${count} older than ${formatDuration(maxAgeMs)}, the oldest ${formatDuration(at - oldestAt)}`;
  return { mount: prefix, detail, since: oldestAt + maxAgeMs };
}
