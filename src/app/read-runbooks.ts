import { fork } from "node:child_process";
import { once } from "node:events";
import { getCompileCacheDir } from "node:module";
import { fileURLToPath } from "node:url";
import { toFailure } from "../lib/failure.ts";
import type { Logger } from "../lib/logger.ts";
import { programFile } from "../lib/package/files.ts";
import type { LoadedCatalog } from "../runbook/catalog/load.ts";
import { cachedCatalog, type RunbookSettings } from "./catalog-cache.ts";
import { shippedCache } from "./shipped-cache.ts";

const CHILD_PROGRAM = fileURLToPath(programFile("app/runbooks-process.ts"));
const CHILD_FLAGS = ["--max-semi-space-size=2"];
const CHILD_TIMEOUT_MS = 60_000;

/** Loads the runbooks for a running server. Validates them only if a file or a setting that they depend on has changed. */
export async function readRunbooks(configured: RunbookSettings, logger: Logger): Promise<LoadedCatalog> {
  return await cachedCatalog(configured, async (settings) => {
    const { directory, directories = [] } = settings.config.runbooks;
    const shipped = directory === undefined && directories.length === 0 ? await shippedCache.catalog() : undefined;
    return shipped ?? (await validate(settings, logger));
  });
}

/**
 * Validates in a child process, because it can compute for seconds, which would delay scrapes, and takes memory
 * that the server would keep. Falls back to this process if the child fails.
 */
async function validate(settings: RunbookSettings, logger: Logger): Promise<LoadedCatalog> {
  try {
    return await readInChildProcess(settings);
  } catch (error) {
    logger.warn("cannot read the runbooks in a process of their own", { why: toFailure(error).message });
    const { loadRunbooks } = await import("./load-settings.ts");
    return await loadRunbooks(settings);
  }
}

async function readInChildProcess(settings: RunbookSettings): Promise<LoadedCatalog> {
  // The child must not inherit our environment, which contains secrets.
  const env = { NODE_COMPILE_CACHE: getCompileCacheDir() };
  const child = fork(CHILD_PROGRAM, {
    execArgv: CHILD_FLAGS,
    env,
    serialization: "advanced",
    stdio: ["ignore", "ignore", "ignore", "ipc"],
  });
  const controller = new AbortController();
  child.once("exit", (code) => controller.abort(new Error(`it ended with ${code ?? "a signal"}`)));
  const kill = (): void => void child.kill("SIGKILL");
  const timer = setTimeout(kill, CHILD_TIMEOUT_MS);
  process.on("exit", kill);
  try {
    child.send(settings);
    const [catalog] = (await once(child, "message", { signal: controller.signal })) as [LoadedCatalog];
    return catalog;
  } finally {
    clearTimeout(timer);
    process.off("exit", kill);
  }
}
