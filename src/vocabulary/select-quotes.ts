/* Which log quotes a screen shows. Slack needs these too, and may not import the diagnosis. */
type Quote = { readonly relevance: string; readonly problem?: string; readonly mount?: string };

/** The two quotes on the first failure behind a client problem; none if the audit log shows none. */
export function clientQuotes<T extends Quote>(quotes: readonly T[], problem: string | null, mount = ""): readonly T[] {
  // `mount-failing` takes any quote of its mount: the metrics can raise it while the audit log alone shows a lesser
  // problem.
  const isAny = problem === "mount-failing";
  return quotes.filter((quote) => (isAny || quote.problem === problem) && quote.mount === mount).slice(0, 2);
}

/** For a screen that has room for one finding. */
export function briefQuotes<T extends Quote>(shown: readonly T[] = []): readonly T[] {
  return shown.filter(({ relevance }, index) => index === 0 || relevance === "client");
}

/** The quotes to show above an action's advice. A quote's hint is dropped if the advice already contains it. */
export function quotesAbove<T extends { readonly hint: string }>(
  action: { readonly logQuotes?: readonly T[] | undefined; readonly advice: string } | undefined,
): readonly T[] {
  const { logQuotes = [], advice = "" } = action ?? {};
  return logQuotes.map((quote) => (advice.includes(quote.hint) ? { ...quote, hint: "" } : quote));
}
