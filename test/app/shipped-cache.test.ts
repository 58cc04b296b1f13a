import { chmod, mkdir, readdir, readFile, rm, stat, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, it } from "@jest/globals";
import { actions, checks } from "../../src/actions/registry.ts";
import { createShippedCache } from "../../src/app/shipped-cache.ts";
import { loadCatalog } from "../../src/runbook/catalog/load.ts";
import { temporaryDirectory } from "../support/temporary-directory.ts";

const HEADER = ["title", "meaning", "impact", "verify", "escalate"].map((key) => `${key}: x\n`).join("");
const runbook = (id: string, step: string): string =>
  `id: ${id}\n${HEADER}inputs: { cluster: { type: cluster } }\nsteps:\n  - { id: only, ${step} }\n`;

async function checkout() {
  const directory = await temporaryDirectory();
  const at = (path: string): string => join(directory.path, path);
  for (const folder of ["runbooks", "src"]) await mkdir(at(folder), { mode: 0o755 });
  await writeFile(at("runbooks/inner.yaml"), runbook("inner", "say: one"));
  await writeFile(at("runbooks/outer.yaml"), runbook("outer", "include: inner"));
  for (const name of ["src/rule.ts", "packages.json"]) await writeFile(at(name), "1");
  const installation = { file: at("cache/stored"), runbooks: at("runbooks"), program: at("src") };
  return {
    ...directory,
    at,
    installation,
    validate: async () => await loadCatalog({ directory: at("runbooks"), declarations: { checks, actions } }),
    /** The cache of a new process. */
    start: (loadedAt = Infinity) =>
      createShippedCache({ ...installation, checkout: { loadedAt, packages: at("packages.json") } }),
  };
}

type Checkout = Awaited<ReturnType<typeof checkout>>;

/** Writes to the file until its change time differs, because that timestamp is too coarse to show every write. */
async function edit(file: string): Promise<void> {
  const { ctimeMs } = await stat(file);
  do await writeFile(file, "2");
  while ((await stat(file)).ctimeMs === ctimeMs);
}

async function replaceIn(file: string, before: string, after: string): Promise<void> {
  await writeFile(file, (await readFile(file, "utf8")).replace(before, after));
}

describe("the cache of the shipped runbooks", () => {
  it("gives a later process the catalog that was validated, with each runbook once", async () => {
    await using here = await checkout();
    expect(await here.start().catalog()).toBeUndefined();
    await here.start().fill(here.validate);

    const catalog = await here.start().catalog();

    expect(catalog).toStrictEqual(await here.validate());
    expect(catalog?.runbooks.get("outer")?.included["inner"]).toBe(catalog?.runbooks.get("inner")?.runbook);
    expect(await readdir(here.at("cache"))).toEqual(["stored"]);
  });

  it.each<[string, (here: Checkout) => Promise<void>]>([
    ["a runbook is edited", ({ at }) => replaceIn(at("runbooks/inner.yaml"), "one", "two")],
    ["a runbook is added", ({ at }) => writeFile(at("runbooks/new.yaml"), runbook("new", "say: x"))],
    ["a file with another ending is added", ({ at }) => writeFile(at("runbooks/new.yml"), "")],
    ["a runbook is removed", ({ at }) => rm(at("runbooks/outer.yaml"))],
    ["the code is edited", ({ at }) => edit(at("src/rule.ts"))],
    ["other packages are installed", ({ at }) => edit(at("packages.json"))],
    ["the stored text is altered", ({ at }) => replaceIn(at("cache/stored"), '"say":"one"', '"say":"two"')],
    ["the stored file is empty", ({ at }) => writeFile(at("cache/stored"), "")],
    ["other users may write the stored file", ({ at }) => chmod(at("cache/stored"), 0o664)],
  ])("has nothing after %s", async (_change, change) => {
    await using here = await checkout();
    await here.start().fill(here.validate);
    expect(await here.start().read()).toBeDefined();

    await change(here);

    expect(await here.start().read()).toBeUndefined();
  });

  it("notices an edited runbook in the process that filled it", async () => {
    await using here = await checkout();
    const cache = here.start();
    await cache.fill(here.validate);

    await replaceIn(here.at("runbooks/inner.yaml"), "one", "two");

    expect(await cache.read()).toBeUndefined();
  });

  it("stores nothing if a runbook is broken or edited meanwhile, or the code is newer than the process", async () => {
    await using here = await checkout();
    await here.start(0).fill(here.validate);
    await here.start().fill(async () => {
      await replaceIn(here.at("runbooks/inner.yaml"), "one", "two");
      return await here.validate();
    });
    await writeFile(here.at("runbooks/outer.yaml"), "id: [");

    expect([...(await here.start().fill(here.validate)).keys()]).toEqual(["inner.yaml"]);
    expect(await readdir(here.path)).not.toContain("cache");
  });

  it("serves its own process if it cannot write", async () => {
    await using here = await checkout();
    await writeFile(here.at("cache"), "no folder");
    const cache = here.start();

    await cache.fill(here.validate);

    expect(await cache.catalog()).toStrictEqual(await here.validate());
  });

  it("is written into an installation only by the build", async () => {
    await using here = await checkout();
    await createShippedCache(here.installation).fill(here.validate);
    expect(await createShippedCache(here.installation).read()).toBeUndefined();

    await createShippedCache(here.installation).fill(here.validate, { isBuild: true });

    expect(await createShippedCache(here.installation).catalog()).toStrictEqual(await here.validate());
  });
});
