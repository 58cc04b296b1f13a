import { mkdir, readdir } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, it } from "@jest/globals";
import { call } from "./captured-io.ts";
import { startClusterFiles } from "./cluster-files.ts";

describe("commands about runs, without store.path", () => {
  it("see from one folder the run that was started in another", async () => {
    await using files = await startClusterFiles({ store: {} });
    const callIn = async (folder: string, ...args: string[]) => {
      const before = process.cwd();
      await mkdir(join(files.directory, folder));
      process.chdir(join(files.directory, folder));
      return await call([...args, "-c", files.config], { HOME: files.directory }).finally(() => process.chdir(before));
    };

    await callIn("alice", "run", "sealed-node", "cluster=prod", "node=vault-0", "--dry-run");

    expect(await callIn("bob", "runs")).toEqual({ code: 0, out: expect.stringContaining("sealed-node"), err: "" });
    expect(await readdir(join(files.directory, "bob"))).toEqual([]);
  });

  it("make no store unless they start a run, and say where they looked", async () => {
    await using files = await startClusterFiles({ store: {} });
    for (const args of [["runs"], ["locks"], ["follow", "R1"], ["approve", "R1"], ["run", "export", "R1"]]) {
      const { err } = await call([...args, "-c", files.config], { HOME: files.directory });
      expect(err).toContain(`there is no store at ${files.directory}/.local/state/sealwatch/store-`);
    }
    expect(await readdir(files.directory)).toEqual(["sealwatch.yaml"]);
  });
});
