import { systemClock } from "../../app/system.ts";
import { parseSearch, type SearchFlags } from "../audit-log/parse-search.ts";
import { createProgress } from "../audit-log/progress.ts";
import { printResult, readLogs, type SearchContext } from "../audit-log/read-logs.ts";
import { EXIT } from "../io.ts";
import { withSettings } from "../settings.ts";

/** Searches shipped audit logs and, with `--list`, writes the list of tokens to revoke. */
export async function auditLogSearch(context: SearchContext, flags: SearchFlags): Promise<number> {
  const { io } = context;
  const search = parseSearch(flags, systemClock.now());
  if (!search.ok) {
    io.err(`sealwatch audit-log search: ${search.why}`);
    return EXIT.badInput;
  }
  const progress = createProgress(io, systemClock);
  if (flags.hashOf === undefined && flags.list === undefined) {
    printResult(io, await readLogs(context, { flags, search, progress }), flags.json);
    return EXIT.fine;
  }
  // Imported only here, so that a plain search does not have to load the Vault client.
  const { searchWithVault } = await import("../audit-log/search-with-vault.ts");
  return await withSettings(
    context,
    context.configFile,
    async (settings) => await searchWithVault(context, settings, { flags, search, progress }),
  );
}
