import { mkdir, readdir, readFile, symlink, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { describe, expect, it } from "@jest/globals";
import { actions, checks } from "../../../src/actions/registry.ts";
import { cachedCatalog } from "../../../src/app/catalog-cache.ts";
import { loadWithShipped } from "../../../src/app/load-settings.ts";
import { builtinRunbooks } from "../../../src/runbook/catalog/layout.ts";
import { call } from "../../cli/captured-io.ts";
import { shippedFile } from "../../support/shipped-files.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { own } from "../assembly/folder.ts";

const testOf = (id: string): string =>
  `runbook: ${id}\ninputs: { cluster: prod }\ntests: [{ name: it, expect: { reaches: [hello], outcome: resolved } }]`;
const RUNBOOK = own("steps: [{ use: greet }, { use: own.end }]")["own"] ?? "";
const PART = "inputs: { cluster: { type: cluster } }\nsteps: [{ id: hello, say: Hello. }]";

function filesWith(parts: string, tests: string): Record<string, string> {
  return {
    "own.yaml": RUNBOOK,
    [join(parts, "greet.part.yaml")]: PART,
    [join(parts, "own.end.part.yaml")]: "steps: [{ id: bye, say: Bye. }]",
    [join(tests, "own.test.yaml")]: testOf("own"),
    [join(tests, "greet.part.test.yaml")]: testOf("greet.part"),
  };
}

async function write(folder: string, files: Record<string, string>): Promise<string> {
  for (const [name, text] of Object.entries(files)) {
    await mkdir(dirname(join(folder, name)), { recursive: true });
    await writeFile(join(folder, name), text);
  }
  return folder;
}

const load = async (...added: string[]) =>
  await loadWithShipped({ directory: builtinRunbooks, added, declarations: { checks, actions } });

it("ships only runbooks at the top of the folder", async () => {
  expect((await readdir(builtinRunbooks)).filter((name) => !/^[^.]+[.]yaml$/u.test(name))).toEqual(["parts", "tests"]);
});

describe.each([
  { name: "books", parts: "", tests: "" },
  { name: "books", parts: "parts", tests: "tests" },
  { name: "books", parts: "parts", tests: "" },
  { name: "tests", parts: "", tests: "" },
  { name: "parts", parts: "", tests: "" },
])("a folder $name with parts in ./$parts and tests in ./$tests", ({ name, parts, tests }) => {
  it("is linted, tested and shown, as a whole and by file", async () => {
    await using directory = await temporaryDirectory();
    const folder = await write(join(directory.path, name), filesWith(parts, tests));
    const [part, section] = [join(parts, "greet.part.yaml"), join(parts, "own.end.part.yaml")];
    const test = join(tests, "own.test.yaml");
    const cases = [
      ...["", parts].map((path) => ["lint", path, "2 runbook(s) good"]),
      ...["own.yaml", part, section].map((path) => ["lint", path, "1 runbook(s) good"]),
      ...["", tests].map((path) => ["test", path, "2 test(s), 0 failed"]),
      ...["own.yaml", part, test].map((path) => ["test", path, "1 test(s), 0 failed"]),
      ["test", parts, `${parts === "" ? 2 : 1} test(s), 0 failed`],
      ...["own.yaml", section, test].map((path) => ["show", path, "(own)"]),
    ];

    for (const [command = "", path = "", says = ""] of cases)
      expect({ command, path, ...(await call(["runbook", command, join(folder, path)])) }).toMatchObject({
        code: 0,
        out: expect.stringContaining(says),
      });
  });
});

it("gives a runbook the same digest wherever its parts are", async () => {
  await using directory = await temporaryDirectory();
  const flat = await load(await write(join(directory.path, "flat"), filesWith("", "")));
  const nested = await write(join(directory.path, "nested"), filesWith("parts", "tests"));

  for (const { runbooks, findings } of [await load(nested), await load(join(nested, "parts"), nested)]) {
    expect(findings).toEqual([]);
    expect(runbooks.get("own")).toMatchObject({ digest: flat.runbooks.get("own")?.digest ?? "missing" });
  }
});

it.each(["", "parts"])("replaces a shipped section with a file in ./%s", async (parts) => {
  await using directory = await temporaryDirectory();
  const name = "high-latency.host.part.yaml";
  const text = `${await readFile(shippedFile(name), "utf8")}# ours\n`;

  const { runbooks } = await load(await write(directory.path, { [join(parts, name)]: text }));

  expect(runbooks.get("high-latency")?.text).toContain("# ours");
});

it.each(["greet.part.yaml", "own.end.part.yaml"])("refuses %s in both places, also at a reload", async (name) => {
  await using directory = await temporaryDirectory();
  const files = filesWith("", "");
  const folder = await write(directory.path, files);
  const settings = { config: { runbooks: { directories: [folder] }, calls: [], access: { groups: [] } } };
  const reload = async () => await cachedCatalog(settings, async () => await load(folder));
  expect((await reload()).findings).toEqual([]);

  await write(join(folder, "parts"), { [name]: files[name] ?? "" });
  const { runbooks, findings } = await reload();

  expect(runbooks.has("own")).toBe(false);
  expect(findings).toContainEqual(
    expect.objectContaining({
      file: join(folder, name),
      message: expect.stringContaining(join(folder, "parts", name)),
    }),
  );
});

it.each(["other.yaml", "other.part.yml"])("says that parts/%s is not read", async (name) => {
  await using directory = await temporaryDirectory();

  const { findings } = await load(await write(directory.path, { [join("parts", name)]: PART }));

  expect(findings).toMatchObject([{ file: join(directory.path, "parts", name), rule: "file-name" }]);
});

it("reports a parts/ that cannot be read, also if one runbook is asked for", async () => {
  await using directory = await temporaryDirectory();
  const folder = await write(directory.path, filesWith("", ""));
  await symlink("parts", join(folder, "parts"));

  const { code, err } = await call(["runbook", "lint", join(folder, "own.yaml")]);

  expect({ code, err }).toEqual({ code: 2, err: expect.stringContaining(`${join(folder, "parts")}:1:1`) });
});

it("writes a new runbook's test into tests/ if the folder has one", async () => {
  await using directory = await temporaryDirectory();
  await mkdir(join(directory.path, "tests"));

  await call(["runbook", "new", "mine", "--title", "Mine", "--kind", "look", "--directory", directory.path]);

  expect(await readdir(join(directory.path, "tests"))).toEqual(["mine.test.yaml"]);
  expect(await call(["runbook", "test", join(directory.path, "mine.yaml")])).toMatchObject({ code: 0 });
});
