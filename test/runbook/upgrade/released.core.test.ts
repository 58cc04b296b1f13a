import { readFile } from "node:fs/promises";
import { fileURLToPath } from "node:url";
import { describe, expect, it } from "@jest/globals";
import { actions, checks } from "../../../src/actions/registry.ts";
import { loadCatalog } from "../../../src/runbook/catalog/load.ts";
import { upgradeRunbook } from "../../../src/runbook/upgrade/upgrade.ts";
import { countConditionsInTexts } from "./count-conditions.ts";

/** Byte for byte the runbooks of 7653b10. People have copied and changed them, so never edit these files. */
const directory = fileURLToPath(new URL("../../fixtures/released", import.meta.url));
const source = { directory, declarations: { checks, actions } };

describe("the runbooks of the first release", () => {
  it("load as they are", async () => {
    const { runbooks, findings } = await loadCatalog(source);
    expect({ loaded: runbooks.size, findings }).toEqual({ loaded: 12, findings: [] });
  });

  it("load after an upgrade, which leaves few of their conditions", async () => {
    const conditions = { before: 0, after: 0 };
    const readText = async (file: string): Promise<string> => {
      const old = await readFile(file, "utf8");
      const { text } = upgradeRunbook(file, old);
      conditions.before += countConditionsInTexts(old);
      conditions.after += countConditionsInTexts(text);
      return text;
    };
    const { runbooks, findings } = await loadCatalog({ ...source, readText });
    expect({ loaded: runbooks.size, findings }).toEqual({ loaded: 12, findings: [] });
    expect(conditions).toEqual({ before: 401, after: 17 });
  });
});
