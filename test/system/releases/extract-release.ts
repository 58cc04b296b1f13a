import { execFile } from "node:child_process";
import { mkdir, realpath, symlink } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { packageRoot } from "../../../src/lib/package/files.ts";

const run = promisify(execFile);

/** Writes a commit's files, without its tests and with today's packages. */
export async function extractRelease(commit: string, directory: string): Promise<void> {
  await mkdir(directory, { recursive: true });
  const archive = join(directory, "source.tar");
  await run("git", ["archive", "-o", archive, commit], { cwd: packageRoot }).catch((cause: unknown) => {
    throw new Error(`cannot extract ${commit}: git does not have it; run git fetch --unshallow`, { cause });
  });
  await run("tar", ["-xf", archive, "--exclude=test"], { cwd: directory });
  await symlink(await realpath(join(packageRoot, "node_modules")), join(directory, "node_modules"));
}
