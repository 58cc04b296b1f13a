/* Which log quotes a screen shows. Slack needs these too, and may not import the diagnosis. */
type Quote = { readonly relevance: string; readonly problem?: string; readonly mount?: string };

/** The two quotes on the first failure behind a client problem; none if the audit log shows none. */
export function clientQuotes<T extends Quote>(quotes: readonly T[], problem: string | null, mount = ""): readonly T[] {
  // The metrics may page for what the log alone takes as a warning.
  const isAny = problem === "mount-failing";
  return quotes.filter((quote) => (isAny || quote.problem === problem) && quote.mount === mount).slice(0, 2);
}

/** For a screen that has room for one finding. */
export function briefQuotes<T extends Quote>(shown: readonly T[] = []): readonly T[] {
  return shown.filter(({ relevance }, index) => index === 0 || relevance === "client");
}
