/*
 * The child process of read-runbooks.ts: it receives a configuration and sends back the catalog. The build runs it with
 * `--shipped`, which stores the validated shipped runbooks in `dist`.
 */
import type { RunbookSettings } from "./catalog-cache.ts";
import { loadRunbooks, validateShipped } from "./load-settings.ts";
import { shippedCache } from "./shipped-cache.ts";

if (process.argv.includes("--shipped")) await shippedCache.fill(validateShipped, { isBuild: true });
else
  process.once("message", (settings: RunbookSettings) => {
    void loadRunbooks(settings).then((catalog) => process.send?.(catalog, () => process.disconnect?.()));
  });
