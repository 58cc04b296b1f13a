import { globSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "@jest/globals";
import { writeSettings } from "../app/settings-files.ts";
import { startNode, type Child } from "../support/program/child.ts";
import { temporaryDirectory } from "../support/temporary-directory.ts";
import { waitFor } from "../../src/demo/wait-for.ts";
import { root, type PlantedTree } from "../system/repository/planted-tree.ts";
import { copyWithoutFeatures, MAIN_RUNBOOKS } from "./without-features.ts";

/** Names on stderr each file of a feature that the program loads. */
const TRACE = `data:text/javascript,${encodeURIComponent(`
  import { registerHooks } from "node:module";
  registerHooks({
    load(url, context, next) {
      if (url.includes("/src/features/")) console.error("loads " + url.slice(url.lastIndexOf("src/features/")));
      return next(url, context);
    },
  });`)}`;

async function scrape(child: Child): Promise<string> {
  const address = await waitFor("the address", async () => {
    if (child.hasEnded()) throw new Error(child.output());
    return /sealwatch listens on (\S+)/u.exec(child.output())?.[1];
  });
  return await (await fetch(`${address}/metrics`)).text();
}

describe("the program without any feature", () => {
  let tree: PlantedTree;
  beforeAll(async () => void (tree = await copyWithoutFeatures()));
  afterAll(async () => await tree[Symbol.asyncDispose]());

  // A feature's keys and facts are part of the core's types, so no import would show that the core uses one.
  it("passes the type checker", async () => {
    expect(await tree.run(".bin/tsc", ["--noEmit"])).toMatchObject({ stdout: "", exitCode: 0 });
  });

  it("serves the core's metrics alone", async () => {
    await using directory = await temporaryDirectory();
    const { file } = await writeSettings(directory.path);
    await using child = startNode([join(tree.path, "src/main.ts"), "serve", "--config", file]);
    const page = await scrape(child);

    expect(page).toContain('sealwatch_problem_judged{vault_cluster="prod",problem="sealed-node"}');
    expect(page).not.toMatch(/kms-key|replication|injector-failing/u);
  });

  it("accepts the five main runbooks", async () => {
    const files = MAIN_RUNBOOKS.map((id) => join(tree.path, "runbooks", `${id}.yaml`));
    await using child = startNode([join(tree.path, "src/main.ts"), "runbook", "lint", ...files]);

    expect((await child.ended) === 0 ? "" : child.output()).toBe("");
  });
});

it("loads only the declarations of features that are not configured", async () => {
  const loadedLater = globSync("src/features/*/**/*.ts", { cwd: root }).flatMap((file) =>
    [...readFileSync(join(root, file), "utf8").matchAll(/import\("(\.[^"]+)"\)/gu)].map(([, path = ""]) =>
      join(dirname(file), path),
    ),
  );
  await using directory = await temporaryDirectory();
  const { file } = await writeSettings(directory.path);
  await using child = startNode(["--import", TRACE, "src/main.ts", "serve", "--config", file]);
  await scrape(child);
  const loaded = [...child.output().matchAll(/^loads (\S+)$/gmu)].map(([, path = ""]) => path);

  expect(loaded).toContain("src/features/kms-keys/index.ts");
  expect(loadedLater).toContain("src/features/kms-keys/open-keys.ts");
  expect(loaded.filter((path) => loadedLater.includes(path))).toEqual([]);
});
