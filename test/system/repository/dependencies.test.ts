import { describe, expect, it } from "@jest/globals";
import { readText } from "./files.ts";

type Locked = { readonly dev?: boolean; readonly hasInstallScript?: boolean };

const { packages } = JSON.parse((await readText("package-lock.json")) ?? "") as { packages: Record<string, Locked> };
const { dependencies, bundledIntoDist } = JSON.parse((await readText("package.json")) ?? "");

describe("the packages that sealwatch needs at run time", () => {
  it("each have a row in docs/development/dependencies.md, which says whether they are bundled", async () => {
    const rows = [
      ...((await readText("docs/development/dependencies.md")) ?? "").matchAll(/^\| `(?<name>[^`]+)`.*/gmu),
    ];

    const names = new Set<string>([...Object.keys(dependencies), ...bundledIntoDist]);
    expect(rows.map(([, name]) => name)).toEqual([...names].toSorted());
    expect(rows.filter(([row]) => row.endsWith("| bundled |")).map(([, name]) => name)).toEqual(bundledIntoDist);
  });

  it("run no script when they are installed", () => {
    const needed = Object.entries(packages).filter(([path, { dev }]) => path !== "" && dev !== true);

    expect(needed.length).toBeGreaterThan(100);
    expect(needed.filter(([, { hasInstallScript }]) => hasInstallScript === true).map(([path]) => path)).toEqual([]);
  });
});
