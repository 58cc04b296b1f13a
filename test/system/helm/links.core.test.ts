import { execFile } from "node:child_process";
import { cp, mkdtemp, readdir, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterEach, beforeEach, expect, it } from "@jest/globals";
import { describeWith } from "../../support/real.ts";
import { helm } from "./helm.ts";

const CHART = "helm/sealwatch";
const VALUES = ["--values", "test/system/helm/full-values.yaml"];

describeWith(["helm"], "the chart's link to the alerts", () => {
  let folder = "";

  beforeEach(async () => {
    folder = await mkdtemp(join(tmpdir(), "sealwatch-chart-"));
  });

  afterEach(async () => {
    await rm(folder, { recursive: true, force: true });
  });

  it("becomes files in the package, which has no tests and renders as the checkout does", async () => {
    await helm(["package", CHART, "--destination", folder]);
    const archive = join(folder, (await readdir(folder))[0] ?? "");
    const { stdout: names } = await promisify(execFile)("tar", ["-tzf", archive]);
    const packaged = await helm(["template", "release", archive, ...VALUES]);

    expect(names).toContain("sealwatch/files/alerts/seal.rules.yaml\n");
    expect(names).not.toMatch(/[.]test[.]yaml|example/u);
    expect(packaged.stdout).toContain("alert: VaultNodeSealed");
    expect(packaged.stdout).toBe((await helm(["template", "release", CHART, ...VALUES])).stdout);
  });

  it("stops the installation when git wrote it as a text file", async () => {
    await cp(CHART, folder, { recursive: true, dereference: true });
    await rm(join(folder, "files", "alerts"), { recursive: true });
    await writeFile(join(folder, "files", "alerts"), "../../../alerts");

    const { exitCode, stderr } = await helm(["template", "release", folder, ...VALUES]);

    expect(exitCode).not.toBe(0);
    expect(stderr).toContain("must be a symbolic link");
  });
});
