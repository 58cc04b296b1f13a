import { describe, expect, it } from "@jest/globals";
import { causeIn, groupLog } from "../../../src/actions/shared/clients/log-groups.ts";

const DATABASE = { path: "database/", accessor: "database_1a2b3c4d" };
const line = (level, message, fields = {}) => JSON.stringify({ "@level": level, "@message": message, ...fields });

describe("a server's log", () => {
  it("is grouped without ids, the mount's failures first, and without what is no failure", () => {
    const log = [
      ...[1, 2, 3].map((port) => line("warn", `heartbeat to 10.0.0.${port} is late`)),
      ...["a1", "b2"].map((id) => line("error", "failed to revoke", { lease_id: `database/creds/${id}`, error: "no" })),
      line("debug", "login unauthorized", { "@module": "secrets.database.database_1a2b3c4d", err: "expired" }),
      line("error", "failed to revoke", { lease_id: "database-2/creds/c3", error: "no" }),
      line("info", "revoked lease", { lease_id: "database/creds/d4" }),
      '{"@level":"error","@mess',
    ].join("\n");

    expect(groupLog(log, DATABASE)).toEqual([
      { text: "failed to revoke: no", count: 2, isOfMount: true },
      { text: "login unauthorized: expired", count: 1, isOfMount: true },
      { text: "heartbeat to 10.0.0.1 is late", count: 3, isOfMount: false },
      { text: "failed to revoke: no", count: 1, isOfMount: false },
    ]);
  });

  it.each([
    "postgresql://vault:hunter2@db:5432/orders",
    "host=db password=hunter2 sslmode=disable",
    "host=db password='hunter2 and more'",
    'body {"client_secret": "hunter2"}',
    "vault:hunter2@tcp(db:3306)/orders",
    "near \"CREATE ROLE x PASSWORD 'hunter2'\"",
    "Authorization: Bearer hunter2",
    "GET https://sts.example/?X-Amz-Security-Token=hunter2&a=b",
    `token hvs.Hunter2${"A".repeat(24)}`,
    "the key AKIAhunter2AAAAAAAAAAAAAA",
    `${"x ".repeat(17)}password=hunter2${" y".repeat(200)}`,
  ])("shows no secret of %s", (error) => {
    const [{ text }] = groupLog(line("error", "failed", { error, other: "hunter2" }), undefined);

    expect(text).not.toMatch(/hunter2/iu);
    expect(text.length).toBeLessThanOrEqual(200);
  });

  it.each([
    ["accept4: too many open files", "descriptors"],
    ["tls: failed to verify certificate: x509: certificate has expired", "tls"],
    ["FATAL: sorry, too many clients already", "exhausted"],
    ['LDAP Result Code 49 "Invalid Credentials"', "credentials"],
    ["dial tcp 192.0.2.5:5432: connect: connection refused", "unreachable"],
    ["login unauthorized: lookup failed: service account unauthorized", "credentials"],
    ["login unauthorized: invalid audience (aud) claim", "other"],
    ["role is dependent on other objects", "other"],
  ])("takes %s for %s", (text, cause) => {
    expect(causeIn(text)).toBe(cause);
  });
});
