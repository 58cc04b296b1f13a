import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, it } from "@jest/globals";
import { stringify } from "yaml";
import type { ReportRow } from "../../src/cli/subcommands/doctor.ts";
import { serveHttp } from "../backup/fault-server.ts";
import { temporaryDirectory } from "../support/temporary-directory.ts";
import { call } from "./captured-io.ts";

const NODE = { initialized: true, sealed: false, version: "1.19.1+ent", cluster_name: "dr", cluster_id: "c-1" };

/**
 * The active node of a secondary, as Vault Enterprise's documentation describes it. No test compares these responses
 * with a real server.
 */
function responseTo(path: string): readonly [number, object] {
  const server_time_utc = Math.floor(Date.now() / 1000);
  if (path === "/v1/sys/health")
    return [472, { ...NODE, standby: false, enterprise: true, replication_dr_mode: "secondary", server_time_utc }];
  if (path === "/v1/sys/seal-status")
    return [200, { ...NODE, type: "shamir", t: 3, n: 5, progress: 0, nonce: "", storage_type: "raft" }];
  if (path === "/v1/sys/leader") return [200, { ha_enabled: true, is_self: true, leader_address: "" }];
  return [400, { errors: ["path disabled in replication DR secondary mode"] }];
}

async function callOnSecondary(args: readonly string[], credentials: object) {
  await using directory = await temporaryDirectory();
  await using node = await serveHttp((response, { url = "" }) => {
    const [status, body] = responseTo(url);
    response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(body));
  });
  const config = join(directory.path, "sealwatch.yaml");
  const clusters = [{ name: "dr", nodes: [{ name: "vault-0", address: node.endpoint }], ...credentials }];
  await writeFile(config, stringify({ store: { path: join(directory.path, "s.db") }, clusters }));
  return await call([...args, "--config", config], { SECRET: "canary" });
}

const AUTH = { method: "approle", roleId: "r", secretId: { env: "SECRET" } };

describe.each([
  { name: "a token", credentials: { token: { env: "SECRET" } } },
  { name: "logins", credentials: { auth: AUTH, operator: { auth: { ...AUTH, roleId: "operator" } } } },
  { name: "no token", credentials: {} },
])("a disaster recovery secondary that is configured with $name", ({ credentials }) => {
  it("has no problem for doctor, which says why it knows less", async () => {
    const { code, out } = await callOnSecondary(["doctor", "--json"], credentials);

    const rows = (JSON.parse(out) as readonly ReportRow[]).filter(({ cluster }) => cluster === "dr");
    const noted = rows.filter(({ level, rule }) => level !== "ok" || rule === "token" || rule === "operator");
    expect(noted.map(({ level, rule, seen }) => `${level} ${rule}: ${seen}`)).toEqual([
      expect.stringMatching(/^warning certificate: plain HTTP/u),
      expect.stringMatching(/^warning problems: not known: .+, because a disaster recovery secondary takes no token$/u),
      "ok token: not tried: a disaster recovery secondary takes no token",
      "ok operator: not tried: a disaster recovery secondary takes no token",
    ]);
    expect(code).toBe(0);
  });

  it("is healthy for status, which gives one reason for all that it does not know", async () => {
    const { code, out } = await callOnSecondary(["status"], credentials);

    expect(out.match(/because .+?;/gu)).toEqual(["because a disaster recovery secondary takes no token;"]);
    expect(code).toBe(0);
  });
});
