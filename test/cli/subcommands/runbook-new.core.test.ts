import { mkdtemp, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "@jest/globals";
import * as fc from "fast-check";
import { parse } from "yaml";
import { actions } from "../../../src/actions/registry.ts";
import { main } from "../../../src/cli/main.ts";
import { draftOf } from "../../../src/cli/runbook/draft.ts";
import { STARTERS } from "../../../src/cli/runbook/starters.ts";
import { gateDemand } from "../../../src/vocabulary/danger.ts";
import { splitTemplate } from "../../../src/runbook/expression/split-template.ts";
import { call, captureIo } from "../captured-io.ts";

describe("sealwatch runbook new", () => {
  let directory: string;
  const create = async (...args: string[]) => await call(["runbook", "new", ...args, "--directory", directory]);
  const read = async (name: string): Promise<unknown> => parse(await readFile(join(directory, name), "utf8"));

  async function converse(answers: string[], ...args: string[]) {
    const asked: string[] = [];
    const { io, err } = captureIo(async (question) => (asked.push(question), answers.shift()));
    const { signal } = new AbortController();
    const code = await main(["runbook", "new", ...args, "--directory", directory], { io, env: {}, signal });
    return { code, asked, err: err.join("\n") };
  }

  beforeEach(async () => {
    directory = await mkdtemp(join(tmpdir(), "sealwatch-new-"));
  });

  afterEach(async () => {
    await rm(directory, { recursive: true });
  });

  it("writes, for every combination of answers, a runbook that lints, with a test that takes every branch", async () => {
    const gates = [...STARTERS.keys()].flatMap((name) =>
      [1, 2, 3, 4, 5]
        .filter((approvals) => approvals >= gateDemand(actions.get(name)?.danger ?? "destructive").approvals)
        .map((approvals) => ["--action", name, "--approvals", String(approvals)]),
    );
    const tasks = [["--kind", "look"], ["--work", 'Say "hi": ${HOME} # now'], ...gates];
    const all = tasks.flatMap((task) => [task, [...task, "--alert", "DiskFull"]]);
    for (const [index, flags] of all.entries())
      expect(await create(`own-${index}`, "--title", "It's: ${this}", ...flags)).toMatchObject({ code: 0, err: "" });
    expect((await call(["runbook", "lint", directory])).out).toBe(`${all.length} runbook(s) good, 0 finding(s)`);
    // Plays are slow. These have every kind and every action, with and without an alert.
    const played = all.flatMap((_, index) =>
      index < 4 || index % 5 === 0 ? [join(directory, `own-${index}.yaml`)] : [],
    );
    const { code, out, err } = await call(["runbook", "test", "--coverage", ...played]);
    expect({ code, err }).toEqual({ code: 0, err: "" });
    expect(out.match(/\(100 %\)/gu)).toHaveLength(played.length);
  });

  describe("with calls of one's own", () => {
    const CALLS = `calls:
  - name: rotate-key
    description: "Rotates a key: \${now}"
    danger: disruptive
    inputs: { key: { type: string, pattern: "k-[0-9]+" } }
    request: { method: POST, path: "transit/keys/{key}/rotate" }
    outputs: { version: { type: int, json: data.latest_version } }
    proof: { request: { path: "transit/keys/{key}" }, json: data.latest_version, changes: true }
  - name: hand-over
    description: Hands a new secret id to the deployment
    danger: destructive
    clusters: [staging]
    inputs: { role: { type: enum, options: [shop, "1"] }, lives: { type: duration, min: 5m } }
    request: { method: POST, path: "auth/approle/role/{role}/secret-id", body: { ttl: "{lives}" } }
    deliver: { url: "https://deploy.example/{cluster}", body: { id: "{answer.data.secret_id}" } }
  - name: clean-logs
    description: Deletes old logs
    danger: reversible
    inputs: { days: { type: int, min: 7 }, all: { type: bool, default: false } }
    program: { argv: [/usr/local/bin/clean-logs, "{address}", "{days}", "{all}"] }
    proof: { program: { argv: [/usr/local/bin/oldest-log, "{node}"] }, json: days, equals: "{days}" }
  - name: deploy
    description: Starts a deployment
    danger: disruptive
    inputs: { service: { type: string, pattern: "[a-z]+" }, force: { type: bool } }
    http: { method: POST, url: "https://deploy.example/{service}", body: { force: "{force}" } }
  - name: count-files
    description: Deletes files and counts them
    danger: reversible
    program: { argv: [/usr/local/bin/count] }
    outputs: { files: { type: int, pattern: "([0-9]+) files" } }
`;
    let config: string;
    const own = async (...args: string[]) => await create(...args, "--title", "t", "--config", config);

    beforeEach(async () => {
      config = join(directory, "sealwatch.conf");
      await writeFile(config, CALLS);
    });

    it("writes a test that passes and takes every branch, for each kind of call", async () => {
      expect((await own("a", "--action", "rotate-key", "--example", "key=k-1")).err).toBe("");
      for (const name of ["hand-over", "clean-logs", "deploy"])
        expect((await own(name, "--action", name)).err).toBe("");
      const { code, out, err } = await call(["runbook", "test", "--coverage", directory]);
      expect({ code, err, out }).toMatchObject({ code: 0, err: "" });
      expect(out.match(/\(100 %\)/gu)).toHaveLength(4);
    });

    it("asks for a value that must fit a pattern", async () => {
      expect((await own("a", "--action", "rotate-key")).err).toContain("--example key=VALUE is missing");
      const flags = ["a", "--title", "t", "--action", "rotate-key", "--config", config];
      const { code, err } = await converse(["orders", "k-7", "", ""], ...flags);
      expect([code, err]).toEqual([0, 'The answer must be text like "k-1".']);
      expect(await read("a.test.yaml")).toMatchObject({ config: "sealwatch.conf", inputs: { key: "k-7" } });
    });

    it("says that it cannot guess a response that must fit a pattern", async () => {
      expect((await own("a", "--action", "count-files")).out).toContain("The test fails until you replace A LINE");
    });
  });

  it("keeps any answer as text", async () => {
    const pieces = [
      '"',
      "'",
      ": ",
      " #",
      "${",
      "$${",
      "}",
      "$",
      "$&",
      "- ",
      "[",
      "&a",
      "*",
      "|",
      "\\",
      "yes",
      "1",
      "ü",
    ];
    const texts = fc.array(fc.constantFrom(...pieces), { minLength: 1 }).map((all) => all.join("").trim());
    await fc.assert(
      fc.property(texts, (text) => {
        const { runbook } = draftOf({ id: "true", title: text, alert: text, task: { kind: "manual", work: text } });
        const { steps, ...header } = parse(runbook) as { steps: { manual?: string[] }[] };
        expect(header).toMatchObject({ id: "true", title: text, alerts: [text] });
        expect(splitTemplate(steps[1]?.manual?.[0] ?? "")).toEqual([{ kind: "text", text }]);
      }),
      { seed: 39 },
    );
  });

  it("says where the files go and what to do next", async () => {
    const { out } = await create("limit", "--title", "t", "--action", "vault.revoke-prefix");
    for (const part of [
      `sealwatch runbook lint ${join(directory, "limit.yaml")}`,
      `sealwatch runbook test --coverage ${join(directory, "limit.yaml")}`,
      `directories: ["${directory}"]`,
      "sealwatch policy",
      "sealwatch run limit cluster=CLUSTER prefix=PREFIX --dry-run",
    ])
      expect(out).toContain(part);
  });

  it("asks what the flags leave open, and asks again after a wrong answer", async () => {
    const { code, asked, err } = await converse(
      ["My Runbook", "mine", "3", "vault.revoke-prefix", "1", "", ""],
      "--title",
      "t",
    );
    expect(asked).toEqual([
      "What is its id, like weekly-snapshot? ",
      "What is its id, like weekly-snapshot? ",
      "Number or name: ",
      "Number or name: ",
      "How many people must approve? [2] ",
      "How many people must approve? [2] ",
      "Which alert does it answer, if any? ",
    ]);
    expect(err).toContain("The answer must be at least 2, because vault.revoke-prefix is destructive.");
    expect(code).toBe(0);
    expect(await read("mine.yaml")).toMatchObject({ steps: [{}, {}, { gate: { approvals: 2 } }] });
  });

  it("writes nothing if the person leaves", async () => {
    expect((await converse(["mine", "A title"])).code).toBe(2);
    expect(await readdir(directory)).toEqual([]);
  });

  it.each(["mine.yaml", "mine.test.yaml"])("never overwrites %s", async (name) => {
    await writeFile(join(directory, name), "kept");
    const { code, err } = await create("mine", "--title", "t", "--kind", "look");
    expect([code, await readdir(directory), await read(name)]).toEqual([2, [name], "kept"]);
    expect(err).toContain("exists, and is never overwritten");
  });

  it("leaves no partial output if a file appears while the person answers", async () => {
    const { io } = captureIo(async () => (await writeFile(join(directory, "mine.test.yaml"), "kept"), ""));
    const args = ["runbook", "new", "mine", "--title", "t", "--kind", "look", "--directory", directory];
    expect(await main(args, { io, env: {}, signal: new AbortController().signal })).toBe(1);
    expect([await readdir(directory), await read("mine.test.yaml")]).toEqual([["mine.test.yaml"], "kept"]);
  });

  const token = `hvs.${"c".repeat(30)}`;

  it.each([
    [[], "the id is missing"],
    [["../up", "--title", "t"], "the id must be a lower-case name with dashes"],
    [["first-look"], "the id is that of a shipped runbook; to replace it, copy"],
    [["a"], "--title is missing"],
    [["a", "--title", `Use ${token}`], "--title looks like a Vault token"],
    [["a", "--title", "t"], "--kind must be one of look, manual, action"],
    [["a", "--title", "t", "--kind", "manual"], "--work is missing"],
    [["a", "--title", "t", "--kind", "look", "--approvals", "2"], "--approvals is only for the kind action"],
    [["a", "--title", "t", "--action", "vault.seal-cluster"], "no draft for vault.seal-cluster; start with one of"],
    [["a", "--title", "t", "--action", "vault.unheard-of"], "--action must be one of"],
    [["a", "--title", "t", "--action", "vault.step-down", "--approvals", "6"], "must be a number from 1 to 5"],
  ])("refuses without a terminal, and writes nothing (%#)", async (args, says) => {
    const { code, err } = await create(...args);
    expect([code, await readdir(directory)]).toEqual([2, []]);
    expect(err).toContain(says);
    expect(err).not.toContain(token);
  });
});
