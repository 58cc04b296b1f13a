/* A folder of runbooks holds its parts and tests either beside the runbooks, or in `parts/` and `tests/` below it. */
import { readdir } from "node:fs/promises";
import { basename, dirname, join, resolve } from "node:path";
import { packageRoot } from "../../lib/package/files.ts";

/** The runbooks that sealwatch ships. */
export const builtinRunbooks: string = join(packageRoot, "runbooks");

export const PARTS_FOLDER = "parts";
export const TESTS_FOLDER = "tests";

/** `lost-peer.test.yaml` holds the tests of `lost-peer.yaml`. */
export const TEST_FILE_SUFFIX = ".test.yaml";

/** True for parts too. */
export function isRunbookFile(name: string): boolean {
  return name.endsWith(".yaml") && !name.endsWith(TEST_FILE_SUFFIX);
}

export function isPartFile(name: string): boolean {
  return name.endsWith(".part.yaml");
}

/** The paths of the files in a subfolder. Throws only if the subfolder exists and cannot be read. */
export async function filesBelow(folder: string, subfolder: string): Promise<readonly string[]> {
  try {
    return (await readdir(join(folder, subfolder))).map((name) => join(folder, subfolder, name));
  } catch (error) {
    if (["ENOENT", "ENOTDIR"].includes((error as NodeJS.ErrnoException).code ?? "")) return [];
    throw error;
  }
}

/** The paths of everything in the folder and in these subfolders, sorted by name. Throws if one cannot be read. */
export async function filesIn(folder: string, subfolders: readonly string[]): Promise<readonly string[]> {
  const own = (await readdir(folder)).map((name) => join(folder, name));
  const below = await Promise.all(subfolders.map(async (subfolder) => await filesBelow(folder, subfolder)));
  return [...own, ...below.flat()].sort((left, right) => (basename(left) < basename(right) ? -1 : 1));
}

/**
 * The folder of runbooks that a directory belongs to: the one above for `parts/` and `tests/`. A directory with such a
 * name is a folder of its own if it holds runbooks itself.
 */
export async function runbookFolderOf(directory: string): Promise<string> {
  const name = basename(resolve(directory));
  if (name !== PARTS_FOLDER && name !== TESTS_FOLDER) return directory;
  const files = await readdir(directory).catch(() => undefined);
  const isOwn = files?.some((file) => isRunbookFile(file) && (name === TESTS_FOLDER || !isPartFile(file))) ?? true;
  return isOwn ? directory : join(directory, "..");
}

/** The tests in a directory and below it. For a `parts/`, the tests of its folder's parts. */
export async function testFilesIn(directory: string): Promise<readonly string[]> {
  const folder = basename(resolve(directory)) === PARTS_FOLDER ? await runbookFolderOf(directory) : directory;
  const suffix = folder === directory ? TEST_FILE_SUFFIX : `.part${TEST_FILE_SUFFIX}`;
  return (await filesIn(folder, [PARTS_FOLDER, TESTS_FOLDER])).filter((file) => file.endsWith(suffix));
}

/** The tests of a runbook or a part, wherever in its folder they are. Without any, the path beside the file. */
export async function testFilesOf(file: string): Promise<readonly string[]> {
  const name = `${basename(file, ".yaml")}${TEST_FILE_SUFFIX}`;
  const folder = await runbookFolderOf(dirname(file));
  const found = (await testFilesIn(folder)).filter((path) => basename(path) === name);
  return found.length > 0 ? found : [join(dirname(file), name)];
}
