import { copyFileSync } from "node:fs";
import { describe, expect, it } from "@jest/globals";
import { createPendingFile, markAsBackup } from "../../../../src/runs/store/sqlite/backup-file.ts";
import { backUpSqlite } from "../../../../src/runs/store/sqlite/backup.ts";
import { openSqliteStore } from "../../../../src/runs/store/sqlite/open.ts";
import { startReady } from "../children/start-child.ts";
import { racesContract } from "../races.contract.ts";
import { temporaryFiles } from "./temporary-file.ts";

/** Openings collide in a few rounds of a hundred. */
const ROUNDS = 300;

const temporaryFile = temporaryFiles();

function backup() {
  const [store, file] = [temporaryFile(), temporaryFile()];
  openSqliteStore({ path: store }).close();
  using target = createPendingFile(file);
  backUpSqlite(store, target);
  markAsBackup(target.path);
  target.publish();
  return file;
}

describe("a file that several processes have open", () => {
  racesContract({
    make: () => ({ sqlite: temporaryFile() }),
    elapse: async () => {},
    open: (location) => openSqliteStore({ path: "sqlite" in location ? location.sqlite : "" }),
  });

  it.each([
    { kind: "new", original: () => undefined },
    { kind: "restored", original: backup },
  ])("is opened by every process that starts at the same moment, when it is $kind", async ({ original }) => {
    const source = original();
    const racers = await startReady("open-racing", { sqlite: "" }, ["left", "middle", "right"]);
    const results = new Set();
    for (let round = 0; round < ROUNDS; round++) {
      const path = temporaryFile();
      if (source !== undefined) copyFileSync(source, path);
      for (const { send } of racers) send(path);
      for (const { next } of racers) results.add(await next());
    }
    expect(results).toEqual(new Set(["opened"]));
  });
});
