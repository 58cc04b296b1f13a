import type { Timestamp } from "../../lib/clock.ts";
import { innermostCause } from "../../server-log/message.ts";
import type { ClusterLogs } from "../../server-log/node-log.ts";

/**
 * The most relevant first.
 * - `client`: the quote is from the audit log.
 * - `shared`: the leader keeps logging the message, or any node does while there is no leader.
 * - `known`: the message has a hint.
 * - `secondary`: the message follows from another failure.
 * - `isolated`: a warning that does not repeat.
 * - `usual`: the node also logged the message while it was healthy, or the message cannot be the cause.
 */
export const RELEVANCE = [
  "client",
  "exit",
  "shared",
  "known",
  "error",
  "warning",
  "secondary",
  "isolated",
  "usual",
] as const;
export type Relevance = (typeof RELEVANCE)[number];

/** One message of a node's log. */
export type LogQuote = {
  readonly node: string;
  readonly at: Timestamp;
  /** Set if the quote is about failing clients. `node` is then empty. */
  readonly problem?: string;
  readonly mount?: string;
  /** Such as "vault-2 exited at 03:02 UTC". Names from the audit log are in backticks. */
  readonly caption: string;
  /** Set only for a failing client: the caption without the time, for a headline. */
  readonly summary?: string | undefined;
  /** Redacted and one line, but UNTRUSTED: show it as code. Empty if the caption says it all. */
  readonly text: string;
  /** Advice for a well-known error; otherwise empty. */
  readonly hint: string;
  readonly relevance: Relevance;
};

/** The error that must be fixed before any other step on `node` can help. */
export type StandingError = {
  readonly node: string;
  /** `quote.node` is the node that logged the error, and may differ from `node`. */
  readonly quote: LogQuote;
  /** When the error began. This identifies the error without storing any of its text. */
  readonly since: Timestamp;
  readonly isOfKms: boolean;
};

export type LogEvidence = {
  /** The quotes of every node that has a problem, the most relevant first. */
  readonly quotes: readonly LogQuote[];
  /** At most one for each node. */
  readonly standing: readonly StandingError[];
  /** The nodes whose process runs, but has not opened its port. */
  readonly starting: readonly string[];
  readonly sources: ClusterLogs["nodes"];
};

const FIRST = 2;
const MORE = 6;

/**
 * For a first screen: one or two lines about these nodes, or about any node if none is given. The nodes' standing error
 * comes first. Errors that all clients get, and the standing errors of other nodes, are candidates too.
 */
export function firstQuotes(
  quotes: readonly LogQuote[] = [],
  nodes: readonly string[] = [],
  standing: readonly StandingError[] = [],
): readonly LogQuote[] {
  const own = quotes.filter(
    ({ node, relevance }) =>
      relevance !== "usual" && relevance !== "client" && (nodes.length === 0 || nodes.includes(node)),
  );
  const [best, ...rest] = [...standing.filter(({ node }) => nodes.includes(node)).map(({ quote }) => quote), ...own];
  // Warnings and consequences add little to a clearer line.
  const others = rest.filter(
    ({ relevance }) => relevance === best?.relevance || !["warning", "secondary", "isolated"].includes(relevance),
  );
  const shared = quotes.filter(({ relevance }) => relevance === "shared");
  return distinct([
    ...(best === undefined ? [] : [best]),
    ...shared,
    ...standing.map(({ quote }) => quote),
    ...others,
  ]).slice(0, FIRST);
}

/** True for a quote that makes reading the log unnecessary, unlike a warning or a consequence. */
export function isClearError({ relevance }: Pick<LogQuote, "relevance">): boolean {
  return RELEVANCE.indexOf(relevance) <= RELEVANCE.indexOf("error");
}

/** Whether the first screen quotes an error of one of these nodes, or of any node if none is given. */
export function isLogQuoted(logs: LogEvidence | undefined, nodes: readonly string[]): boolean {
  const isMeant = ({ node }: { readonly node: string }): boolean => nodes.length === 0 || nodes.includes(node);
  return logs !== undefined && [...logs.standing, ...logs.quotes.filter(isClearError)].some(isMeant);
}

/** The further quotes, which are shown one click away from the first screen. */
export function moreQuotes(quotes: readonly LogQuote[] = [], shown: readonly LogQuote[] = []): readonly LogQuote[] {
  return quotes
    .filter(({ caption, text }) => !shown.some((each) => each.caption === caption && each.text === text))
    .slice(0, MORE);
}

/** Keeps one quote for each cause, because several layers and several nodes report the same cause. */
function distinct(quotes: readonly LogQuote[]): readonly LogQuote[] {
  const causes = quotes.map(({ text }) => innermostCause(text));
  return quotes.filter((_quote, index) => causes.indexOf(causes[index] ?? "") === index);
}

/** One line for a terminal and for a run's record. */
export function formatQuote({ caption, text, hint }: LogQuote): string {
  return `${caption}${text && `: \`${text}\``} ${hint}`.trim();
}
