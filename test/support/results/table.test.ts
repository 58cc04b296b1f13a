import { describe, expect, it } from "@jest/globals";
import type { FileRecord } from "./records.ts";
import type { Proof } from "./subjects.ts";
import { findReruns, resultRows, tierRows } from "./table.ts";

const drill = (id: string, server = "vault") =>
  ({ id, file: id, kind: "runbook", subject: "upgrade", server }) as Proof;
const ran = (id: string, passed: boolean, changes: Partial<FileRecord> = {}) =>
  ({
    file: id,
    commit: "new",
    status: passed ? "passed" : "failed",
    proofs: [{ id, passed, version: "1.21.4" }],
    ...changes,
  }) as FileRecord;
const BOTH = [ran("a", true), ran("b", true)];

describe("a row of the results table", () => {
  it.each([
    ["passes when all of its tests did", BOTH, "passed", 2],
    ["fails with one test", [ran("a", true), ran("b", false)], "**failed**", 1],
    ["fails before all tests ran", [ran("b", false)], "**failed**", 0],
    [
      "fails when a file's process died later",
      [...BOTH, ran("a", true, { status: "error", proofs: [] })],
      "**failed**",
      1,
    ],
    ["fails when the clean-up failed", [...BOTH, ran("a", true, { status: "error" })], "**failed**", 1],
    ["takes a test's last result", [ran("a", false), ...BOTH], "passed", 2],
    ["is not completed by another commit", [ran("a", true), ran("b", true, { commit: "old" })], "partly run", 1],
    ["ignores a dirty tree", [ran("a", true, { commit: undefined })], "not run", 0],
    ["ignores a test that is gone", [ran("c", false)], "not run", 0],
  ])("%s", (_name, records, status, passes) => {
    expect(resultRows([drill("a"), drill("b")], records, "new").map((row) => row.slice(3))).toEqual([
      [status, `${passes} of 2`],
    ]);
  });

  it("does not take the result of another product", () => {
    expect(resultRows([drill("a"), drill("b", "openbao")], [ran("a", true)], "new")).toEqual([
      ["`upgrade`", "OpenBao", "-", "not run", "0 of 1"],
      ["`upgrade`", "Vault", "1.21.4", "passed", "1 of 1"],
    ]);
  });
});

describe("a test that exists for both products", () => {
  const twins = [drill("a"), { ...drill("b", "openbao"), file: "a" }];
  const statuses = (...records: FileRecord[]) => resultRows(twins, records, "new").map((row) => [row[1], row[3]]);

  it("has a row only for the product that the run took", () => {
    expect(statuses(ran("a", true, { scope: "one-product" }))).toEqual([["Vault", "passed"]]);
  });

  it.each([
    ["a filter skipped it", { scope: "partial" }],
    ["only another commit took one product", { scope: "one-product", commit: "old" }],
  ] as const)("is not run if %s", (_name, changes) => {
    expect(statuses(ran("a", true, changes))).toContainEqual(["OpenBao", "not run"]);
  });

  it("keeps its failure when a later run takes the other product", () => {
    const failed = ran("b", false, { file: "a", scope: "complete" });

    expect(statuses(failed, ran("a", true, { scope: "one-product" }))).toContainEqual(["OpenBao", "**failed**"]);
  });
});

describe("the count of a tier's files", () => {
  const [A, B] = ["a.slow.test.ts", "b.slow.test.ts"];

  it.each([
    ["takes a file's last result", [ran(A, false), ran(A, true), ran(B, true), ran(B, false)], ["1", "1", "0"]],
    ["does not count a partial pass", [ran(A, true, { scope: "partial" })], ["0", "0", "2"]],
    ["keeps a failure after a partial pass", [ran(A, false), ran(A, true, { scope: "partial" })], ["0", "1", "1"]],
    ["ignores another commit", [ran(A, true, { commit: "old" })], ["0", "0", "2"]],
    ["ignores a file that is gone", [ran("c.slow.test.ts", true)], ["0", "0", "2"]],
  ])("%s", (_name, records, counts) => {
    expect(tierRows([A, B, "d.core.test.ts"], records, "new")).toContainEqual(["slow", "2", ...counts]);
  });
});

describe("the rerun of a file", () => {
  const failed = ran("a", false, { at: 1 });
  const fixed = ran("a", true, { commit: "fix", at: 2 });
  const broken = ran("a", false, { commit: "later", at: 3 });

  it.each([
    ["follows its failure", [failed, fixed], [fixed]],
    ["is its last run, also if that failed", [failed, fixed, broken], [broken]],
    ["is not a run from before the failure", [{ ...fixed, at: 0 }, failed], []],
    ["is not a partial pass", [failed, { ...fixed, scope: "partial" }], []],
    ["is not a run in a dirty tree", [failed, { ...fixed, commit: undefined }], []],
    ["is not listed if the file had passed", [ran("a", true, { at: 1 }), fixed], []],
  ])("%s", (_name, records, reruns) => {
    expect(findReruns(records as FileRecord[], "new")).toEqual(reruns);
  });
});
