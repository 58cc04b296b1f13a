import { statSync } from "node:fs";
import { open } from "node:fs/promises";
import { describe, expect, it } from "@jest/globals";
import { checkFile, createFileWatch } from "../../../../src/runs/store/sqlite/check-file.ts";
import { openSqliteStore } from "../../../../src/runs/store/sqlite/open.ts";
import { createManualTime, settled } from "../../runner/manual-time.ts";
import { said, summary } from "../run-fixtures.ts";
import { temporaryFiles } from "./temporary-file.ts";

const temporaryFile = temporaryFiles();

/** A store with enough runs for many pages. */
async function filledFile(): Promise<string> {
  const path = temporaryFile();
  const store = openSqliteStore({ path });
  for (let run = 1; run <= 40; run += 1)
    await store.runs.append(`R${run}`, 0, [said("a sentence. ".repeat(200))], summary());
  store.close();
  return path;
}

/** Writes over a page near the end of the file. */
async function damage(path: string): Promise<void> {
  const file = await open(path, "r+");
  const page = Math.floor(statSync(path).size / 4096) - 5;
  await file.write(Buffer.alloc(4096, 0xff), 0, 4096, page * 4096);
  await file.close();
}

describe("checking a whole file", () => {
  it("finds nothing wrong with a good one, also while it is open", async () => {
    const path = await filledFile();
    const store = openSqliteStore({ path });
    await store.runs.append("R1", 1, [said("more")], summary());
    await expect(checkFile(path)).resolves.toBeUndefined();
    store.close();
  });

  it("finds a damaged page that opening does not read, and reading its run does", async () => {
    const path = await filledFile();
    await damage(path);
    await expect(checkFile(path)).rejects.toMatchObject({
      reason: "invalid-answer",
      message: expect.stringMatching(/^the store in \S+ .*corrupt.*\(.+\).*sealwatch store restore$/u),
    });
    const store = openSqliteStore({ path });
    const reads = await Promise.allSettled(
      Array.from({ length: 40 }, async (_, run) => await store.runs.read(`R${run + 1}`)),
    );
    const refused = reads.filter((read) => read.status === "rejected").map(({ reason }) => String(reason));
    expect(refused.length).toBeGreaterThan(0);
    for (const why of refused) expect(why).toMatch(/it is corrupt \(SQLite code 11\)|if it is corrupt$/u);
    store.close();
  });

  it("says that a file is not there", async () => {
    await expect(checkFile(temporaryFile("missing"))).rejects.toThrow("unable to open database file");
  });
});

describe("the watch on a file", () => {
  it("checks it a minute after the start and then once a day, and reports damage until it is gone", async () => {
    const time = createManualTime();
    const results = [new Error("it is damaged"), undefined];
    let checks = 0;
    const poll = createFileWatch("sealwatch.db", time.clock, async () => {
      const result = results[checks++];
      if (result !== undefined) throw result;
    });
    const pollAfter = async (ms: number): Promise<void> => {
      await time.advance(ms);
      poll();
    };
    await pollAfter(59_000);
    expect(checks).toBe(0);
    await pollAfter(1000);
    await settled();
    expect(poll).toThrow("it is damaged");
    await expect(pollAfter(86_399_000)).rejects.toThrow("it is damaged");
    expect(checks).toBe(1);
    await expect(pollAfter(1000)).rejects.toThrow("it is damaged");
    await settled();
    poll();
    expect(checks).toBe(2);
  });
});
