/* Node's reader of TypeScript costs a process about 20 MB and slows its start. People run the built program, so the benches do too. */
import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { build } from "esbuild";
import { packageRoot } from "../../src/lib/package/files.ts";

let building: Promise<unknown> | undefined;

/** Builds `dist/`, once in a process. */
export async function buildProgram(): Promise<void> {
  building ??= promisify(execFile)(process.execPath, [join(packageRoot, "build.js")]);
  await building;
}

/** Compiles a file of this folder with the sources that it imports, and returns the path of the result. */
export async function buildSide(file: string): Promise<string> {
  // Compiled sources look for their SQL and their threads' scripts in `dist/`.
  await buildProgram();
  const outdir = join(packageRoot, ".cache/bench");
  await build({
    entryPoints: [join(import.meta.dirname, file)],
    outdir,
    bundle: true,
    splitting: true,
    packages: "external",
    format: "esm",
    platform: "node",
  });
  return join(outdir, file.replace(/[.]ts$/u, ".js"));
}
