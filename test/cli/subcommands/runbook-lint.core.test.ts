import { mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "@jest/globals";
import { call } from "../captured-io.ts";

const text = (id: string, steps: string): string => `id: ${id}
title: t
meaning: m
impact: i
verify: v
escalate: e
inputs:
  cluster: { type: cluster }
steps:
${steps}
`;
const SAY = "  - { id: a, say: hello }";

describe("sealwatch runbook lint", () => {
  let directory: string;
  const put = async (id: string, steps = SAY): Promise<string> => {
    const file = join(directory, `${id}.yaml`);
    await writeFile(file, text(id, steps));
    return file;
  };

  beforeEach(async () => {
    directory = await mkdtemp(join(tmpdir(), "sealwatch-lint-"));
  });

  afterEach(async () => {
    await rm(directory, { recursive: true });
  });

  it("counts the good ones of a directory", async () => {
    await put("one");
    await put("two", "  - { id: a, include: one }");
    expect(await call(["runbook", "lint", directory])).toEqual({
      code: 0,
      out: "2 runbook(s) good, 0 finding(s)",
      err: "",
    });
  });

  it("refuses a path where no runbook lies, for a typing error in a pipeline must not be green for ever", async () => {
    const nested = join(directory, "team");
    await mkdir(nested);
    await writeFile(join(nested, "one.yaml"), text("one", SAY));
    await writeFile(join(directory, "one.test.yaml"), "runbook: one\ntests: []\n");
    await writeFile(join(directory, "notes.txt"), "hello");
    for (const [path, says] of [
      [
        directory,
        "there is no runbook here: no *.yaml other than *.test.yaml; subdirectories other than parts/ are not searched",
      ],
      [join(directory, "taem"), "cannot be read (ENOENT)"],
      [join(directory, "notes.txt"), "is not a runbook; a runbook's file is named <id>.yaml"],
      [join(directory, "one.test.yaml"), "there is no runbook here"],
    ] as const) {
      const { code, err, out } = await call(["runbook", "lint", path]);
      expect({ code, out }).toEqual({ code: 2, out: "0 runbook(s) good, 1 finding(s)" });
      expect(err).toContain(`${path}:1:1: ${says}`);
    }
  });

  it("lints the runbooks that sealwatch ships when no path is given", async () => {
    expect(await call(["runbook", "lint"])).toMatchObject({
      code: 0,
      out: expect.stringMatching(/^[1-9]\d* runbook\(s\) good, 0 finding\(s\)$/u),
    });
  });

  it("prints every finding with its position, and exits with 2", async () => {
    const file = await put("one", "  - { id: a, sya: hello }\n  - { id: b, say: '${inputs.node}' }");
    const { code, err, out } = await call(["runbook", "lint", file]);
    expect(code).toBe(2);
    expect(err).toContain(`${file}:10:5: item 1 of "steps" must be a step`);
    expect(err).toContain('"inputs" has no "node"');
    expect(out).toBe("0 runbook(s) good, 2 finding(s)");
  });

  it("lints a file with what it includes from its directory, and says nothing of the others", async () => {
    await put("broken", "  - { id: a, say: '${nothing}' }");
    await put("good");
    const fine = await put("fine", "  - { id: a, include: good }");
    const bad = await put("bad", "  - { id: a, include: broken }\n  - { id: b, include: godo }");
    expect(await call(["runbook", "lint", fine])).toMatchObject({ code: 0, out: "1 runbook(s) good, 0 finding(s)" });
    const { code, out } = await call(["runbook", "lint", fine, bad, "--json"]);
    expect(code).toBe(2);
    expect(
      (JSON.parse(out) as { file: string; message: string }[]).map(({ file, message }) => [file, message]),
    ).toEqual([
      [bad, 'the runbook "broken" has findings of its own; correct it first'],
      [bad, 'there is no runbook "godo" beside this one; did you mean "good"?'],
    ]);
  });

  it("says that a file is not there", async () => {
    const { code, err } = await call(["runbook", "lint", join(directory, "no.yaml")]);
    expect(code).toBe(2);
    expect(err).toContain("cannot be read (ENOENT)");
  });

  it("prints SARIF for code scanning, also when there is nothing to say", async () => {
    const good = await put("good");
    const bad = await put("bad", "  - { id: a, say: '${nothing}' }");
    expect(await call(["runbook", "lint", good, "--sarif"])).toMatchObject({ code: 0, err: "" });
    const { code, out } = await call(["runbook", "lint", good, bad, "--sarif"]);
    expect(code).toBe(2);
    expect(JSON.parse(out)).toMatchObject({
      version: "2.1.0",
      runs: [{ results: [{ ruleId: "expression-type", message: { text: expect.stringContaining("nothing") } }] }],
    });
  });

  it("takes one form of output at a time", async () => {
    expect(await call(["runbook", "lint", directory, "--json", "--sarif"])).toMatchObject({ code: 2 });
  });
});
