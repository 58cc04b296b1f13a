/* The fixtures are exports that the two releases made of simulated runs, finished and open. They are never edited. */
import { readFileSync } from "node:fs";
import { gunzipSync } from "node:zlib";
import { describe, expect, it } from "@jest/globals";
import { verifyExport } from "../../../src/runs/export/verify-export.ts";
import { chainHash } from "../../../src/runs/store/chain.ts";

/** Yields the path of each value while that value is changed. */
function* edits(held: object, path = ""): Generator<string> {
  for (const [key, value] of Object.entries(held) as [string, object | string | number | boolean | null][]) {
    if (typeof value === "object") yield* edits(value ?? {}, `${path}${key}.`);
    else {
      Object.assign(held, {
        [key]: typeof value === "string" ? `${value}x` : typeof value === "number" ? value + 1 : !value,
      });
      yield `${path}${key}`;
      Object.assign(held, { [key]: value });
    }
  }
}

describe.each(["0.1.0", "1.0.0"])("the exports of version %s", (version) => {
  const packed = readFileSync(new URL(`../../fixtures/exports/${version}.jsonl.gz`, import.meta.url));
  const texts = gunzipSync(packed).toString().split("\n");

  it("verify", () => {
    expect(texts.length).toBeGreaterThan(15);
    expect(texts.map((text) => verifyExport(text, chainHash)).filter(({ ok }) => !ok)).toEqual([]);
  });

  it("do not verify if any value but the time of the export is changed", () => {
    const file = JSON.parse(texts.find((text) => text.includes("StepAttempted")) ?? "") as object;
    const unnoticed = edits(file).filter(() => verifyExport(JSON.stringify(file), chainHash).ok);
    expect([...unnoticed]).toEqual(["exportedAt"]);
  });
});
