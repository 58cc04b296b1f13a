/*
 * The child process of read-runbooks.ts: it receives a configuration and sends back the catalog.
 */
import type { Configured } from "./catalog-cache.ts";
import { loadRunbooks } from "./load-settings.ts";

process.once("message", (settings: Configured) => {
  void loadRunbooks(settings).then((catalog) => process.send?.(catalog, () => process.disconnect()));
});
