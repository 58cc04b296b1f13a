import { z } from "zod";
import { parseDuration } from "../../lib/duration.ts";
import { PERMISSIONS } from "../../vocabulary/kubernetes-role.ts";
import { isAuditLine } from "../../server-log/plain-line.ts";
import { defineCheck } from "../action.ts";
import { formatCount } from "../sentence.ts";
import { unlessHidden } from "../shared/hidden-log.ts";
import { redactLines, shorten, Since } from "../shared/kubernetes/untrusted-text.ts";
import { KUBERNETES_LIMITS, podNameOf, workloadOf } from "../shared/kubernetes/workload.ts";

export const kubernetesLogs = defineCheck({
  name: "kubernetes.logs",
  summary: "Read the end of a node's log",
  input: z.strictObject({
    node: z.string().describe("The name of the node."),
    since: Since.default("15m").describe("How far to look back. At most the last 5000 lines and 4 MB are read."),
    pattern: z
      .string()
      .max(500)
      .default("")
      .describe("Keeps the lines that contain one of these texts, separated by `|`, in any letter case; default: all."),
    previous: z.boolean().default(false).describe("Read the container that ran before the last restart."),
    audit: z.boolean().default(true).describe("Include the records of an audit device that writes to stdout."),
    lines: z.int().min(1).max(50).default(10).describe("How many of the last matching lines `lines` holds."),
  }),
  output: z.object({
    found: z.boolean().describe("There is a log: the pod exists, and that container has run."),
    count: z.int().describe("How many of the lines that were read match."),
    lines: z.array(z.string()).describe("The last of them, with secrets redacted, and cut at 400 characters."),
    cut: z.boolean().describe("The log of that time is longer than what was read, so `count` may be too low."),
  }),
  sentence: (result, { node }) =>
    result.found
      ? [
          `${result.cut ? "At least " : ""}${formatCount(result.count, "matching line")} in the log of ${node}.`,
          ...result.lines,
        ].join("\n")
      : `Kubernetes has no such log of ${node}.`,
  policy: [],
  kubernetes: [PERMISSIONS.getPod, PERMISSIONS.getLog],
  ...KUBERNETES_LIMITS,
  read: async (context, { node, since, pattern, previous, audit, lines }) => {
    const workload = workloadOf(context);
    const pod = await workload.pod(podNameOf(context, node), context);
    const sinceSeconds = Math.ceil((parseDuration(since) ?? 0) / 1000);
    const log =
      pod && (await workload.log({ pod: pod.name, container: pod.container, sinceSeconds, previous }, context));
    if (log === undefined) return { found: false, count: 0, lines: [], cut: false };
    const texts = pattern.toLowerCase().split("|").filter(Boolean);
    // Redacted first, or a pattern could find out a secret letter by letter.
    const matching = redactLines(log.lines.filter((line) => audit || !isAuditLine(line))).filter(
      (line) => line.trim() !== "" && (texts.length === 0 || texts.some((text) => line.toLowerCase().includes(text))),
    );
    const shown = unlessHidden(context, matching.slice(-lines).map(shorten));
    return { found: true, count: matching.length, lines: shown, cut: log.isCut };
  },
});
