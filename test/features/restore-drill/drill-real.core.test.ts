import { hash } from "node:crypto";
import { readdir, readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "@jest/globals";
import { stringify } from "yaml";
import { openStore } from "../../../src/app/open-store.ts";
import type { DrillResult } from "../../../src/features/restore-drill/result.ts";
import { main } from "../../../src/cli/main.ts";
import { silentLogger } from "../../../src/lib/logger.ts";
import { createDrillRecords } from "../../../src/runs/store/drill-records.ts";
import { captureIo } from "../../cli/captured-io.ts";
import { openBaoForTest } from "../../support/openbao.ts";
import { startPostgresql } from "../../support/postgresql.ts";
import { describeOnBoth } from "../../support/real.ts";
import { CONFIDENTIAL, keyHolders, startDrillSource, type DrillSource } from "./drill-source.ts";
import { snapshotExpiredLease, untilRevocationFails } from "./expired-lease.ts";

/** As in production, the file's path is absolute, and its folder does not exist in the sandbox. */
async function auditOnlyTo({ write, directory }: DrillSource, name: string): Promise<void> {
  await write("sys/audit/file", { type: "file", options: { file_path: join(directory, name) } });
  for (const device of ["file-a", "file-b"]) await write(`sys/audit/${device}`, undefined, "DELETE");
}

/* Both drills run at once, because each mostly waits: a server pauses for 5 s in every restore. */
describeOnBoth(["vault", "openbao", "bwrap", "postgresql", "openssl"], "a restore drill", (product) => {
  const resources = new AsyncDisposableStack();
  let shamir: Awaited<ReturnType<typeof drillFromTerminal>>;
  let transit: Awaited<ReturnType<typeof drillWithExpiredLease>>;

  async function drillFromTerminal() {
    const source = resources.use(await startDrillSource(product));
    if (product === "vault") await auditOnlyTo(source, "audit.log");
    await source.takeSnapshot("nightly.snap");
    await source.write("sys/policies/acl/<b>later", { policy: "# none" });
    const [config, report] = [join(source.directory, "sealwatch.yaml"), join(source.directory, "drill.md")];
    const storeConfig = { path: join(source.directory, "sealwatch.db") };
    await writeFile(config, stringify({ store: storeConfig, clusters: [source.settings] }));
    const store = await openStore(storeConfig, { env: {}, logger: silentLogger });
    resources.defer(store.close);
    const { io, out, err } = captureIo();
    const holders = keyHolders(source.cluster.unsealKeys);
    const watched = { ...io, err: (line: string) => [io.err, holders].forEach((listener) => listener(line)) };
    const args = ["drill", "restore", "--from=nightly", `--report=${report}`, `--config=${config}`];
    const { signal } = new AbortController();
    const code = await main(args, { io: watched, env: { PATH: process.env["PATH"] }, signal });
    const record = await createDrillRecords(store.records).get("prod", "nightly");
    return { source, code, out: out.join("\n"), err: err.join("\n"), report: await readFile(report, "utf8"), record };
  }

  async function drillWithExpiredLease() {
    const [kms, database] = await Promise.all([
      openBaoForTest({ nodes: 1, namePrefix: "kms" }).then((started) => resources.use(started)),
      startPostgresql().then((started) => resources.use(started)),
    ]);
    const source = resources.use(await startDrillSource(product, { kms }));
    const userExists = await snapshotExpiredLease(source, database);
    const result = await source.drill({ ...untilRevocationFails(), cluster: { product } });
    return { source, result, userExists };
  }

  beforeAll(async () => {
    [shamir, transit] = await Promise.all([drillFromTerminal(), drillWithExpiredLease()]);
  }, 300_000);
  afterAll(async () => await resources.disposeAsync());

  it("passes when people type their shares into the server's own prompt, and shows each stage", () => {
    expect({ code: shamir.code, out: shamir.out }).toMatchObject({ code: 0 });
    expect([...shamir.out.matchAll(/^ok +(\w+)/gmu)].map(([, stage]) => stage).join(" ")).toBe(
      "fetch start restore unseal prove compare canary destroy",
    );
    expect(shamir.err).toMatch(/0 of 2 key shares entered.* operator unseal\n.*1 of 2 key shares entered/u);
    expect(shamir.out).toContain("The copy has secret/metadata/drill/canary in version 1");
  });

  it("reports what has changed in the source since the snapshot, and still passes", () => {
    expect(shamir.out).toMatch(/policies +differs +3 in the copy, 4 in the source; only in the source: <b>later/u);
    expect(shamir.out).toMatch(/mounts +same +5 in both/u);
    expect(shamir.out).toMatch(/entities +same +1 in both/u);
    expect(shamir.out).toMatch(
      product === "vault" ? /audit devices +same +1 in both/u : /declares them: file-a\/, file-b\//u,
    );
    expect(shamir.out).toMatch(
      /^Passed: nightly\.snap was restored .*; policies differ from the source as it is now\.$/mu,
    );
  });

  it("writes a report in which names stay text, and records the result", () => {
    expect(shamir.report).toMatch(/^# Restore drill of prod: passed\n/u);
    expect(shamir.report).toContain("only in the source: &lt;b&gt;later |");
    expect(shamir.report).toMatch(/\| Waiting for key shares, besides \| \d/u);
    expect(shamir.record).toMatchObject({ passed: true, snapshot: "nightly.snap" });
  });

  it("unseals by the KMS alone, and calls nothing the same while the source is down", () => {
    const { result } = transit;
    expect(result).toMatchObject({ passed: true, waitedMs: 0, notRecorded: "there is no store" });
    expect(result.comparisons.map(({ verdict }) => verdict)).toEqual(Array.from({ length: 5 }, () => "unknown"));
    expect(result.summary).toContain("the id of prod is unknown, so the snapshot may be another cluster's");
  });

  it("keeps the copy from revoking an expired lease in the real database, though it tries", async () => {
    expect(transit.result.stages.at(-1)?.text).toContain("The copy tried to revoke expired leases");
    expect(await transit.userExists()).toBe(true);
  });

  it("leaves no data behind, and shows no secret, token, share, lease or storage key", async () => {
    const { source, out, err, report, record } = shamir;
    expect([...(await readdir(source.scratch)), ...(await readdir(transit.source.scratch))]).toEqual([]);
    const shown = JSON.stringify([out, err, report, record, transit.result]);
    const secrets = [source.token, transit.source.token, ...source.cluster.unsealKeys, ...Object.values(CONFIDENTIAL)];
    expect([...secrets, "database/creds", "<redacted"].filter((secret) => shown.includes(secret))).toEqual([]);
  });

  const failure = ({ passed, stages }: DrillResult) => {
    const { name, text } = stages.find(({ ok }) => !ok) ?? {};
    return passed ? "passed" : `${name}: ${text}`;
  };

  async function withFile<T>(
    { backups }: DrillSource,
    name: string,
    content: Uint8Array | string,
    task: () => Promise<T>,
  ) {
    await writeFile(join(backups, name), content);
    try {
      return await task();
    } finally {
      await rm(join(backups, name));
    }
  }

  it("fails on a newest file that is cut off, and takes no older one", async () => {
    const { source } = shamir;
    const whole = await readFile(join(source.backups, "nightly.snap"));
    const result = await withFile(source, "torn.snap", whole.subarray(0, -2000), source.drill);
    expect(failure(result)).toMatch(/^fetch: torn\.snap is not an intact snapshot \(truncated\)/u);
    expect(result.snapshot).toBe("torn.snap");
  });

  it.each([
    [{ version: "99.0.0" }, /^start: .*older than the 99\.0\.0 that wrote the snapshot/u],
    [
      { product: product === "vault" ? "openbao" : "vault" },
      /^start: the snapshot is \w+'s, but the scratch server is/u,
    ],
    [{ clusterId: "another" }, /^start: the snapshot is of the cluster with id another, but prod has id/u],
    [{ sha256: "0".repeat(64) }, /^fetch: nightly\.snap is not the file that nightly\.snap\.json describes/u],
  ])("calls no key holder if the snapshot's metadata says %j", async (said, expected) => {
    const { source } = shamir;
    const sha256 = hash("sha256", await readFile(join(source.backups, "nightly.snap")));
    const metadata = { takenAt: "2026-01-01T00:00:00.000Z", bytes: 1, index: 1, cluster: "prod", sha256, ...said };
    const result = await withFile(source, "nightly.snap.json", JSON.stringify(metadata), source.drill);
    expect(failure(result)).toMatch(expected);
  });

  it("fails without the seal's stanza", async () => {
    expect(failure(await transit.source.drill({ settings: { sealFile: undefined } }))).toMatch(
      /^start: only the cluster's transit seal can open the snapshot.*restoreDrill\.sealFile$/u,
    );
  });
});
