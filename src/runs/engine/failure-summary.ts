import type { Failure, FailureReason } from "../../lib/failure.ts";
import type { Annotated, Annotations } from "../../runbook/annotations.ts";

/** With any other reason, only the message says what happened. */
const SUMMARIES: Readonly<Partial<Record<FailureReason, string>>> = {
  sealed: "The node is sealed.",
  standby: "The node is a standby, and cannot handle this request.",
  uninitialized: "The node is not initialized.",
  "no-leader": "sealwatch finds no active node.",
  denied: "sealwatch was denied permission.",
  "rate-limited": "A rate limit refused sealwatch's request.",
  unreachable: "sealwatch could not connect.",
  timeout: "sealwatch's request timed out.",
  aborted: "sealwatch's request timed out.",
  "too-large": "The response was too large.",
  "invalid-answer": "sealwatch could not understand the response.",
  "wrong-cluster": "The address leads to another cluster.",
  disabled: "The server's configuration turns this off.",
};

/** One sentence for the first screen; undefined if the message is that sentence. */
export function summarizeFailure({ summary, reason, namespace }: Failure): string | undefined {
  if (summary !== undefined || namespace === undefined) return summary ?? SUMMARIES[reason];
  return namespace === "root-only" ? "This needs a token of the root namespace." : `The namespace is ${namespace}.`;
}

export function withSummary(summary: string | undefined, annotations?: Annotations): Annotations | undefined {
  return summary === undefined ? annotations : { ...annotations, summary };
}

/** What the first screen shows of a stored text. */
export function shownText({ text = "", annotations }: Annotated & { readonly text?: string | undefined }): string {
  return annotations?.summary ?? text;
}

export function withFullStop(text: string): string {
  return /[.!?]\*?$|```$/u.test(text.trimEnd()) ? text : `${text}.`;
}
