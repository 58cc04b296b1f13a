import { readdir, readFile } from "node:fs/promises";
import { join, relative } from "node:path";
import { systemClock } from "../../../src/app/system.ts";
import type { Io } from "../../../src/cli/io.ts";
import { main } from "../../../src/cli/main.ts";
import { loadConfig } from "../../../src/config/load.ts";
import { startSimulatedCluster } from "../../../src/sandbox/vault/simulated-cluster.ts";
import type { SimulationOptions } from "../../../src/sandbox/vault/state.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { captureIo } from "../captured-io.ts";

export const TWO = ["--approver", "alice,bob"];

/** A simulated cluster, a shell that is logged in at its last node, and an empty directory. */
export async function startInitFixture(simulation: Partial<SimulationOptions> = {}) {
  const directory = await temporaryDirectory();
  const cluster = await startSimulatedCluster({ clock: systemClock, clusterName: "prod", ...simulation });
  const out = join(directory.path, "out");
  const shell = { HOME: directory.path, VAULT_ADDR: cluster.nodes.at(-1)?.address, VAULT_TOKEN: cluster.rootToken };
  const files = async (): Promise<Readonly<Record<string, string>>> => {
    const entries = await readdir(out, { recursive: true, withFileTypes: true }).catch(() => []);
    const paths = entries.filter((entry) => entry.isFile()).map(({ parentPath, name }) => join(parentPath, name));
    return Object.fromEntries(
      await Promise.all(paths.sort().map(async (path) => [relative(out, path), await readFile(path, "utf8")])),
    );
  };
  return {
    cluster,
    home: directory.path,
    out,
    files,
    init: async (args: readonly string[], { env = {}, ask }: { env?: object; ask?: Io["ask"] } = {}) => {
      const terminal = captureIo(ask);
      const { signal } = new AbortController();
      const code = await main(["init", "--out", out, ...args], { io: terminal.io, env: { ...shell, ...env }, signal });
      return { code, out: terminal.out.join("\n"), err: terminal.err.join("\n") };
    },
    /** The written configuration, as the server reads it. */
    config: async () => {
      const loading = await loadConfig({ file: join(out, "sealwatch.yaml"), env: {} });
      if (loading.ok) return loading.config;
      throw new Error(JSON.stringify(loading.findings));
    },
    [Symbol.asyncDispose]: async () => {
      await cluster.close();
      await directory[Symbol.asyncDispose]();
    },
  };
}
