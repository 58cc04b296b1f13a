import { writeFileSync } from "node:fs";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect } from "@jest/globals";
import { main } from "../../../../src/cli/main.ts";
import { keyHolders } from "../../../features/restore-drill/drill-source.ts";
import { captureIo } from "../../../cli/captured-io.ts";
import { requireBinary } from "../../../support/binaries.ts";
import { describeWith } from "../../../support/real.ts";
import { saveSnapshot } from "../../outages/operator.ts";
import { FIRST_BACKUP } from "../../outages/incident-fixture.ts";
import { runTestCases } from "./run-test-cases.ts";
import type { AlertTestCase, Setup, AlertTestEnvironment } from "./test-case.ts";

/** Runs `sealwatch drill restore` beside the server, while the holders type their key shares; gives its last line. */
async function drill({ cluster, configFile, env }: AlertTestEnvironment): Promise<string | undefined> {
  const { io, out, err } = captureIo();
  const holders = keyHolders(cluster.unsealKeys);
  const watched = { ...io, err: (line: string) => [io.err, holders].forEach((listener) => listener(line)) };
  const args = ["drill", "restore", "--from=local", `--config=${configFile}`];
  await main(args, { io: watched, env: { ...env, PATH: process.env["PATH"] }, signal: new AbortController().signal });
  return out.at(-1) ?? err.at(-1);
}

const TEST_CASES: readonly AlertTestCase[] = [
  {
    alert: "VaultRestoreDrillOverdue",
    how: "A restore drill should pass every week, and none was ever made",
    for: "5m",
    watchesItself: true,
    provoke: async (environment) =>
      await Promise.resolve(async () => expect(await drill(environment)).toMatch(/^Passed/u)),
  },
  {
    alert: "VaultRestoreDrillFailed",
    how: "A drill meets a newest snapshot that has just been cut off",
    provoke: async (environment) => {
      const { cluster, backups } = environment;
      await writeFile(join(backups, "torn.snap"), (await readFile(join(backups, FIRST_BACKUP))).subarray(0, -2000));
      expect(await drill(environment)).toContain("torn.snap is not an intact snapshot");
      return async () => {
        await saveSnapshot(cluster, join(backups, "whole.snap"));
        expect(await drill(environment)).toMatch(/^Passed/u);
      };
    },
  },
];

const WEEKLY_DRILLS: Setup = {
  cluster: { nodes: 1 },
  entry: ({ cluster, directory }) => {
    const token = { file: join(directory, "drill-token") };
    writeFileSync(token.file, cluster.rootToken, { mode: 0o600 });
    return { restoreDrill: { every: "7d", token, program: requireBinary(cluster.product) } };
  },
};

for (const product of ["openbao", "vault"] as const)
  describeWith([product, "bwrap", "prometheus", "alertmanager"], `alerts of restore drills, on ${product}`, () => {
    runTestCases(product, TEST_CASES, WEEKLY_DRILLS);
  });
