import type { ValueSearch } from "../../audit-log/hash-values.ts";
import { canReread, openLog } from "../../audit-log/open-log.ts";
import { searchLogs } from "../../audit-log/search-log.ts";
import type { Io } from "../io.ts";
import type { Env } from "../settings.ts";
import type { ParsedSearch, SearchFlags } from "./parse-search.ts";
import type { Progress } from "./progress.ts";
import { renderResultJson, renderResultText, type SearchResult } from "./render-result.ts";

/** The configuration is read only if the search has to call Vault. */
export type SearchContext = {
  readonly io: Io;
  readonly env: Env;
  readonly signal: AbortSignal;
  readonly stdin: AsyncIterable<Buffer>;
  readonly configFile: string;
};

export type Reading = {
  readonly flags: SearchFlags;
  readonly search: Extract<ParsedSearch, { ok: true }>;
  readonly progress: Progress;
  readonly values?: (ValueSearch & { readonly header: number | undefined }) | undefined;
};

export async function readLogs(
  context: SearchContext,
  { flags, search, progress, values }: Reading,
): Promise<SearchResult> {
  const { stdin, signal } = context;
  const filter = { ...search.filter, values: values?.searchTerms };
  const skipsDigest = !flags.json && flags.list === undefined && values === undefined;
  const isRepeatable = (await Promise.all(flags.file.map(canReread))).every(Boolean);
  const found = await searchLogs({
    logs: flags.file.map((file) => async () => await openLog(file, { stdin, signal, skipsDigest, from: filter.from })),
    // A result that is kept as evidence must count every line, so only other searches skip lines unparsed.
    filtersBytes: skipsDigest ? (isRepeatable ? "always" : "after-match") : undefined,
    filter,
    paths: flags.paths,
    onProgress: progress.reading,
    onRecord: values?.see,
  });
  return { found, filter, values: values === undefined ? undefined : { ...values.result(), header: values.header } };
}

export function printResult(io: Io, result: SearchResult, json: boolean): void {
  if (json) io.out(JSON.stringify(renderResultJson(result), undefined, 2));
  else for (const line of renderResultText(result)) io.out(line);
}
