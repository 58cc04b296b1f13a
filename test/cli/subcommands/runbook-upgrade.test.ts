import { chmod, lstat, mkdtemp, readdir, readFile, rm, stat, symlink, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "@jest/globals";
import { runbookWith } from "../../runbook/upgrade/runbook-with.ts";
import { textLike } from "../../support/text-matchers.ts";
import { call } from "../captured-io.ts";

const OLD = runbookWith(`  - id: x # café
    say: '\${inputs.a ? "Up." : inputs.b ? "Slow." : "Down."}' # été`);
const NEW = runbookWith(`  - id: x # café
    say: # été
      - when: inputs.a
        say: Up.
      - elseWhen: inputs.b
        say: Slow.
      - else: Down.`);

let directory: string;
let file: string;

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), "sealwatch-upgrade-"));
  file = join(directory, "one.yaml");
  await writeFile(file, OLD);
});

afterEach(async () => {
  await rm(directory, { recursive: true });
});

const upgrade = async (...args: readonly string[]) => await call(["runbook", "upgrade", ...args]);

describe("sealwatch runbook upgrade", () => {
  it("rewrites the runbooks of a directory once, and passes over their tests", async () => {
    await writeFile(join(directory, "one.test.yaml"), "runbook: one\n");
    expect(await upgrade(directory)).toEqual({ code: 0, out: `${file}: 1 text(s) rewritten`, err: "" });
    expect(await readFile(file, "utf8")).toBe(NEW);
    expect(await upgrade(file, "--check")).toEqual({ code: 0, out: `${file}: nothing to rewrite`, err: "" });
    expect(await readdir(directory)).toEqual(["one.test.yaml", "one.yaml"]);
  });

  it("writes nothing with --check or --print", async () => {
    expect(await upgrade(file, "--check")).toMatchObject({ code: 1, out: `${file}: 1 text(s) would be rewritten` });
    expect(await upgrade(file, "--print")).toEqual({ code: 0, out: NEW, err: "" });
    expect(await readFile(file, "utf8")).toBe(OLD);
  });

  it.each<readonly [string, (text: string) => Buffer]>([
    ["UTF-8 with a byte-order mark", (text) => Buffer.from(`\uFEFF${text}`)],
    ["UTF-16 with CRLF", (text) => Buffer.from(`\uFEFF${text.replaceAll("\n", "\r\n")}`, "utf16le")],
    ["UTF-16, big-endian", (text) => Buffer.from(`\uFEFF${text}`, "utf16le").swap16()],
    ["Windows-1252 in comments", (text) => Buffer.from(text, "latin1")],
  ])("keeps the encoding: %s", async (_name, encode) => {
    await writeFile(file, encode(OLD));
    expect(await upgrade(file)).toMatchObject({ code: 0 });
    expect((await readFile(file)).toString("hex")).toBe(encode(NEW).toString("hex"));
  });

  it("keeps the permissions, and a link stays a link", async () => {
    const link = join(await mkdtemp(join(directory, "links-")), "one.yaml");
    await symlink(file, link);
    await chmod(file, 0o640);
    await upgrade(link);
    expect(await readFile(file, "utf8")).toBe(NEW);
    expect([(await stat(file)).mode & 0o777, (await lstat(link)).isSymbolicLink()]).toEqual([0o640, true]);
  });

  it("names what is left with its line", async () => {
    await writeFile(file, `${OLD}    title: '\${inputs.a ? "Up" : "Down"}'\n`);
    const { code, out, err } = await upgrade(file);
    expect({ code, out }).toEqual({ code: 0, out: `${file}: 1 text(s) rewritten, 1 left for you` });
    expect(err).toContain(`${file}:22:5: "? :" stays here: a title`);
  });

  it("does not write a result that lint would refuse", async () => {
    // Lint allows conditions of 1000 characters, and the negation of the first one is added to the second.
    const long = (letter: string): string => `inputs.word == "${letter.repeat(550).replaceAll(/.{9}/gu, "$& ")}"`;
    const old = runbookWith(`  - id: x\n    say: 'It\${${long("x")} ? " is" : ""}\${${long("y")} ? " up" : ""}.'`);
    await writeFile(file, old);
    const { code, err } = await upgrade(file);
    expect(code).toBe(1);
    expect(err).toMatch(/longer than 1000 characters[^]*not upgraded.*the result/u);
    expect(await readFile(file, "utf8")).toBe(old);
  });

  it("continues after a file that is not a runbook, and exits with 2", async () => {
    const [missing, broken] = [join(directory, "missing.yaml"), join(directory, "broken.yaml")];
    await writeFile(broken, "id: [");
    const { code, err } = await upgrade(missing, broken, file);
    expect(code).toBe(2);
    expect(err).toContain(`${missing}:1:1: cannot be read (ENOENT)`);
    expect(err.split("\n")).toContainEqual(textLike(`${broken}: not upgraded ... cannot be read ...`));
    expect(await readFile(file, "utf8")).toBe(NEW);
  });

  it("refuses paths without a runbook, and several runbooks with --print", async () => {
    const empty = await mkdtemp(join(directory, "empty-"));
    expect(await upgrade(empty, "--check")).toMatchObject({ code: 2, err: expect.stringContaining("no runbook") });
    expect(await upgrade(file, file, "--print")).toMatchObject({ code: 2, out: "" });
  });
});

describe("sealwatch runbook lint of a text with several conditions", () => {
  it("points to the upgrade, and counts the runbook as good", async () => {
    const { code, out, err } = await call(["runbook", "lint", file]);
    expect({ code, out }).toEqual({ code: 0, out: "1 runbook(s) good, 0 finding(s)" });
    expect(err).toMatch(/one\.yaml:16:5: note: this text has 2 conditions .* "sealwatch runbook upgrade"/u);
  });

  it("marks it as a note in JSON and SARIF", async () => {
    const json = await call(["runbook", "lint", file, "--json"]);
    expect(JSON.parse(json.out)).toMatchObject([{ line: 16, rule: "conditions-in-text", level: "note" }]);
    const sarif = await call(["runbook", "lint", file, "--sarif"]);
    expect(JSON.parse(sarif.out)).toMatchObject({
      runs: [{ results: [{ ruleId: "conditions-in-text", level: "note" }] }],
    });
    expect([json.code, sarif.code]).toEqual([0, 0]);
  });

  it("says nothing of a single condition", async () => {
    await writeFile(file, runbookWith(`  - { id: x, say: 'Is it up? \${inputs.a ? "Yes." : "No."}' }`));
    expect(await call(["runbook", "lint", file])).toMatchObject({ code: 0, err: "" });
  });
});
