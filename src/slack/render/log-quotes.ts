import type { LogQuote } from "../../diagnosis/logs/log-quote.ts";
import type { ClusterStatusView } from "../../diagnosis/views/status-view.ts";
import type { LogRestriction } from "../audience.ts";
import { context, section, type Block } from "./content.ts";
import { code, cut, line } from "./mrkdwn.ts";

export function quoteLines(quotes: readonly LogQuote[] = []): readonly string[] {
  return quotes.map(({ caption, text, hint }) =>
    `:page_facing_up: ${line(caption, 1500)}${text && `: ${code(text, 320)}`}\n${line(hint, 200)}`.trim(),
  );
}

/** Slack's limit for a header. */
const MAX_HEADLINE = 150;
const MAX_ERROR = 60;

/** The caller and its error as plain text, if the first quote is on a failing client. */
export function clientHeadline([first]: readonly LogQuote[] = []): string | undefined {
  if (first?.relevance !== "client" || first.summary === undefined) return undefined;
  const error = first.text && `: ${cut(first.text, MAX_ERROR)}`;
  // A header cannot show code, so replace the colons that could turn a name into an emoji.
  return `${cut(first.summary.replaceAll("`", ""), MAX_HEADLINE - error.length)}${error}`.replaceAll(/:(?=\S)/gu, "꞉");
}

const MAX_IN_DIALOG = 8;

export function allQuotes({ logQuotes }: Pick<ClusterStatusView, "logQuotes">): readonly Block[] {
  return quoteBlocks(logQuotes?.slice(0, MAX_IN_DIALOG));
}

export function quoteBlocks(quotes: readonly LogQuote[] | undefined): readonly Block[] {
  return quoteLines(quotes).map(section);
}

const RESTRICTIONS: Readonly<Record<LogRestriction, string>> = {
  outsiders: "this channel has guests or is shared with another company",
  unknown: "sealwatch cannot tell who is in this channel",
  off: "`slack.quoteLogs` is false",
};

export function describeRestriction(restriction: LogRestriction): string {
  return `Log lines, callers and paths are hidden, because ${RESTRICTIONS[restriction]}.`;
}

/** `pointer` says where else in Slack a person with a role sees them. */
export function hiddenLogsNote(restriction: LogRestriction, pointer: string): Block {
  return context(`:lock: ${describeRestriction(restriction)} ${restriction === "off" ? "" : pointer}`.trim());
}
