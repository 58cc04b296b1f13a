import { globSync } from "node:fs";
import { describe, expect, it } from "@jest/globals";
import { basename } from "node:path";
import { fill } from "../../../src/diagnosis/evaluation/problem.ts";
import { PROBLEMS } from "../../../src/diagnosis/problems/index.ts";
import { evaluateSketch } from "../cluster-state.ts";

describe("the problems", () => {
  it("are the files of the folders `problems`, each by its name", () => {
    const files = globSync("src/{diagnosis,features/*}/problems/*.ts").map((file) => basename(file, ".ts"));

    expect(PROBLEMS.map(({ name }) => name).toSorted()).toEqual(files.filter((name) => name !== "index").toSorted());
  });

  it("are none in a healthy cluster", () => {
    expect(evaluateSketch({}).problems).toEqual([]);
  });

  it("explain only problems that there are", () => {
    const names = PROBLEMS.map(({ name }) => name);

    expect(names).toEqual(expect.arrayContaining(PROBLEMS.flatMap(({ explains = [] }) => explains)));
  });

  it("hide none that wakes people behind one that does not", () => {
    const critical = PROBLEMS.filter(({ severity }) => severity === "critical").map(({ name }) => name);
    const warnings = PROBLEMS.filter(({ severity }) => severity === "warning");

    expect(warnings.flatMap(({ explains = [] }) => explains).filter((name) => critical.includes(name))).toEqual([]);
  });
});

describe.each(PROBLEMS)("$name", ({ says, helps, forbids = {} }) => {
  it("speaks in whole sentences that hold no names but the node's, the mount's and the cluster's", () => {
    const texts = [says, helps, ...Object.values(forbids)];

    expect(texts.filter((text) => /\{(?!node\}|mount\}|cluster\}|port\})/u.test(text))).toEqual([]);
    expect([says, fill(helps, { cluster: "prod" })]).toEqual([
      expect.stringMatching(/[.]$/u),
      expect.stringMatching(/[.]$/u),
    ]);
  });
});
