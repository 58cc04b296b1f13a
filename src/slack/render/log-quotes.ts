import type { LogQuote } from "../../diagnosis/logs/log-quote.ts";
import type { ClusterStatusView } from "../../diagnosis/status-view.ts";
import { section, type Block } from "./content.ts";
import { code, line } from "./mrkdwn.ts";

export function quoteLines(quotes: readonly LogQuote[] = []): readonly string[] {
  return quotes.map(({ caption, text, hint }) =>
    `:page_facing_up: ${line(caption, 1500)}${text && `: ${code(text, 320)}`}\n${line(hint, 200)}`.trim(),
  );
}

const MAX_IN_DIALOG = 8;

export function allQuotes({ logQuotes }: Pick<ClusterStatusView, "logQuotes">): readonly Block[] {
  return quoteBlocks(logQuotes?.slice(0, MAX_IN_DIALOG));
}

export function quoteBlocks(quotes: readonly LogQuote[] | undefined): readonly Block[] {
  return quoteLines(quotes).map(section);
}
