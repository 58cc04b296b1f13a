import { cp, mkdir, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, describe, expect, it } from "@jest/globals";
import { Change } from "../../src/runbook-test/change.ts";
import { call } from "../cli/captured-io.ts";

const fixtures = fileURLToPath(new URL("../fixtures/own-calls/", import.meta.url));
const page = async (name: string) => await readFile(new URL(`../../docs/${name}.md`, import.meta.url), "utf8");
const manual = (await page("testing-runbooks")) + (await page("reference/runbook-tests"));
let directory = "";

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), "sealwatch-answers-"));
  await cp(fixtures, directory, { recursive: true });
});

afterAll(async () => await rm(directory, { recursive: true }));

/** Plays a runbook of the fixtures with another test file. */
async function execution(runbook: string, change: (text: string) => string, ...flags: readonly string[]) {
  const file = join(directory, `${runbook}.test.yaml`);
  await writeFile(file, change(await readFile(join(fixtures, `${runbook}.test.yaml`), "utf8")));
  const { code, out, err } = await call(["runbook", "test", file, ...flags]);
  return { code, said: `${out}\n${err}` };
}

const withResponses = (responses: string) => (text: string) => text.replace(/^answers:\n(?: .*\n)+/mu, responses);

describe("scripted responses to custom calls, programs and probes", () => {
  it("let the tests of the fixtures pass, although no file of their configuration exists", async () => {
    const { code, out } = await call(["runbook", "test", fixtures]);
    expect(out).toContain("12 test(s), 0 failed");
    expect(code).toBe(0);
  });

  it("can take every branch of a step that runs a program", async () => {
    const { out } = await call(["runbook", "test", join(fixtures, "clean-disks.yaml"), "--coverage"]);
    expect(out).toMatch(/branches taken \(100 %\)/u);
  });

  it.each([
    { runbook: "hand-out", only: "answer well" },
    { runbook: "hand-out", only: "second attempt" },
    { runbook: "clean-disks", only: "picked by" },
  ])("outlive a crash at every point: $only", async ({ runbook, only }) => {
    const { code, said } = await execution(runbook, (text) => text, "--crash-everywhere", "--only", only);
    expect(said).toMatch(/1 test\(s\), 0 failed, sealwatch was killed \d+ times/u);
    expect(code).toBe(0);
  });

  it("are suggested with lines that work when they are pasted", async () => {
    let responses = "answers:\n  - { call: roles, body: { data: { keys: [shop] } } }\n";
    for (const name of ["new-secret-id", "restart", "notify"]) {
      const { code, said } = await execution("hand-out", withResponses(responses), "--only", "answer well");
      expect(said).toMatch(new RegExp(`the test has no answer for (?:the proof of )?${name}`, "u"));
      expect(code).toBe(1);
      responses += /^ {6}answers:\n(?<lines>(?: {8}.*\n)+)/mu.exec(said)?.groups?.["lines"]?.replaceAll(/^ {6}/gmu, "");
    }
    const { said } = await execution("hand-out", withResponses(responses), "--only", "answer well");
    expect(said).toContain("RunFinished  Every step is done.");
  });

  it.each([
    { answer: "{ call: restrat }", message: 'the configuration has no "restrat" under calls; did you mean "restart"?' },
    { answer: "{ call: restart, exec: clean-logs }", message: "exactly one of call, exec, probe" },
    { answer: "{ call: restart, exit: 1 }", message: "`exit` does not fit here: a request is answered with" },
    { answer: "{ call: notify, fails: dropped }", message: "a program has no connection" },
    { answer: "{ call: notify, proof: { after: { exit: 0 } } }", message: "notify has no proof to answer" },
    { answer: "{ call: restart, with: { rol: shop } }", message: 'restart has no input "rol"; did you mean "role"?' },
    { answer: "{ call: restart, fails: timeout, status: 200 }", message: "with `fails` no answer comes" },
    { answer: "{ call: roles, missing: true }", message: "roles has no precondition about a program or a file" },
  ])("are refused with their line: $answer", async ({ answer, message }) => {
    const { code, said } = await execution("hand-out", withResponses(`answers:\n  - ${answer}\n`));
    expect(said).toContain("hand-out.test.yaml:5:");
    expect(said).toContain(message);
    expect(code).toBe(2);
  });

  it("take the configuration from --config before the file's own, and say so when there is none", async () => {
    const elsewhere = (text: string) => text.replace("config: sealwatch.yaml", "config: missing.yaml");
    expect((await execution("hand-out", elsewhere)).said).toMatch(/missing\.yaml:1:1.*cannot be read \(ENOENT\)/u);
    expect((await execution("hand-out", elsewhere, "--config", join(fixtures, "sealwatch.yaml"))).code).toBe(0);
    const without = await execution("hand-out", (text) => text.replace("config: sealwatch.yaml\n", ""));
    expect(without.said).toContain("with `config: FILE` in this file or --config");
  });
});

describe("the manual of tests", () => {
  it("has examples that pass as they are printed", async () => {
    for (const [, name = "", text = ""] of manual.matchAll(/```yaml\n# (\S+\.yaml)\n(.*?)```/gsu)) {
      const file = join(directory, "manual", name);
      await mkdir(dirname(file), { recursive: true });
      await writeFile(file, text);
    }
    const [, first = ""] = /```yaml\n(.*?)```/su.exec(await page("writing-runbooks")) ?? [];
    await writeFile(join(directory, "manual", "runbooks", "free-a-node.yaml"), first);
    const { out } = await call(["runbook", "test", join(directory, "manual", "runbooks")]);
    expect(out).toContain("4 test(s), 0 failed");
  });

  it("has every change in its tables", () => {
    const tables = manual.split("\n").filter((line) => line.startsWith("|"));
    const named = new Set(tables.flatMap((line) => [...line.matchAll(/`(\w+)/gu)].map(([, name]) => name)));
    expect(Object.keys(Change.shape).filter((name) => !named.has(name))).toEqual([]);
  });

  it("names the day on which every run begins, and the product is known although no node responds", async () => {
    const runbook = (await readFile(join(fixtures, "hand-out.yaml"), "utf8")).replace(/^steps:.*/msu, "");
    const saySteps = 'steps: [{ id: tell, say: "${today} ${product} ${program}" }]';
    await writeFile(join(directory, "day.yaml"), `${runbook.replace("hand-out", "day")}${saySteps}\n`);
    const day = /`today` is always `(?<day>[\d-]+)`/u.exec(manual)?.groups?.["day"];
    const test = {
      name: "all nodes are down",
      inputs: { cluster: "prod" },
      cluster: { nodes: 1, faults: [{ stop: "vault-0" }] },
      expect: { path: ["tell"], outcome: "resolved", says: [`${day} openbao bao`] },
    };
    await writeFile(join(directory, "day.test.yaml"), JSON.stringify({ runbook: "day", tests: [test] }));
    expect((await call(["runbook", "test", join(directory, "day.yaml")])).out).toContain("1 test(s), 0 failed");
  });
});
