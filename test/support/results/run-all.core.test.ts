/* Runs the real command and Jest in a small git repository, whose tests log their names. */
import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { afterEach, beforeEach, expect, it } from "@jest/globals";
import { packageRoot } from "../../../src/lib/package/files.ts";
import config from "../../../tools/jest.config.js";
import { temporaryDirectory, type TemporaryDirectory } from "../temporary-directory.ts";
import { DURATIONS, TABLE } from "./commit.ts";
import { readRecords, RESULTS, saveRecords, type FileRecord } from "./records.ts";

const ALL = ["c", "b1", "b2", "a"];
let directory: TemporaryDirectory;

function write(file: string, text: string): void {
  mkdirSync(dirname(join(directory.path, file)), { recursive: true });
  writeFileSync(join(directory.path, file), text);
}

function commit(): void {
  const options = "-c user.name=test -c user.email=test@example.org -c commit.gpgsign=false";
  execFileSync("sh", ["-c", `git init -q && git add . && git ${options} commit -q -m test`], {
    cwd: directory.path,
  });
}

const testSource = (name: string, title = name) => `it("${title}", () => {
  const fs = process.getBuiltinModule("fs");
  fs.appendFileSync(".cache/log", "${name} ");
  if (process.env.KILL === "${name}") process.kill(process.pid, "SIGKILL");
  if (process.env.EDIT === "${name}") fs.writeFileSync("edit", "");
  expect(process.env.FAIL).not.toBe("${name}");
});`;

function spawnScript(script: string, args: readonly string[], env = {}) {
  const options = { cwd: directory.path, env: { ...process.env, ...env }, encoding: "utf8" } as const;
  return spawnSync(process.execPath, [join(import.meta.dirname, script), ...args], options);
}

/** Ignores the core tier, so that the command does not write the results table, which needs drills. */
function run(args: readonly string[] = [], env = {}) {
  write(".cache/log", "");
  const { status, stderr } = spawnScript("run-all.ts", ["--ignoreProjects=core", "-i", ...args], env);
  return { status, stderr, ran: readFileSync(join(directory.path, ".cache/log"), "utf8").match(/\w+/gu) ?? [] };
}

beforeEach(async () => {
  directory = await temporaryDirectory();
  const relocated = JSON.stringify(config, (key, value: unknown) => (key === "rootDir" ? directory.path : value));
  write(
    "package.json",
    `{ "type": "module", "jest": ${relocated.replaceAll("<rootDir>/test/", join(packageRoot, "test/"))} }`,
  );
  write(".gitignore", ".cache\n");
  write("test/a.slow.test.ts", testSource("a"));
  write("test/b.slow.test.ts", testSource("b1") + testSource("b2"));
  write("test/c.slow.test.ts", testSource("c"));
  write("test/long.soak.test.ts", testSource("long"));
  write(
    DURATIONS,
    JSON.stringify({ "test/a.slow.test.ts": 60, "test/b.slow.test.ts": 120, "test/c.slow.test.ts": 240 }),
  );
  commit();
});
afterEach(async () => await directory[Symbol.asyncDispose]());

it("resumes after a kill, longest file first, and estimates the rest", () => {
  expect(run([], { KILL: "b2" })).toMatchObject({
    status: 1,
    ran: ["c", "b1", "b2"],
    stderr: expect.stringContaining(" 7 min"),
  });
  write(".cache/results/truncated.jsonl", '{"file":"test/a.sl');
  write(TABLE, "");
  expect(run()).toMatchObject({ status: 0, ran: ["b1", "b2", "a"], stderr: expect.stringContaining(" 3 min") });
  expect(run()).toMatchObject({ status: 0, ran: [] });
});

it("spreads the other tiers among the slow files", () => {
  for (const name of ["x", "y"]) write(`test/${name}.test.ts`, testSource(name));

  expect(run().ran).toEqual(["c", "x", "y", "b1", "b2", "a"]);
});

it("prefers the committed durations to those of older saved records", () => {
  const record = {
    file: "test/a.slow.test.ts",
    status: "passed",
    scope: "complete",
    seconds: 900,
    at: 1,
  } as FileRecord;
  saveRecords(directory.path, [record]);

  expect(run().ran).toEqual(ALL);
});

it("repeats a file that failed, ran in part or is selected", () => {
  expect(run(["-t", "b1"]).ran).toEqual(["b1"]);
  expect(run([], { FAIL: "a" })).toMatchObject({ status: 1, ran: ALL });
  expect(run(["test/c"], { FAIL: "c" }).ran).toEqual(["c"]);
  expect(run().ran).toEqual(["a", "c"]);
});

it("repeats everything on request, with other settings and at another commit", () => {
  run();
  expect(run(["--fresh"]).ran).toHaveLength(ALL.length);
  expect(run([], { SEALWATCH_SEED: "-7" }).ran).toHaveLength(ALL.length);
  write("source", "");
  commit();
  expect(run().ran).toHaveLength(ALL.length);
});

it("continues on another machine from the committed records, until anything else changes", () => {
  run([], { FAIL: "a" });
  const records = readRecords(directory.path);
  saveRecords(directory.path, records);
  expect(readRecords(directory.path)).toEqual(records);
  write(TABLE, "");
  commit();
  rmSync(join(directory.path, RESULTS), { recursive: true });

  expect(run()).toMatchObject({ status: 0, ran: ["a"] });

  write("source", "");
  commit();
  expect(run().ran).toHaveLength(ALL.length);
});

it("never counts a changed tree as the commit", () => {
  run([], { EDIT: "a" });
  expect(run().ran).toHaveLength(ALL.length);
  expect(spawnScript("write-table.ts", [])).toMatchObject({ status: 1, stderr: expect.stringContaining("git status") });
  rmSync(join(directory.path, "edit"));
  expect(run().ran).toEqual(["a"]);
});

it("balances shards by duration, and keeps them apart when durations change between them", () => {
  expect(run(["--shard", "1/2"]).ran).toEqual(["c"]);
  write(DURATIONS, "{}");
  expect(run(["--shard", "2/2"]).ran).toEqual(["b1", "b2", "a"]);
  expect(run(["--shard", "1/2"])).toMatchObject({ status: 0, ran: [] });
});

it("runs a soak test by its command or its name, and not by its folder", () => {
  expect(run(["--soak"]).ran).toEqual(["long"]);
  expect(run(["test/long"]).ran).toEqual(["long"]);
  expect(run(["test/"]).ran).toEqual(ALL);
});

it("takes one product, and both on request or in a selection", () => {
  const products = ["Vault", "OpenBao"];
  write(
    "test/a.slow.test.ts",
    products.map((name) => `describe("${name}", () => { ${testSource(name, "same")} });`).join(""),
  );
  commit();

  expect(run().ran.filter((name) => products.includes(name))).toHaveLength(1);
  expect(run().ran).toEqual([]);
  expect(run(["--both-products"]).ran).toEqual(products);
  expect(run(["test/a"]).ran).toEqual(products);
});
