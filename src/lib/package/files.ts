/*
 * Where the program's own files lie. It runs from `src` in a checkout, and from `dist` (what the build made of `src`)
 * in an installed package and in the image; `package.json`, `runbooks/` and `alerts/` stand beside either.
 */
import { existsSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";

/** The folder that holds `package.json`, `runbooks/` and `alerts/`. */
export const packageRoot = folderOfManifest(import.meta.dirname);

/** Where a checkout or an installation keeps what it can compute again. It is removed with the package. */
export const cacheFolder = join(packageRoot, "node_modules", ".cache", "sealwatch");

/** False in a checkout, whose sources change. */
export const isBuilt = import.meta.filename.endsWith(".js");
const programFolder = pathToFileURL(join(packageRoot, isBuilt ? "dist" : "src", "/"));
const { resolve } = createRequire(import.meta.url);

/** A file or folder that the program reads or runs, by its path below `src`. */
export function programFile(path: string): URL {
  return new URL(isBuilt ? path.replace(/[.]ts$/u, ".js") : path, programFolder);
}

/** The path of a file in a package that we depend on, such as `dejavu-fonts-ttf/ttf/DejaVuSans.ttf`. */
export function dependencyFile(path: string): string {
  return resolve(path);
}

export function packageVersion(): string {
  const { version } = JSON.parse(readFileSync(join(packageRoot, "package.json"), "utf8")) as { version: string };
  return version;
}

/** The source revision from the file `REVISION`, which an image build may add; empty without it. */
export function packageRevision(): string {
  try {
    return readFileSync(join(packageRoot, "REVISION"), "utf8").trim();
  } catch {
    return "";
  }
}

/** Tells builds apart, also those of one version from several revisions. */
export function buildName(): string {
  return `${packageVersion()} ${packageRevision()}`.trim();
}

function folderOfManifest(folder: string): string {
  if (existsSync(join(folder, "package.json"))) return folder;
  if (folder === dirname(folder)) throw new Error(`no package.json in or above ${import.meta.dirname}; install again`);
  return folderOfManifest(dirname(folder));
}
