import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, it } from "@jest/globals";
import { parse } from "yaml";
import { loadConfig } from "../../src/config/load.ts";
import { packageRoot } from "../../src/lib/package/files.ts";
import { textLike } from "../support/text-matchers.ts";
import { fakeDisk } from "./fake-disk.ts";

async function load(backup: object, files: Record<string, string> = {}) {
  const cluster = { name: "prod", nodes: [{ name: "a", address: "https://a.example:8200" }], backups: [backup] };
  const readers = fakeDisk({ "/etc/sealwatch/sealwatch.yaml": JSON.stringify({ clusters: [cluster] }), ...files });
  return await loadConfig({ file: "/etc/sealwatch/sealwatch.yaml", env: { SET: "secret" }, readers });
}

async function findingsOf(destination: object, files?: Record<string, string>): Promise<readonly string[]> {
  const loading = await load({ name: "cloud", ...destination }, files);
  if (!loading.ok) return loading.findings.map(({ message }) => `error: ${message}`);
  return loading.warnings.map(({ message }) => `warning: ${message}`);
}

const SET = { env: "SET" };
const gcs = (more: object) => ({ gcs: { bucket: "backups", ...more } });
const azure = (more: object) => ({ azure: { account: "acme", container: "backups", ...more } });

describe("backup destinations at Google and Azure in the configuration", () => {
  it("accepts the examples of the manual", async () => {
    const manual = await readFile(join(packageRoot, "docs/backup-destinations.md"), "utf8");
    const examples = [...manual.matchAll(/```yaml\n(backups:\n.*\n +(?:gcs|azure):\n[^`]*)```/gu)];
    const backups = examples.flatMap(([, yaml = ""]) => (parse(yaml) as { backups: object[] }).backups);

    expect(await Promise.all(backups.map(async (backup) => (await load(backup)).ok))).toEqual([true, true]);
  });

  it.each([
    [gcs({ bucket: "gs://backups/prod" }), "without gs:// and without a path"],
    [gcs({ endpoint: "https://storage.example/storage/v1" }), "it has a path"],
    [gcs({ kmsKeyName: "projects/p/locations/l/keyRings/r/cryptoKeys/k/cryptoKeyVersions/1" }), "without a version"],
    [gcs({ credentialsFile: "key.json", accessToken: SET }), "keep `credentialsFile` or `accessToken`"],
    [azure({ account: "acme.blob.example" }), "the storage account's name alone"],
    [azure({ container: "backups/prod" }), "the container's name alone"],
    [azure({ endpoint: "https://acme.example/?sig=1" }), "it has a query"],
    [azure({ accountKey: SET, sasToken: SET }), "keep `accountKey` or `sasToken`"],
    [azure({ sasToken: SET, clientId: "id" }), "`sasToken` logs in without `tenantId` and `clientId`"],
    [azure({ clientSecret: SET, clientId: "id" }), "give its `tenantId` and `clientId`"],
    [azure({ endpoint: "http://acme.example" }), "only sent over TLS"],
    [{ ...gcs({}), ...azure({}) }, "keep `gcs` or `azure`"],
  ])("refuses %j", async (destination, said) => {
    expect(await findingsOf(destination)).toContainEqual(expect.stringMatching(new RegExp(`^error: .*${said}`, "u")));
  });

  it.each([
    [gcs({ accessToken: { env: "UNSET" } }), "variable UNSET"],
    [gcs({ credentialsFile: "key.json" }), "file /etc/sealwatch/key.json: there is no such file"],
    [azure({ accountKey: { env: "UNSET" } }), "variable UNSET"],
    [azure({ sasToken: { file: "sas" } }), "file /etc/sealwatch/sas: there is no such file"],
    [azure({ tenantId: "t", clientId: "c", clientSecret: { env: "UNSET" } }), "variable UNSET"],
  ])("warns of the missing secret in %j", async (destination, said) => {
    expect(await findingsOf(destination)).toEqual([expect.stringMatching(new RegExp(`^warning: .*${said}`, "u"))]);
  });

  it("takes a key file of several lines, and warns of one that is not JSON without quoting it", async () => {
    const withKey = async (text: string) =>
      await findingsOf(gcs({ credentialsFile: "key.json" }), { "/etc/sealwatch/key.json": text });

    expect(await withKey('{\n  "type": "service_account"\n}\n')).toEqual([]);
    expect(await withKey("canary")).toEqual([textLike("warning: ... file /etc/sealwatch/key.json ... not JSON ...")]);
  });
});
