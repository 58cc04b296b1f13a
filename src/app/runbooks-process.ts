/*
 * The child process of read-runbooks.ts: it receives a configuration and sends back the catalog.
 */
import type { RunbookSettings } from "./catalog-cache.ts";
import { loadRunbooks } from "./load-settings.ts";

process.once("message", (settings: RunbookSettings) => {
  void loadRunbooks(settings).then((catalog) => process.send?.(catalog, () => process.disconnect()));
});
