import { appendFile, mkdir, rename, truncate, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, it } from "@jest/globals";
import { followFile } from "../../../src/server-log/sources/file-source.ts";
import { createLogSink } from "../../../src/server-log/sources/log-source.ts";
import { countSince } from "../../../src/server-log/summary.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { fatalError, logged, T0 } from "../samples.ts";

const error = (word: string): string => `${logged(T0, "ERROR", word)}\n`;

async function follow() {
  const directory = await temporaryDirectory();
  const file = join(directory.path, "vault.log");
  const sink = createLogSink({ now: () => T0 });
  const source = followFile(file, sink);
  return {
    file,
    sink,
    read: async () => {
      await source.read(new AbortController().signal);
      return Object.fromEntries(sink.summary().groups.map((group) => [group.text, countSince(group, 0)]));
    },
    [Symbol.asyncDispose]: async () => {
      await source.close();
      await directory[Symbol.asyncDispose]();
    },
  };
}

it("reads each line once, and waits for the end of the last", async () => {
  await using log = await follow();
  await writeFile(log.file, error("one") + error("two").slice(0, -3));
  expect(await log.read()).toEqual({ one: 1 });
  await appendFile(log.file, "wo\n");
  await log.read();
  expect(await log.read()).toEqual({ one: 1, two: 1 });
});

it("follows a renamed file until the server writes to the new one", async () => {
  await using log = await follow();
  await writeFile(log.file, error("one"));
  await log.read();
  await rename(log.file, `${log.file}.1`);
  await appendFile(`${log.file}.1`, error("two"));
  expect(await log.read()).toEqual({ one: 1, two: 1 });
  await writeFile(log.file, "");
  await log.read();
  await appendFile(`${log.file}.1`, error("three"));
  await appendFile(log.file, error("four"));
  expect(await log.read()).toEqual({ one: 1, two: 1, three: 1, four: 1 });
});

it.each(["a", "longer than before"])("reads a file again that was truncated, and has grown by %j", async (word) => {
  await using log = await follow();
  await writeFile(log.file, error("first"));
  await log.read();
  await truncate(log.file);
  await appendFile(log.file, error(word));
  expect(await log.read()).toEqual({ first: 1, [word]: 1 });
});

it("reads past the hole that a truncation leaves if the server does not append", async () => {
  await using log = await follow();
  await writeFile(log.file, `${"\0".repeat(100_000)}${error("one")}`);
  expect(await log.read()).toEqual({ one: 1 });
});

it("reads the end of a flood, and says that it has left out lines", async () => {
  await using log = await follow();
  const flood = `${logged(T0, "INFO", "x".repeat(1000))}\n`.repeat(600);
  await writeFile(log.file, error("old") + flood + error("one"));
  expect([await log.read(), log.sink.summary().droppedAt]).toEqual([{ one: 1 }, 0]);
  await appendFile(log.file, error("lost") + flood + error("two"));
  expect([await log.read(), log.sink.summary().droppedAt]).toEqual([{ one: 1, two: 1 }, T0]);
});

it("finds a fatal error above a stack dump that is longer than one read", async () => {
  await using log = await follow();
  const dump = fatalError(4000);
  await writeFile(log.file, `${logged(T0, "INFO", "x".repeat(1000))}\n`.repeat(200) + dump.join("\n"));
  expect(await log.read()).toEqual({ [dump[0]]: 1 });
});

it("names a file that is missing or a folder", async () => {
  await using log = await follow();
  await expect(log.read()).rejects.toThrow(/vault\.log: there is no such file/u);
  await mkdir(log.file);
  await expect(log.read()).rejects.toThrow(/no regular file/u);
});
