import { describe, expect, it } from "@jest/globals";
import { parse } from "yaml";
import { allFiles, readText } from "./files.ts";

type Step = { readonly uses?: string; readonly run?: string; readonly with?: Readonly<Record<string, unknown>> };
type Job = { readonly container?: { readonly image: string }; readonly steps?: readonly Step[] };
type Definition = { readonly jobs?: Readonly<Record<string, Job>>; readonly runs?: Job };

/** The major version of each action. An older one may declare a Node that GitHub has retired. */
const ACTIONS = [
  "actions/checkout@v7",
  "actions/download-artifact@v8",
  "actions/setup-go@v7",
  "actions/setup-node@v7",
  "actions/upload-artifact@v7",
  "mamba-org/setup-micromamba@v3",
];

/** test/system/package/release-workflow.test.ts shows that this script runs no Node. */
const WITHOUT_NODE = ".ci/publish ";

const { engines } = JSON.parse((await readText("package.json")) ?? "") as { engines: { node: string } };
const NODE = /\d+/u.exec(engines.node)?.[0];

const paths = (await allFiles()).filter((path) => /^\.github\/.*\.ya?ml$/u.test(path));
const files = await Array.fromAsync(paths, async (path) => ({
  path,
  ...(parse((await readText(path)) ?? "") as Definition),
}));
const jobs = files.flatMap(({ path, jobs: all = {} }) =>
  Object.entries(all).map(([name, job]) => ({ name: `${path}: ${name}`, ...job })),
);

/** The major version of Node that each command of a job gets. */
function nodeVersions({ container, steps = [] }: Job): readonly string[] {
  let version = /^node:(\d+)/u.exec(container?.image ?? "")?.[1] ?? "the runner's own";
  return steps.flatMap(({ uses, run, with: inputs }) => {
    if (uses?.startsWith("actions/setup-node@") === true) version = String(inputs?.["node-version"]);
    return run === undefined || run.startsWith(WITHOUT_NODE) ? [] : [version];
  });
}

describe("the workflows", () => {
  it.each(jobs)("run the commands of $name on the Node that the package requires", (job) => {
    expect(nodeVersions(job).filter((version) => version !== NODE)).toEqual([]);
  });

  it("use one current version of each action", () => {
    const steps = [...jobs, ...files.flatMap(({ runs }) => runs ?? [])].flatMap((job) => job.steps ?? []);
    const used = steps.flatMap(({ uses }) => (uses === undefined || uses.startsWith("./") ? [] : uses));

    expect([...new Set(used)].toSorted()).toEqual(ACTIONS);
  });
});
