import { describe, expect, it } from "@jest/globals";
import { checkDestinations } from "../../src/config/check-destinations.ts";
import { Backup } from "../../src/config/sections/backup/backup.ts";

/** One cluster for each destination, named c0, c1 … */
function problemsOf(...destinations: readonly object[]): readonly string[] {
  const clusters = destinations.map((destination, at) => ({
    name: `c${at}`,
    backups: [Backup.parse({ name: "b", ...destination })],
  }));
  return checkDestinations({ clusters }).map(
    ({ path, severity, message }) => `${severity} ${path.join(".")}: ${message}`,
  );
}

const s3 = (settings: object) => ({ s3: { bucket: "backups", ...settings } });

describe("the settings of a backup destination", () => {
  it.each([
    [{ ...s3({}), prefix: "prod-" }, "prefix: this `prefix` is for a `directory`"],
    [s3({ sessionToken: { env: "T" } }), "s3.sessionToken: `sessionToken` needs `accessKeyId`"],
    [s3({ externalId: "ours" }), "s3.externalId: `externalId` needs `roleArn`"],
    [s3({ kmsKeyId: "alias/k", encryption: "sse-s3" }), "s3.kmsKeyId: `kmsKeyId` needs `encryption: sse-kms`"],
  ])("are refused if they would have no effect: %j", (destination, problem) => {
    expect(problemsOf(destination)).toEqual([expect.stringContaining(`error clusters.0.backups.0.${problem}`)]);
  });

  it.each([
    [s3({ prefix: "prod/" }), s3({ prefix: "prod/" })],
    [{ directory: "/backups/" }, { directory: "/backups" }],
    [{ gcs: { bucket: "backups" } }, { gcs: { bucket: "backups" } }],
  ])("get a warning if nothing tells them from another cluster's: %j, %j", (...destinations) => {
    expect(problemsOf(...destinations)).toEqual([
      expect.stringMatching(/^warning clusters.0.backups.0: .* cluster c1/u),
      expect.stringMatching(/^warning clusters.1.backups.0: .* cluster c0/u),
    ]);
  });

  it.each([
    [s3({ prefix: "prod/" }), s3({ prefix: "prod2/" })],
    [s3({ prefix: "prod" }), s3({ prefix: "prod2/" })],
    [s3({}), { ...s3({}), take: { every: "6h" } }],
    [s3({}), s3({ endpoint: "https://s3.example" })],
    [{ directory: "/backups" }, { directory: "/backups/stage" }],
    [
      { directory: "/backups", suffix: ".prod" },
      { directory: "/backups", suffix: ".stage" },
    ],
  ])("get none if the clusters are apart: %j, %j", (...destinations) => {
    expect(problemsOf(...destinations)).toEqual([]);
  });
});
