/* Node's reader of TypeScript costs a process about 20 MB and slows its start. People run the built program, so the benches do too. */
import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { packageRoot } from "../../../src/lib/package/files.ts";
import { extractRelease } from "../releases/extract-release.ts";

const build = async (...args: readonly string[]): Promise<unknown> =>
  await promisify(execFile)(process.execPath, [join(packageRoot, "tools/build.js"), ...args]);

let building: Promise<unknown> | undefined;

/** Builds `dist/`, once in a process. */
export async function buildProgram(): Promise<void> {
  building ??= build();
  await building;
}

/** Bundles a file of this folder as the program is bundled, and returns the path of the result. */
export async function buildSide(file: string): Promise<string> {
  // Compiled sources look for their SQL and their threads' scripts in `dist/`.
  await buildProgram();
  const outdir = join(packageRoot, ".cache/bench");
  await build(join(import.meta.dirname, file), outdir);
  return join(outdir, file.replace(/[.]ts$/u, ".js"));
}

/** Builds an earlier commit with today's packages, once. Returns its program's path below the package. */
export async function buildRelease(commit: string): Promise<string> {
  const folder = join(".cache/bench-releases", commit);
  const cwd = join(packageRoot, folder);
  if (!existsSync(join(cwd, "built"))) {
    await rm(cwd, { recursive: true, force: true });
    await extractRelease(commit, cwd);
    // Up to 1.1.0 the script is in the root.
    const script = existsSync(join(cwd, "build.js")) ? "build.js" : "tools/build.js";
    await promisify(execFile)(process.execPath, [script], { cwd });
    await writeFile(join(cwd, "built"), "");
  }
  return join(folder, "dist/main.js");
}
