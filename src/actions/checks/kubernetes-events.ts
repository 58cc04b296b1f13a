import { z } from "zod";
import type { ObjectEvent } from "../../kubernetes/workload.ts";
import { formatDuration, parseDuration } from "../../lib/duration.ts";
import { PERMISSIONS } from "../../vocabulary/kubernetes-role.ts";
import { defineCheck } from "../action.ts";
import { formatCount } from "../sentence.ts";
import { redactLines, shorten, Since } from "../shared/kubernetes/untrusted-text.ts";
import { KUBERNETES_LIMITS, podNameOf, readDataClaimName, workloadOf } from "../shared/kubernetes/workload.ts";

const KINDS = new Set(["Pod", "PersistentVolumeClaim", "StatefulSet"]);

/** Kubernetes keeps events for an hour by default, so none proves nothing about the time before. */
export const kubernetesEvents = defineCheck({
  name: "kubernetes.events",
  summary: "Read the events of a node's pod, volume and StatefulSet",
  input: z.strictObject({
    node: z.string().describe("The name of the node."),
    since: Since.default("1h").describe("How far to look back."),
    warnings: z.boolean().default(true).describe("Only warnings."),
    lines: z.int().min(1).max(50).default(5).describe("How many of the newest events `lines` holds."),
  }),
  output: z.object({
    count: z.int().describe("How many events there are."),
    reasons: z.array(z.string()).describe("Their reasons, each once, such as `BackOff` or `FailedMount`."),
    lines: z.array(z.string()).describe("The newest ones as text, oldest first, with secrets redacted."),
  }),
  sentence: (result) => [`${formatCount(result.count, "matching Kubernetes event")}.`, ...result.lines].join("\n"),
  policy: [],
  kubernetes: [PERMISSIONS.listEvents],
  ...KUBERNETES_LIMITS,
  read: async (context, { node, since, warnings, lines }) => {
    const workload = workloadOf(context);
    const names = [podNameOf(context, node), await readDataClaimName(context, node), workload.settings.statefulSet];
    const all = await Promise.all(names.map(async (name) => await workload.events(name, context)));
    const now = context.clock.now();
    const from = now - (parseDuration(since) ?? 0);
    const events = all
      .flat()
      .filter(({ kind, at, isWarning }) => KINDS.has(kind) && at >= from && (isWarning || !warnings))
      .sort((left, right) => left.at - right.at);
    return {
      count: events.length,
      reasons: [...new Set(events.map(({ reason }) => toLine(reason)))],
      lines: events.slice(-lines).map((event) => toLine(describe(event, now))),
    };
  },
});

function describe({ at, kind, reason, message, count }: ObjectEvent, now: number): string {
  const ago = formatDuration(Math.max(1, Math.round((now - at) / 1000)) * 1000);
  return `${ago} ago, ${kind} ${reason}${count > 1 ? ` (${count} times)` : ""}: ${message}`;
}

function toLine(text: string): string {
  return shorten(redactLines([text]).join(" "));
}
