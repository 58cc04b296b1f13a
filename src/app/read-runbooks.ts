import { fork } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { createReadStream } from "node:fs";
import { getCompileCacheDir } from "node:module";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { toFailure } from "../lib/failure.ts";
import type { Logger } from "../lib/logger.ts";
import { builtinRunbooks, programFile } from "../lib/package/files.ts";
import { isRunbookFile, listFolders } from "../runbook/catalog/folders.ts";
import type { LoadedCatalog } from "../runbook/catalog/load.ts";
import type { Configured } from "./load-settings.ts";

const CHILD_PROGRAM = fileURLToPath(programFile("app/runbooks-process.ts"));
const CHILD_FLAGS = ["--max-semi-space-size=2", "--disable-warning=ExperimentalWarning"];
const CHILD_TIMEOUT_MS = 60_000;

/** Limits how much of a file is hashed. A runbook of this size is refused, whatever follows. */
const MAX_HASHED_BYTES = 1_000_000;

/** The last catalog without a broken runbook. Most reloads change no runbook. */
let cache: { readonly fingerprint: string; readonly catalog: LoadedCatalog } | undefined;

/** Loads the runbooks for a running server. Validates them only if a file or a setting that they depend on has changed. */
export async function readRunbooks({ config, leftOut = [] }: Configured, logger: Logger): Promise<LoadedCatalog> {
  const { runbooks, calls, access } = config;
  const settings: Configured = { config: { runbooks, calls, access: { groups: access.groups } }, leftOut };
  const fingerprint = await fingerprintOf(settings);
  if (cache !== undefined && cache.fingerprint === fingerprint) return cache.catalog;
  const catalog = await validate(settings, logger);
  // If a file changed during the validation, it is unknown which version the catalog has.
  if (fingerprint !== undefined && catalog.broken.length === 0 && fingerprint === (await fingerprintOf(settings)))
    cache = { fingerprint, catalog };
  return catalog;
}

/** Hashes all that the catalog is made of. Undefined if something cannot be read: the validation tells what. */
async function fingerprintOf(settings: Configured): Promise<string | undefined> {
  const { directory = builtinRunbooks, directories: added = [] } = settings.config.runbooks;
  const listing = await listFolders({ directory, added });
  if (listing.unreadable.length > 0) return undefined;
  const files = listing.all.flatMap((name) => listing.holding(name).map(({ path }) => join(path, name)));
  const hash = createHash("sha256").update(JSON.stringify([settings, files]));
  try {
    for (const file of files.filter(isRunbookFile)) {
      for await (const piece of createReadStream(file, { end: MAX_HASHED_BYTES })) hash.update(piece as Buffer);
      hash.update("\0");
    }
  } catch {
    return undefined;
  }
  return hash.digest("hex");
}

/**
 * Validates in a child process, because it computes for about two seconds, which would delay scrapes, and takes memory
 * that the server would keep. Falls back to this process if the child fails.
 */
async function validate(settings: Configured, logger: Logger): Promise<LoadedCatalog> {
  try {
    return await readInChildProcess(settings);
  } catch (error) {
    logger.warn("cannot read the runbooks in a process of their own", { why: toFailure(error).message });
    const { loadRunbooks } = await import("./load-settings.ts");
    return await loadRunbooks(settings);
  }
}

async function readInChildProcess(settings: Configured): Promise<LoadedCatalog> {
  // The child must not inherit our environment, which contains secrets.
  const env = { NODE_COMPILE_CACHE: getCompileCacheDir() };
  const child = fork(CHILD_PROGRAM, {
    execArgv: CHILD_FLAGS,
    env,
    serialization: "advanced",
    stdio: ["ignore", "ignore", "ignore", "ipc"],
  });
  const ended = new AbortController();
  child.once("exit", (code) => ended.abort(new Error(`it ended with ${code ?? "a signal"}`)));
  const kill = (): void => void child.kill("SIGKILL");
  const timer = setTimeout(kill, CHILD_TIMEOUT_MS);
  process.on("exit", kill);
  try {
    child.send(settings);
    const [catalog] = (await once(child, "message", { signal: ended.signal })) as [LoadedCatalog];
    return catalog;
  } finally {
    clearTimeout(timer);
    process.off("exit", kill);
  }
}
