import { describe, expect, it } from "@jest/globals";
import type { Proof } from "./subjects.ts";
import { resultRows, resultsPage } from "./table.ts";

const drill = (id: string, server = "vault") =>
  ({ id, file: id, kind: "runbook", subject: "upgrade", server }) as Proof;
const ran = (id: string, passed: boolean, at: number) => ({ id, passed, at, version: "1.21.4", commit: `c${at}` });
const OLD = ["`upgrade`", "Vault", "1.19.0", "passed", "c0"];

describe("a row of the results table", () => {
  it.each([
    ["passes with its oldest commit", [ran("a", true, 2), ran("b", true, 1)], "1.21.4 passed c1"],
    ["fails with one test", [ran("a", true, 1), ran("b", false, 2)], "1.21.4 **failed** c2"],
    ["fails before all tests ran", [ran("b", false, 1)], "1.21.4 **failed** c1"],
    ["takes a test's last result", [ran("a", true, 3), ran("a", false, 1), ran("b", true, 2)], "1.21.4 passed c2"],
    ["stays while a test has not run", [ran("a", true, 1)], "1.19.0 passed c0"],
    ["ignores a test that is gone", [ran("c", false, 1)], "1.19.0 passed c0"],
  ])("%s", (_name, results, row) => {
    expect(resultRows([drill("a"), drill("b")], results, resultsPage([OLD]))).toEqual([
      ["`upgrade`", "Vault", ...row.split(" ")],
    ]);
  });

  it("does not take the result of another server, and goes with its last test", () => {
    expect(resultRows([drill("a", "vault-2"), drill("b", "openbao")], [], resultsPage([OLD]))).toEqual([
      ["`upgrade`", "OpenBao", "-", "not run", "-"],
      ["`upgrade`", "Vault 2", "-", "not run", "-"],
    ]);
  });
});
