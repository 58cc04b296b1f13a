import type { Account, ClientExplainer } from "./answer.ts";
import type { Lookups, ReadEndpoint } from "./lookups.ts";
import type { LogQuote } from "../logs/log-quote.ts";
import type { WhyContext } from "./context.ts";
import { answerWhy, findRecovered, listAnomalies, toEntry, type WhySources } from "./why.ts";

export type Reader = { readonly lookups: Lookups; readonly open: () => ReadEndpoint };

export function createExplainer(sources: WhySources, context: WhyContext, reader: Reader | undefined): ClientExplainer {
  const cached = { ...context, lookup: reader?.lookups.cached ?? context.lookup };
  return {
    answer: async (query) =>
      reader === undefined
        ? answerWhy(query, sources, cached)
        : await reader.lookups.resolve(
            (lookup) => answerWhy(query, sources, { ...context, lookup }),
            reader.open(),
            "person",
          ),
    quotesOn: (ids) => {
      const anomaly = listAnomalies("", sources, cached).find(
        (each) => each.rank !== "over" && each.ids.some((id) => ids.includes(id)),
      );
      return anomaly === undefined ? [] : toQuotes(toEntry(anomaly, cached), anomaly.since);
    },
    recovered: (ids) => findRecovered(ids, sources, cached),
  };
}

/** Returns two quotes: who fails with which error, and why. */
export function toQuotes(
  { headline, summary, error, detail, facts, stanza }: Account,
  at: LogQuote["at"],
): readonly LogQuote[] {
  const allowed = stanza === undefined ? [] : [`This stanza would allow it: \`${stanza}\`.`];
  const quote = { node: "", at, relevance: "client" } as const;
  return [
    { ...quote, caption: headline, summary, text: error, hint: detail },
    { ...quote, caption: [...facts, ...allowed].join(" "), text: "", hint: "" },
  ];
}
