import { resolve } from "node:path";
import { describe, expect, it } from "@jest/globals";
import { allFindings, loadConfig } from "../../src/config/load.ts";
import { fakeDisk } from "./fake-disk.ts";

const CLUSTER = 'name: prod, nodes: [{ name: a, address: "https://vault.example:8200" }]';

async function load(env: Readonly<Record<string, string>>, text?: string) {
  const readers = fakeDisk({ "sealwatch.yaml": text });
  const loading = await loadConfig({
    file: "sealwatch.yaml",
    env: { VAULT_ADDR: "https://vault.example:8200", ...env },
    readers,
  });
  const messages = allFindings(loading)
    .filter(({ rule }) => rule === "environment")
    .map(({ message }) => message);
  return { backups: loading.ok ? loading.config.clusters[0]?.backups : undefined, messages };
}

describe("SEALWATCH_BACKUPS", () => {
  it.each([
    ["snapshots", { directory: resolve("snapshots"), interval: 86_400_000 }],
    [" /mnt/vault\r", { directory: "/mnt/vault" }],
    ["s3://backups", { s3: { bucket: "backups", prefix: "", region: "eu-west-1" } }],
    ["S3://backups/vault/prod", { s3: { bucket: "backups", prefix: "vault/prod/" } }],
    ["gs://backups/prod/", { gcs: { bucket: "backups", prefix: "prod/" } }],
    ["azure://account/backups/prod", { azure: { account: "account", container: "backups", prefix: "prod/" } }],
    ["https://account.blob.core.windows.net/backups", { azure: { account: "account", container: "backups" } }],
  ])("names the destination %j", async (location, backup) => {
    const { backups } = await load({ SEALWATCH_BACKUPS: location, AWS_REGION: "eu-west-1" });

    expect(backups).toMatchObject([{ name: "default", ...backup }]);
  });

  it.each([
    { SEALWATCH_BACKUPS: "s3://" },
    { SEALWATCH_BACKUPS: "s3:/backups" },
    { SEALWATCH_BACKUPS: "azure://account" },
    { SEALWATCH_BACKUPS: "s3://key:hunter2@backups" },
    { SEALWATCH_BACKUPS: "https://backups.example/prod?signature=hunter2" },
    { SEALWATCH_BACKUPS: "/mnt", SEALWATCH_BACKUP_INTERVAL: "6" },
    { SEALWATCH_BACKUP_INTERVAL: "6h" },
  ])("refuses %j, and does not repeat it", async (env) => {
    const { backups, messages } = await load(env);

    expect([backups, messages]).toEqual([undefined, [expect.stringContaining("SEALWATCH_BACKUP")]]);
    expect(messages.join()).not.toContain("hunter2");
  });

  it("fills the gap of a file, and warns if the file has its own backups", async () => {
    const env = { SEALWATCH_BACKUPS: "gs://backups", SEALWATCH_BACKUP_INTERVAL: "6h" };

    const gap = await load(env, `clusters: [{ ${CLUSTER} }]`);
    const own = await load(env, `clusters: [{ ${CLUSTER}, backups: [{ name: own, gcs: { bucket: own } }] }]`);

    expect(gap).toMatchObject({ backups: [{ interval: 6 * 3_600_000 }], messages: [] });
    expect(own).toMatchObject({ backups: [{ name: "own" }], messages: [expect.any(String)] });
  });
});
