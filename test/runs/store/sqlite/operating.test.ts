import { readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { describe, expect, it } from "@jest/globals";
import { restoreStore } from "../../../../src/app/store-backup.ts";
import { silentLogger } from "../../../../src/lib/logger.ts";
import { openSqliteStore } from "../../../../src/runs/store/sqlite/open.ts";
import { recordingLogger } from "../../../app/recording-logger.ts";
import { operatingContract } from "../operating.contract.ts";
import { temporaryFiles } from "./temporary-file.ts";

const temporaryFile = temporaryFiles();

function released(more = "") {
  const path = temporaryFile();
  using sqlite = new DatabaseSync(path);
  sqlite.exec(`${readFileSync(new URL("schema-8.sql", import.meta.url), "utf8")} PRAGMA journal_mode = WAL; ${more}`);
  return { path };
}

describe("an SQLite store of version 1.0.0", () => {
  operatingContract({ released, empty: () => ({ path: temporaryFile() }) });

  it("is copied once before it is migrated, beside an earlier copy, and the log says where", () => {
    const { path } = released();
    const { logger, entries } = recordingLogger();
    writeFileSync(`${path}.schema-8.bak`, "earlier");

    for (let opened = 0; opened < 2; opened++) openSqliteStore({ path, logger }).close();

    const copy = `${path}.schema-8.2.bak`;
    expect(entries.filter(([level]) => level === "warn")).toMatchObject([["warn", expect.any(String), { copy }]]);
    using sqlite = new DatabaseSync(copy);
    const held = sqlite.prepare("SELECT user_version, count(*) AS rows FROM pragma_user_version, messages").get();
    expect(held).toMatchObject({ user_version: 8, rows: 8 });
    expect([statSync(copy).mode & 0o777, readFileSync(`${path}.schema-8.bak`, "utf8")]).toEqual([0o600, "earlier"]);
  });

  it("leaves no copy if the migration fails", () => {
    const { path } = released("CREATE TABLE records (taken)");
    expect(() => openSqliteStore({ path })).toThrow("cannot update the schema");
    expect(readdirSync(dirname(path))).toEqual(["sealwatch.db"]);
  });

  it("is restored over a corrupt store, which is kept", async () => {
    const path = temporaryFile();
    writeFileSync(path, "corrupt ".repeat(1000));
    const former = await restoreStore({ path }, released().path, { env: {}, logger: silentLogger });
    const store = openSqliteStore({ path });
    expect(await store.runs.list({ limit: 9 })).toHaveLength(2);
    store.close();
    expect(readFileSync(former ?? "", "utf8")).toBe("corrupt ".repeat(1000));
  });
});
