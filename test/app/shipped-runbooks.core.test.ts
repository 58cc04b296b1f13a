import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, it } from "@jest/globals";
import { actions, checks } from "../../src/actions/registry.ts";
import { loadWithShipped } from "../../src/app/load-settings.ts";
import { createShippedCache } from "../../src/app/shipped-cache.ts";
import { builtinRunbooks } from "../../src/runbook/catalog/layout.ts";
import { loadCatalog, withIncluded, type CatalogSource } from "../../src/runbook/catalog/load.ts";
import { inFolder, own } from "../runbook/assembly/folder.ts";
import { temporaryDirectory } from "../support/temporary-directory.ts";

const source = { directory: builtinRunbooks, declarations: { checks, actions }, groups: [] };
const fresh = await loadCatalog(source);
const shippedText = async (id: string): Promise<string> => await readFile(join(builtinRunbooks, `${id}.yaml`), "utf8");
const including = [...fresh.runbooks.values()].filter(({ included }) => Object.keys(included).length > 0);
const [smallest] = including.toSorted((left, right) => left.text.length - right.text.length);
const [outer = "", inner = ""] = [smallest?.runbook.id, Object.keys(smallest?.included ?? {})[0]];

describe("the shipped runbooks that were validated before", () => {
  it("are those of a new validation, also after they were stored and read", async () => {
    await using directory = await temporaryDirectory();
    const location = { file: join(directory.path, "stored"), runbooks: builtinRunbooks, program: directory.path };
    await createShippedCache(location).fill(async () => fresh, { isBuild: true });

    expect(fresh.findings).toEqual([]);
    expect(await createShippedCache(location).catalog()).toStrictEqual(fresh);
    expect(await loadWithShipped(source)).toStrictEqual(fresh);
  });

  it("cannot depend on a call of the configuration, whose name has no dot", () => {
    expect([...checks.keys(), ...actions.keys()].filter((name) => !name.includes("."))).toEqual([]);
  });

  it("are not read again, also for a team's runbook that includes one", async () => {
    await loadWithShipped(source);
    const read: string[] = [];
    const readText = async (file: string): Promise<string> => (read.push(file), await readFile(file, "utf8"));

    await inFolder(own(INCLUDES), async (folder) => {
      const { runbooks, findings } = await loadWithShipped({ ...source, added: [folder], readText });

      expect([findings, read]).toEqual([[], [join(folder, "own.yaml")]]);
      expect(withIncluded(runbooks)).toHaveLength(fresh.runbooks.size + 1);
    });
  });

  it.each<[string, readonly string[], () => Promise<Record<string, string>>]>([
    ["includes one", ["own"], async () => own(INCLUDES)],
    ["includes one wrongly", ["own"], async () => own(INCLUDES.replace(" }", ", with: { node: x } }"))],
    ["replaces an included one", [outer], async () => ({ [inner]: `${await shippedText(inner)}# ours\n` })],
    ["breaks an included one", [outer, inner], async () => ({ [inner]: "id: [" })],
    ["breaks a part", ["lost-peer", "rotate-keyring"], async () => ({ "recovery-loop.part": "steps: [" })],
    ["adds steps that others inherit", ["lost-peer", "rotate-keyring"], async () => ({ "no-leader": INHERITED })],
  ])("change no result if a team %s", async (what, ids, files) => {
    await loadWithShipped(source);

    await inFolder(await files(), async (folder) => {
      const teams: CatalogSource = { ...source, added: [folder], only: ids.map((id) => `${id}.yaml`) };
      const catalog = await loadWithShipped(teams);

      expect(catalog).toStrictEqual(await loadCatalog(teams));
      expect(catalog.findings.length > 0).toBe(
        ["includes one wrongly", "breaks an included one", "breaks a part"].includes(what),
      );
      expect(catalog.runbooks.get(ids[0] ?? "")?.digest ?? "none").not.toBe(fresh.runbooks.get(ids[0] ?? "")?.digest);
    });
  });
});

const INCLUDES = "steps:\n  - { id: rotate, include: rotate-keyring }";
const INHERITED = "extends: no-leader\nadd:\n  before-recovery:\n    - { id: ours, manual: Tell the team. }\n";
