import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { describe, expect, it } from "@jest/globals";
import { openStore } from "../../src/app/open-store.ts";
import { writeMemory } from "../../src/diagnosis/stored-memory.ts";
import { silentLogger as logger } from "../../src/lib/logger.ts";
import { buildName } from "../../src/lib/package/files.ts";
import { call } from "../cli/captured-io.ts";
import { startClusterFiles } from "../cli/cluster-files.ts";
import { member } from "../diagnosis/cluster-state.ts";

const MINUTE = 60_000;

describe("what a terminal takes from the server's store", () => {
  it.each([
    { name: "while the server runs", isRunning: true },
    { name: "after it ended", isRunning: false },
  ])("is since when there is a problem, $name, and leaves no file behind", async ({ isRunning }) => {
    await using files = await startClusterFiles();
    for (const { name } of files.cluster.nodes.slice(1)) await files.cluster.stop(name);
    const server = await openStore({ path: files.store }, { env: {}, logger });
    const now = Date.now();
    const memory = { at: now - MINUTE, last: {}, since: { "no-leader ": now - 10 * MINUTE } };
    await server.diagnoses.save("prod", writeMemory(memory, buildName()));
    if (!isRunning) await server.close();
    const before = readdirSync(files.directory);

    const { out } = await call(["status", "--config", files.config]);
    expect(readdirSync(files.directory)).toEqual(before);
    if (isRunning) await server.close();
    expect(out).toMatch(/prod has no leader: all requests fail\..* for 10m/u);
  });

  it("is the voters, for a run as for status, even if another version stored them", async () => {
    await using files = await startClusterFiles();
    const server = await openStore({ path: files.store }, { env: {}, logger });
    const value = [member("vault-0"), member("vault-1", { voter: false }), member("vault-2", { voter: false })];
    const at = Date.now() - MINUTE;
    await server.diagnoses.save("prod", writeMemory({ at, last: { members: { value, at } }, since: {} }, "0.9.0"));
    await server.close();
    for (const { name } of files.cluster.nodes) files.cluster.seal(name);

    for (const command of [["status"], ["run", "first-look", "cluster=prod"]])
      expect((await call([...command, "--config", files.config])).out).toContain(
        "1 more must be unsealed, of vault-0)",
      );
  });

  it("is the cluster's id, by which a stranger is known", async () => {
    await using files = await startClusterFiles({}, { storage: "inmem" });
    const server = await openStore({ path: files.store }, { env: {}, logger });
    server.identities.save("prod", { clusterId: "another-id", clusterName: "prod" });
    const { code, out } = await call(["status", "--config", files.config]);
    await server.close();
    expect(code).toBe(1);
    expect(out).toContain("belongs to another cluster");
  });

  it("is nothing where there is no store, and none is made", async () => {
    await using files = await startClusterFiles();
    expect((await call(["status", "--config", files.config])).out).toMatch(/^prod: Unknown /u);
    expect(existsSync(files.store)).toBe(false);
  });

  it.each([
    { name: "of another program", content: Buffer.from("no database") },
    { name: "of an older version", content: olderStore() },
  ])("is nothing where the store is $name, which stays as it is", async ({ content }) => {
    await using files = await startClusterFiles();
    writeFileSync(files.store, content);
    expect((await call(["status", "--config", files.config])).out).toMatch(/^prod: Unknown /u);
    expect(readFileSync(files.store).equals(content)).toBe(true);
  });
});

function olderStore(): Buffer {
  const sqlite = new DatabaseSync(":memory:");
  sqlite.exec(readFileSync(new URL("../runs/store/sqlite/schema-5.sql", import.meta.url), "utf8"));
  const directory = mkdtempSync(join(tmpdir(), "sealwatch-older-"));
  const path = join(directory, "sealwatch.db");
  sqlite.prepare("VACUUM INTO ?").run(path);
  sqlite.close();
  const content = readFileSync(path);
  rmSync(directory, { recursive: true });
  return content;
}
