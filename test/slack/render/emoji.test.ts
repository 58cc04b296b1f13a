import { readdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, it } from "@jest/globals";
import { packageRoot } from "../../../src/lib/package/files.ts";

async function read(path: string): Promise<string> {
  return await readFile(join(packageRoot, path), "utf8");
}

async function notInSlack(names: readonly string[]): Promise<readonly string[]> {
  const known = new Set((await read("test/fixtures/slack-emoji-names.txt")).replace(/^#.*/u, "").split(/\s+/u));
  return [...new Set(names)].filter((name) => !known.has(name));
}

describe("the names of emoji", () => {
  it("are Slack's own in everything that the bot sends: any other is shown as typed", async () => {
    const files = (await readdir(join(packageRoot, "src/slack"), { recursive: true })).filter((name) =>
      name.endsWith(".ts"),
    );
    const sources = await Promise.all(files.map(async (name) => await read(join("src/slack", name))));
    const names = sources.join("\n").match(/(?<=["`\s}]:)[a-z][\w+-]*(?=:["`\s$])/gu) ?? [];
    expect(names).toEqual(expect.arrayContaining(["lock", "x", "white_check_mark"]));
    expect(await notInSlack(names)).toEqual([]);
  });

  it("are Slack's own in the stand-in, which renders none that Slack lacks", async () => {
    const names = (await read("src/demo/slack/page/signs.js")).match(/(?<=^ {2})\w+(?=: \[)/gmu) ?? [];
    expect(names).toContain("lock");
    expect(await notInSlack(names)).toEqual([]);
  });
});
