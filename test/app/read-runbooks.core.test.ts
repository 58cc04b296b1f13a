import { cp, readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, it } from "@jest/globals";
import { loadRunbooks } from "../../src/app/load-settings.ts";
import { readRunbooks } from "../../src/app/read-runbooks.ts";
import { builtinRunbooks } from "../../src/runbook/catalog/layout.ts";
import { temporaryDirectory } from "../support/temporary-directory.ts";
import { recordingLogger } from "./recording-logger.ts";

describe("readRunbooks", () => {
  it("validates nothing again while no runbook and no setting changes", async () => {
    await using folder = await folderWithOneRunbook();
    const first = await folder.read();

    expect(await folder.read()).toBe(first);
    expect(await folder.read([{ name: "dba" }])).not.toBe(first);
  });

  it("sees a runbook that is changed without changing its size, one that is added, and one that is removed", async () => {
    await using folder = await folderWithOneRunbook();
    const text = await readFile(folder.file, "utf8");
    await folder.read();

    await writeFile(folder.file, text.replace(/^title: ./mu, "title: X"));
    expect((await folder.read()).runbooks.get("rotate-keyring")?.runbook.title).toMatch(/^X/u);

    await writeFile(join(folder.path, "copy.yaml"), text.replace("id: rotate-keyring", "id: copy"));
    expect([...(await folder.read()).runbooks.keys()]).toEqual(["copy", "rotate-keyring"]);

    await rm(folder.file);
    expect([...(await folder.read()).runbooks.keys()]).toEqual(["copy"]);
  });

  it("reports a folder that has gone", async () => {
    await using folder = await folderWithOneRunbook();
    await folder.read();
    await rm(folder.path, { recursive: true });

    expect((await folder.read()).broken).toMatchObject([{ file: folder.path }]);
  });
});

describe("loadRunbooks", () => {
  it("validates once for a command that needs the runbooks twice, and again after an edit", async () => {
    await using folder = await folderWithOneRunbook();
    const settings = { config: { runbooks: { directory: folder.path }, calls: [], access: { groups: [] } } };

    expect(await loadRunbooks(settings)).toBe(await loadRunbooks(settings));

    await writeFile(folder.file, "id: [");
    expect((await loadRunbooks(settings)).broken).toMatchObject([{ file: folder.file }]);
  });
});

async function folderWithOneRunbook() {
  const directory = await temporaryDirectory();
  const file = join(directory.path, "rotate-keyring.yaml");
  await cp(join(builtinRunbooks, "rotate-keyring.yaml"), file);
  const runbooks = { directory: directory.path };
  const read = async (groups: readonly { name: string }[] = []) =>
    await readRunbooks({ config: { runbooks, calls: [], access: { groups } } } as never, recordingLogger().logger);
  return { ...directory, file, read };
}
