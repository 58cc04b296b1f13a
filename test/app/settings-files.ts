import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { parse, stringify } from "yaml";
import type { Settings } from "../../src/app/load-settings.ts";
import { copyRunbooks } from "../support/copy-runbooks.ts";
import { loadSettings } from "./load-settings.ts";

/** A configuration with runbooks of its own, on the disk, that a test may change. */
export type SettingsFiles = {
  readonly file: string;
  readonly runbook: string;
  /** Loads the settings; throws when they are not good. */
  readonly load: () => Promise<Settings>;
  /** Changes parts of the configuration. */
  readonly change: (parts: object) => Promise<void>;
};

export const FEW_RUNBOOKS = ["diagnose", "first-look", "lost-peer", "sealed-node"];

/** Writes a configuration of one unreachable cluster, and copies of some shipped runbooks. */
export async function writeSettings(
  directory: string,
  parts: object = {},
  ids: readonly string[] = FEW_RUNBOOKS,
): Promise<SettingsFiles> {
  const file = join(directory, "sealwatch.yaml");
  const runbooks = await copyRunbooks(ids, join(directory, "runbooks"));
  const base = {
    listen: "127.0.0.1:0",
    store: { path: join(directory, "sealwatch.db") },
    runbooks: { directory: runbooks },
    // Port 1 is closed: connections are refused at once.
    clusters: [{ name: "prod", nodes: [{ name: "vault-0", address: "http://127.0.0.1:1" }] }],
    access: { people: [{ name: "bob", role: "approver", slack: "U0BOB" }] },
  };
  await writeFile(file, stringify({ ...base, ...parts }));
  return {
    file,
    runbook: join(runbooks, "sealed-node.yaml"),
    load: async () => {
      const loading = await loadSettings(file, {});
      if (!loading.ok) throw new Error(loading.findings.map(({ message }) => message).join("\n"));
      return loading.settings;
    },
    change: async (changed) =>
      await writeFile(file, stringify({ ...(parse(await readFile(file, "utf8")) as object), ...changed })),
  };
}
