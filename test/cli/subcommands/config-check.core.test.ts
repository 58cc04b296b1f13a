import { mkdir, readdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, it } from "@jest/globals";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { call } from "../captured-io.ts";

const CLUSTERS = 'clusters: [{ name: prod, nodes: [{ name: vault-0, address: "http://127.0.0.1:1" }] }]\n';
const GATED = `id: gated
title: t
meaning: m
impact: i
verify: v
escalate: e
rollback: r
inputs:
  cluster: { type: cluster }
steps:
  - { id: down, title: Step down, do: vault.step-down, with: { node: vault-0 }, gate: { groups: [dba] } }
`;

/** Checks a configuration from another folder; `files` lie beside it. */
async function check(text: string, files: Readonly<Record<string, string>> = {}) {
  await using directory = await temporaryDirectory();
  await mkdir(join(directory.path, "own"));
  // Checking the shipped runbooks takes a second, so only the plain file has them.
  const quick = text === "" || text.includes("runbooks:") ? "" : "\nrunbooks: { directory: own }";
  for (const [name, content] of Object.entries({ ...files, "c.yaml": CLUSTERS + text + quick }))
    await writeFile(join(directory.path, name), content);
  const before = await readdir(directory.path);
  const { code, out, err } = await call(["config", "check", join(directory.path, "c.yaml")], { HOME: directory.path });
  expect(await readdir(directory.path)).toEqual(before);
  return { code, said: `${err}\n${out}`.replaceAll(`${directory.path}/`, "").trim().split("\n") };
}

describe("config check", () => {
  it("calls a good file good, and makes no store", async () => {
    expect(await check("")).toEqual({ code: 0, said: ["c.yaml: good (1 cluster(s), 0 warning(s))"] });
  });

  it.each([
    [false, [expect.stringMatching(/a gate of gated needs 2 approvers besides bob.*starterMayApprove/u)]],
    [true, []],
  ])("warns of a gate that two people cannot pass (starterMayApprove: %s)", async (starterMayApprove, warnings) => {
    const people = ["bob", "carol"].map((name) => ({ name, cli: name, role: "approver" }));
    const { code, said } = await check(`access: ${JSON.stringify({ people, starterMayApprove })}`, {
      "own/gated.yaml": GATED.replace("groups: [dba]", "approvals: 2"),
    });
    expect({ code, warnings: said.slice(0, -1) }).toEqual({ code: 0, warnings });
  });

  it("takes the file from --config too, as the other subcommands do", async () => {
    await using directory = await temporaryDirectory();
    const file = join(directory.path, "c.yaml");
    await writeFile(file, CLUSTERS);
    const { code, out } = await call(["config", "check", "--config", file], { HOME: directory.path });
    expect({ code, out }).toEqual({ code: 0, out: `${file}: good (1 cluster(s), 0 warning(s))` });
  });

  it.each<{ text: string; files?: Record<string, string>; says: string }>([
    { text: "listen: localhost", says: 'c.yaml:2:9: "listen" is refused: it is not host:port' },
    { text: "store: { path: gone/runs.db }", says: "c.yaml:2:16: the directory gone cannot be written (ENOENT)" },
    { text: "store: { path: own }", says: "c.yaml:2:16: cannot open the store in own: " },
    { text: "store: { path: c.yaml }", says: "c.yaml:2:16: cannot open the store in c.yaml: it is not an SQLite" },
    { text: "runbooks: { directory: gone }", says: "gone:1:1: cannot be read (ENOENT)" },
    { text: "runbooks: { directory: own }", files: { "own/gated.yaml": GATED }, says: 'group "dba"' },
    { text: "exporter: { webConfigFile: gone.yaml }", says: "gone.yaml:1:1: cannot be read (ENOENT)" },
  ])("refuses $text: $says", async ({ text, files, says }) => {
    expect(await check(text, files)).toEqual({ code: 2, said: [expect.stringContaining(says)] });
  });

  it("reports at once what is wrong with the file, the store and the runbooks", async () => {
    const { said } = await check("log: 3\nstore: { path: gone/runs.db }\nrunbooks: { directory: gone }");
    expect(said.map((line) => line.split(": ")[0])).toEqual(["c.yaml:2:6", "c.yaml:3:16", "gone:1:1"]);
  });

  it("warns of a web configuration that leaves the port open", async () => {
    expect(await check("exporter: { webConfigFile: web.yaml }", { "web.yaml": "" })).toEqual({
      code: 0,
      said: [expect.stringContaining("web.yaml:1:1: the file sets nothing"), expect.stringContaining("1 warning(s)")],
    });
  });
});
