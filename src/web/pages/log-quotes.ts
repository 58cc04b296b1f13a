import { moreQuotes, type LogQuote } from "../../diagnosis/logs/log-quote.ts";
import { html, type Html } from "../../lib/html.ts";
import { inline } from "./text.ts";

/** `shown` are on the first screen, and the rest of `all` is one click away. */
export function logQuotes(shown: readonly LogQuote[] = [], all: readonly LogQuote[] = [], cluster = ""): Html {
  const more = moreQuotes(all, shown);
  return html`${shown.map(quote)}${more.length > 0 && html`<details id="logs-${encodeURIComponent(cluster)}" class="soft"><summary>More from the logs</summary>${more.map(quote)}</details>`}`;
}

function quote({ caption, text, hint }: LogQuote): Html {
  return html`<p class="quote">${inline(caption)}${text !== "" && html`: <code>${text}</code>`}${hint !== "" && html`<br><span class="advice">${inline(hint)}</span>`}</p>`;
}
