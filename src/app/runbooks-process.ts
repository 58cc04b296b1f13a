/*
 * The process in which `readRunbooks` has the runbooks read and judged: a configuration comes in, a catalog goes out.
 */
import { loadRunbooks, type Configured } from "./load-settings.ts";

process.once("message", (settings: Configured) => {
  void loadRunbooks(settings).then((catalog) => process.send?.(catalog, () => process.disconnect()));
});
