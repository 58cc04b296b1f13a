import { describe, expect, it } from "@jest/globals";
import { allFindings, loadConfig } from "../../../src/config/load.ts";
import { Backup } from "../../../src/config/sections/backup/backup.ts";
import { fakeDisk } from "../fake-disk.ts";

const HOUR = 3_600_000;
const TOKEN = { env: "TOKEN" };
const AUTH = { method: "approle", roleId: "r", secretId: TOKEN };

async function findingsOf(entry: object): Promise<readonly string[]> {
  const backups = [{ name: "s3", s3: { bucket: "backups" }, ...entry }];
  const clusters = [{ name: "prod", nodes: [{ name: "vault-0", address: "https://vault-0:8200" }], backups }];
  const readers = fakeDisk({ "c.yaml": JSON.stringify({ store: { path: ":memory:" }, clusters }) });
  return allFindings(await loadConfig({ file: "c.yaml", env: { TOKEN: "x" }, readers })).map(({ message }) => message);
}

describe("`take`", () => {
  it("gives the destination its interval, unless that is set", () => {
    const intervalOf = (more: object) => Backup.parse({ name: "nfs", directory: "/backups", ...more }).interval / HOUR;
    const take = { every: "6h" };
    expect([intervalOf({}), intervalOf({ take }), intervalOf({ take, interval: "8h" })]).toEqual([24, 6, 8]);
  });

  it("is fine with a period, both rules and a token", async () => {
    expect(await findingsOf({ take: { every: "6h", keep: { last: 28, days: 90 }, token: TOKEN } })).toEqual([]);
  });

  it.each([
    ["a `keep` without a rule", { token: TOKEN, keep: {} }, /give a rule such as `last`/u],
    ["keeping none", { token: TOKEN, keep: { last: 0 } }, /"last"/u],
    ["a misspelt rule", { token: TOKEN, keep: { last: 2, day: 90 } }, /did you mean "days"/u],
    ["two logins", { token: TOKEN, auth: AUTH }, /keep `token` or `auth`/u],
    ["no login at all", {}, /a snapshot needs a login/u],
    ["a token that is not there", { token: { env: "UNSET" } }, /UNSET/u],
    ["a secret id that is not there", { auth: { ...AUTH, secretId: { env: "UNSET" } } }, /UNSET/u],
  ])("names %s", async (_mistake, take, message) => {
    expect(await findingsOf({ take: { every: "6h", ...take } })).toEqual([expect.stringMatching(message)]);
  });

  it("warns of an interval that its snapshots cannot keep", async () => {
    expect(await findingsOf({ interval: "1h", take: { every: "6h", token: TOKEN } })).toEqual([
      expect.stringContaining("backups will count as stale"),
    ]);
  });
});
