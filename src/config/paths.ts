import { createHash } from "node:crypto";
import { dirname, isAbsolute, join, resolve } from "node:path";
import type { DocumentPath } from "../lib/document/positions.ts";
import { trimTrailingSlashes } from "../lib/slashes.ts";
import type { ConfigProblem } from "./check-config.ts";
import type { Environment } from "./environment.ts";
import type { ConfigReaders } from "./readers.ts";
import type { Config } from "./schema.ts";
import { DEFAULT_STORE_PATH, isStoreFile, type StoreConfig } from "./sections/store.ts";

/**
 * Recognises paths by the name of their key, so that a new key needs no entry here. `store.path` has its own rules
 * (`resolveStorePath`), the keys of `slack.channels` are cluster names, and a schedule's inputs are its runbook's.
 * What a request sends is never a path of ours.
 */
export function isPathKey(at: DocumentPath): boolean {
  if (at.at(-2) === "headers" || (at[0] === "calls" && (at.includes("body") || at.includes("query")))) return false;
  if (at.at(-2) === "directories" && typeof at.at(-1) === "number") return true;
  if (at.at(-3) === "restoreDrill" && at.at(-2) === "files") return true;
  return (
    /^(?:file|directory)$|(?:File|Directory)$/u.test(String(at.at(-1))) && at[1] !== "channels" && at[0] !== "schedule"
  );
}

/** As in a shell, a program without a slash is looked up on PATH. */
function isProgramPath(at: DocumentPath, value: string): boolean {
  return at.at(-2) === "restoreDrill" && at.at(-1) === "program" && value.includes("/");
}

/** Makes every path absolute, relative to the folder of the configuration file. */
export function resolvePaths(config: Config, file: string): Config {
  const visit = (value: unknown, at: DocumentPath): unknown => {
    if (typeof value === "string" && value !== "" && (isPathKey(at) || isProgramPath(at, value)) && !isAbsolute(value))
      return resolve(dirname(file), value);
    if (Array.isArray(value)) return value.map((item: unknown, index) => visit(item, [...at, index]));
    if (typeof value !== "object" || value === null) return value;
    return Object.fromEntries(Object.entries(value).map(([key, held]) => [key, visit(held, [...at, key])]));
  };
  return visit(config, []) as Config;
}

/** `warning` is set if the path depends on the current folder. */
type ChosenPath = { readonly path: string; readonly warning?: string };

/** Resolves a path from the current folder, with a warning that gives the absolute path to write instead. */
function fromCurrentFolder(written: string, beside: string): ChosenPath {
  const path = resolve(written);
  const warning = `${written} is taken from the current folder, but from any other it means ${beside}; write ${path}`;
  return { path, warning };
}

function pathWarning(path: DocumentPath, message: string): ConfigProblem {
  return { path, rule: "relative-path", severity: "warning", message };
}

/**
 * The state directory of the image and the systemd unit. A terminal, which lacks the service's variables, looks here.
 */
const SERVICE_DIRECTORY = "/var/lib/sealwatch";

type StorePathContext = {
  readonly file: string | undefined;
  readonly address: string | undefined;
  readonly env: Environment;
  readonly readers: ConfigReaders;
};

/** Gives the SQLite store an absolute path, and warns if that depends on the current folder. Creates no file. */
export async function resolveStorePath(
  store: StoreConfig,
  context: StorePathContext,
): Promise<{ readonly store: StoreConfig; readonly problems: readonly ConfigProblem[] }> {
  const { path: written, postgres } = store;
  if (postgres !== undefined || (written !== undefined && (isAbsolute(written) || !isStoreFile(written))))
    return { store, problems: [] };
  const { path, warning } =
    written === undefined ? await defaultStorePath(context) : await relativeStorePath(written, context);
  return {
    store: { ...store, path, ...(written === undefined && { isDefault: true }) },
    problems: warning === undefined ? [] : [pathWarning(["store", "path"], warning)],
  };
}

/**
 * Unlike other files, a store is also found in the current folder, and wins there, so that an upgrade or a stray file
 * cannot hide a service's runs.
 */
async function relativeStorePath(written: string, { file = "", readers }: StorePathContext): Promise<ChosenPath> {
  const { exists, isWritable } = readers;
  const beside = resolve(dirname(file), written);
  const canBeBeside = (await exists(beside)) || (await isWritable(dirname(beside)));
  const isHere = (await exists(written)) || (!canBeBeside && (await isWritable(dirname(written))));
  return isHere && resolve(written) !== beside ? fromCurrentFolder(written, beside) : { path: beside };
}

async function defaultStorePath(context: StorePathContext): Promise<ChosenPath> {
  const { env, readers } = context;
  if (await readers.exists(DEFAULT_STORE_PATH)) {
    const path = resolve(DEFAULT_STORE_PATH);
    const warning = `the store in the current folder is used, and commands in other folders do not see its runs; write store: { path: ${path} }`;
    return { path, warning };
  }
  const name = fileNameOf(context);
  const directories = stateDirectories(env);
  // A service and a terminal have different variables, so search every directory before choosing one for a new store.
  for (const { directory } of directories)
    if (await readers.exists(join(directory, name))) return { path: join(directory, name) };
  for (const { directory, root } of directories)
    if (await canWrite(directory, root, readers)) return { path: join(directory, name) };
  return { path: resolve(DEFAULT_STORE_PATH) };
}

/**
 * Each configuration gets its own store: two may both call their cluster `prod`, and neither may approve or continue
 * the other's runs. Symbolic links are not resolved, because the target of a ConfigMap's or a release's link changes
 * with each update.
 */
function fileNameOf({ file, address }: StorePathContext): string {
  const owner = [file === undefined ? "" : resolve(file), address === undefined ? "" : new URL(address).href];
  const digest = createHash("sha256")
    .update(trimTrailingSlashes(owner.join("\n")))
    .digest("hex");
  return `store-${digest.slice(0, 12)}.db`;
}

/** Candidates for the default store, best first. `root` must exist; the folders below it are created on demand. */
function stateDirectories(env: Environment): readonly { readonly directory: string; readonly root: string }[] {
  const service = env["STATE_DIRECTORY"]?.split(":")[0] ?? "";
  const [state, home] = [env["XDG_STATE_HOME"] ?? "", env["HOME"] ?? ""];
  return [
    { directory: service, root: service },
    { directory: join(state, "sealwatch"), root: "/" },
    { directory: join(home, ".local/state/sealwatch"), root: home },
    { directory: SERVICE_DIRECTORY, root: SERVICE_DIRECTORY },
  ].filter(({ directory }) => isAbsolute(directory));
}

async function canWrite(directory: string, root: string, readers: ConfigReaders): Promise<boolean> {
  if (await readers.exists(directory)) return await readers.isWritable(directory);
  return directory !== resolve(root) && (await canWrite(dirname(directory), root, readers));
}
