import { lstat, mkdir, open, rm } from "node:fs/promises";
import { dirname, join } from "node:path";
import { refusal, toFailure } from "../../lib/failure.ts";

export type NewFile = {
  /** Relative to the directory. */
  readonly path: string;
  readonly text: string;
  /** Only its owner may read it. */
  readonly isSecret?: boolean;
  /** Shown in the summary; undefined for a file that another's line covers. */
  readonly purpose?: string;
  /** What to know before using the file. */
  readonly warning?: string;
};

/** Throws `FailureError` if anything has one of these names, also a link that leads nowhere. */
export async function refuseExisting(directory: string, paths: readonly string[]): Promise<void> {
  const found = await Promise.all(paths.map(async (path) => await lstat(join(directory, path)).catch(() => undefined)));
  const taken = paths.filter((_path, index) => found[index] !== undefined).map((path) => join(directory, path));
  if (taken.length > 0)
    throw refusal(
      `nothing was written, because it would overwrite ${taken.join(", ")}; name an empty directory with --out`,
    );
}

/** Writes all files or none, and never replaces one. Throws `FailureError`. */
export async function writeNewFiles(directory: string, files: readonly NewFile[]): Promise<void> {
  await refuseExisting(
    directory,
    files.map(({ path }) => path),
  );
  const written: string[] = [];
  try {
    await mkdir(directory, { recursive: true });
    for (const { path, text, isSecret = false } of files) {
      const file = join(directory, path);
      await mkdir(dirname(file), { recursive: true, mode: dirname(path) === "secrets" ? 0o700 : 0o755 });
      await using handle = await open(file, "wx", isSecret ? 0o600 : 0o644);
      written.push(file);
      await handle.writeFile(text);
    }
  } catch (error) {
    await Promise.all(written.map(async (file) => await rm(file, { force: true })));
    throw refusal(`cannot write to ${directory}: ${toFailure(error).message}; name another directory with --out`);
  }
}
