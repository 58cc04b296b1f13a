/* Node's reader of TypeScript costs a process about 20 MB and slows its start. People run the built program, so the benches do too. */
import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { packageRoot } from "../../src/lib/package/files.ts";

const build = async (...args: readonly string[]): Promise<unknown> =>
  await promisify(execFile)(process.execPath, [join(packageRoot, "build.js"), ...args]);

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
