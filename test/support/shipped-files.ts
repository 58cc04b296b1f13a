import { globSync } from "node:fs";
import { basename, join } from "node:path";
import { builtinRunbooks } from "../../src/runbook/catalog/layout.ts";

const paths = globSync("**/*.yaml", { cwd: builtinRunbooks });

/** The file names of the shipped runbooks and parts, without their tests. */
export const SHIPPED_FILES: readonly string[] = paths
  .map((path) => basename(path))
  .filter((name) => !name.endsWith(".test.yaml"))
  .toSorted();

/** The path of a shipped runbook, part or test, by its file name. */
export function shippedFile(name: string): string {
  const path = paths.find((each) => basename(each) === name);
  if (path === undefined) throw new Error(`no shipped file is called ${name}`);
  return join(builtinRunbooks, path);
}
