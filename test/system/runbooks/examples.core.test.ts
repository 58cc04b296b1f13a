import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "@jest/globals";
import { packageRoot } from "../../../src/lib/package/files.ts";
import { call } from "../../cli/captured-io.ts";

const EXAMPLES = join(packageRoot, "docs", "examples");
const folders = readdirSync(EXAMPLES).filter((name) => existsSync(join(EXAMPLES, name, "runbooks")));

describe.each(folders)("the example %s", (name) => {
  const given = [join(EXAMPLES, name, "runbooks"), "--config", join(EXAMPLES, name, "sealwatch.yaml")];

  it("has no lint finding", async () => {
    expect(await call(["runbook", "lint", ...given])).toMatchObject({ code: 0, err: "" });
  });

  it("passes its tests, which take every branch", async () => {
    const { code, out } = await call(["runbook", "test", ...given, "--coverage"]);
    expect(out).not.toMatch(/FAILED|no test takes/u);
    expect(code).toBe(0);
  });
});
