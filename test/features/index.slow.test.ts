import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "@jest/globals";
import { startNode } from "../support/program/child.ts";
import type { PlantedTree } from "../system/repository/planted-tree.ts";
import { copyWithoutFeatures, MAIN_RUNBOOKS } from "./without-features.ts";

let tree: PlantedTree;
beforeAll(async () => void (tree = await copyWithoutFeatures()));
afterAll(async () => await tree[Symbol.asyncDispose]());

it.each(MAIN_RUNBOOKS)("%s passes its tests without any feature", async (id) => {
  const file = join(tree.path, "runbooks", `${id}.yaml`);
  await using child = startNode([join(tree.path, "src/main.ts"), "runbook", "test", file]);

  expect((await child.ended) === 0 ? "" : child.output()).toBe("");
});
