import { globSync } from "node:fs";
import { dirname, join } from "node:path";
import { buildArgv } from "jest";
import { testedCommit } from "./commit.ts";

/** For the runner and the environment. An argument carries them, because a Jest inside a test would inherit variables. */
type RunOptions = { readonly commit: string | undefined; readonly resume: boolean; readonly oneProduct: boolean };

type Plan = { readonly args: readonly string[]; readonly writesTable: boolean };

const OWN_FLAGS = new Set(["--both-products", "--fresh", "--soak"]);

/** Jest's options that select tests, as a path does. Shards and tiers only divide a full run. */
const SELECTORS = ["testNamePattern", "onlyChanged", "changedSince", "lastCommit", "watch", "watchAll"];
const NOT_A_FULL_RUN = [
  "shard",
  "selectProjects",
  "ignoreProjects",
  "listTests",
  "collectTests",
  "showConfig",
  "clearCache",
];

/** Selected tests always run, and on both products. Any other run resumes, and takes one product for most slow tests. */
export async function planRun(given: readonly string[], root: string): Promise<Plan> {
  const args = given.filter((arg) => !OWN_FLAGS.has(arg));
  const argv = await buildArgv(args);
  const hasAny = (names: readonly string[]): boolean => names.some((name) => Boolean(argv[name]));
  const patterns = [...argv._, ...(argv.testPathPatterns ?? [])].map(String);
  const isSelection = patterns.length > 0 || hasAny(SELECTORS);
  const isSoak = given.includes("--soak");
  const options: RunOptions = {
    commit: testedCommit(root),
    resume: !isSelection && !given.includes("--fresh"),
    oneProduct: !isSelection && !given.includes("--both-products"),
  };
  if (isSoak) args.push("--selectProjects=soak");
  else if (argv.selectProjects === undefined && !namesSoakTest(patterns, root)) args.push("--ignoreProjects=soak");
  return {
    args: [...args, `--testEnvironmentOptions=${JSON.stringify(options)}`],
    writesTable: options.commit !== undefined && !isSelection && !isSoak && !hasAny(NOT_A_FULL_RUN),
  };
}

/** Naming its folder is not enough to start a soak test. */
function namesSoakTest(patterns: readonly string[], root: string): boolean {
  const paths = globSync("test/**/*.soak.test.ts", { cwd: root }).map((file) => join(root, file));
  return patterns
    .map((pattern) => new RegExp(pattern, "i"))
    .some((pattern) => paths.some((path) => pattern.test(path) && !pattern.test(`${dirname(path)}/`)));
}
