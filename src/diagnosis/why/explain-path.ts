/* `why --policies`: what a token with these policies may do at a path. It needs no audit log. */
import { renderFix, isSafeFix } from "../../lib/client-fixes.ts";
import { codeList } from "../audit/describe-change.ts";
import { quote } from "../policies/quote-policy.ts";
import type { WhyEntry } from "./answer.ts";
import { DENIAL_ADVICE, explainDenial, type DenialAccount, type PolicyContext } from "./explain-denial.ts";
import { findKvMismatch, mountsOf } from "./path-hints.ts";

export type PathQuestion = {
  readonly namespace: string;
  /** The path as given to the API, or to `kv get`. */
  readonly path: string;
  readonly operation: string;
  readonly policies: readonly string[];
};

export type PathAnswer = Pick<WhyEntry, "headline" | "facts" | "advice" | "stanza" | "commands"> &
  Pick<DenialAccount, "verdict">;

export function explainPath(question: PathQuestion, context: Omit<PolicyContext, "changes">): PathAnswer {
  const { namespace, operation, policies } = question;
  const typed = operation === "list" && !question.path.endsWith("/") ? `${question.path}/` : question.path;
  const mismatch = findKvMismatch({ ...question, path: typed }, context.lookup);
  const path = mismatch?.isCertain ? mismatch.path.slice(namespace.length) : typed;
  const mount = mountsOf(namespace, path, context.lookup)?.find((each) => path.startsWith(each.path));
  const unknown = { entity: undefined, parameters: undefined, preferred: [] };
  const denial = { ...question, ...unknown, path, mount, tokenNamespace: namespace };
  const { verdict, facts, stanza, fixes } = explainDenial(denial, { ...context, changes: [] });
  const may = { allowed: "may", unknown: "may or may not", unread: "may or may not" }[verdict as string] ?? "may not";
  const advice = {
    ...DENIAL_ADVICE,
    allowed: "",
    unread: "",
    unknown: "`vault token capabilities` decides it for a real token.",
  };
  return {
    verdict,
    headline: `A token with ${codeList(policies, 5)} ${may} ${operation} ${quote(namespace + path)}`,
    facts: [...(mismatch?.isCertain ? [mismatch.says] : []), ...facts],
    advice: advice[verdict],
    stanza,
    commands: fixes.filter(isSafeFix).map((fix) => renderFix(fix, context.product)),
  };
}
