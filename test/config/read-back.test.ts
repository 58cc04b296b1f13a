import { expect, it } from "@jest/globals";
import { checkDestinations } from "../../src/config/check-destinations.ts";
import { Config } from "../../src/config/schema.ts";

it.each([
  [{ s3: { bucket: "b" }, verify: false }, true],
  [{ s3: { bucket: "b" } }, false],
  [{ directory: "/backups", verify: false }, false],
])("warns that `keep` removes nothing in %j: %s", (destination, warns) => {
  const take = { every: "1h", token: { env: "TOKEN" }, keep: { last: 3 } };
  const config = Config.parse({ clusters: [{ name: "prod", backups: [{ name: "b", take, ...destination }] }] });
  expect(checkDestinations(config).some(({ rule }) => rule === "no-read-back")).toBe(warns);
});
