import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, it } from "@jest/globals";
import { temporaryDirectory } from "../support/temporary-directory.ts";
import { call } from "./captured-io.ts";

const CONFIG = 'clusters:\n  - name: prod\n    nodes: [{ name: küche, address: "http://127.0.0.1:1" }]\n';
const RUNBOOK = `id: hello
title: Küche
meaning: m
impact: i
verify: v
escalate: e
inputs:
  cluster: { type: cluster }
steps:
  - { id: hello, say: hello }
`;

const FILES = [
  { name: "sealwatch.yaml", text: CONFIG, command: ["config", "check"] },
  { name: "hello.yaml", text: RUNBOOK, command: ["runbook", "lint"] },
  {
    name: "hello.test.yaml",
    text: "runbook: hello\ntests:\n  - name: Küche\n    expect: { outcome: resolved }\n",
    command: ["runbook", "test"],
  },
  { name: "export.json", text: '{\n"title": "Küche"}', command: ["run", "verify", "--file"] },
];

describe.each(FILES)("$name", ({ name, text, command }) => {
  async function callWith(bytes: Buffer) {
    await using directory = await temporaryDirectory();
    await writeFile(join(directory.path, "hello.yaml"), RUNBOOK);
    await writeFile(join(directory.path, name), bytes);
    const { code, out, err } = await call([...command, join(directory.path, name)]);
    const said = `${out}${err}`.replaceAll(`${directory.path}/`, "");
    return { code, said: said.replaceAll(/[\d.]+ ?m?s\b/gu, "") };
  }

  it("is the same in UTF-16 and with a byte-order mark", async () => {
    const clean = await callWith(Buffer.from(text));
    expect(await callWith(Buffer.from(`\uFEFF${text}`, "utf16le"))).toEqual(clean);
    expect(await callWith(Buffer.from(`\uFEFF${text}`))).toEqual(clean);
  });

  it.each([
    ["a value", text],
    ["only a comment", `${text.replaceAll("ü", "ue")}# by Müller\n`],
  ])("is refused if %s is in Windows-1252, with the advice to save it as UTF-8", async (_, written) => {
    expect(await callWith(Buffer.from(written, "latin1"))).toEqual({
      code: 2,
      said: expect.stringMatching(new RegExp(`${RegExp.escape(name)}:.*save it as UTF-8 \\(encoding\\)`, "u")),
    });
  });
});
