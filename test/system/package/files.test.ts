import { readFile, stat } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, it } from "@jest/globals";
import { dependencyFile, packageRoot, packageVersion, programFile } from "../../../src/lib/package/files.ts";
import { allFiles } from "../repository/files.ts";

const sources = await Promise.all(
  (await allFiles())
    .filter((path) => path.startsWith("src/") && path.endsWith(".ts"))
    .map(async (path) => ({ path, text: await readFile(join(packageRoot, path), "utf8") })),
);

describe("where the program's own files lie", () => {
  it("is resolved by src/lib/package alone: a path from one source file to another is wrong once it is built", () => {
    const guesses = sources.filter(({ text }) => /import[.]meta|__dirname|\brequire\((?!"node:)/u.test(text));
    expect(guesses.map(({ path }) => path)).toEqual(["src/lib/package/files.ts"]);
  });

  it("is right for every file that the program requests", async () => {
    const requested = sources.flatMap(({ text }) =>
      [...text.matchAll(/programFile\(["`](?<path>[^"$`]+)/gu)].map(({ groups }) => groups?.["path"] ?? ""),
    );
    expect(requested).toContain("slack/render/chart/render-process.ts");
    for (const path of requested) await stat(programFile(path));
    await stat(dependencyFile("dejavu-fonts-ttf/ttf/DejaVuSans.ttf"));
  });
});

describe("packageVersion", () => {
  it("is the one in package.json", async () => {
    const text = await readFile(`${packageRoot}/package.json`, "utf8");
    expect(text).toContain(`"version": "${packageVersion()}"`);
  });
});
