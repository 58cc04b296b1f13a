import { existsSync } from "node:fs";
import { needsStore } from "../config/exporter-only.ts";
import { DEFAULT_STORE_PATH } from "../config/sections/store.ts";
import type { ConfigSettings } from "./load-settings.ts";

/** Whether the server opens a store. One that exists is used even if nothing needs it, because it holds history. */
export function usesStore({ config, leftOut }: Omit<ConfigSettings, "file">): boolean {
  return needsStore(config, leftOut) || existsSync(config.store.path ?? DEFAULT_STORE_PATH);
}
