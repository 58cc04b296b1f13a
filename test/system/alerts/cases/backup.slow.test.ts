import { createCipheriv, randomBytes } from "node:crypto";
import { writeFileSync } from "node:fs";
import { copyFile, mkdir, readdir, readFile, truncate, utimes, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { withFlippedBit } from "../../../backup/make-snapshot.ts";
import { describeWith } from "../../../support/real.ts";
import { saveSnapshot, write } from "../../outages/operator.ts";
import { FIRST_BACKUP } from "../../outages/incident-fixture.ts";
import { runTestCases } from "./run-test-cases.ts";
import type { AlertTestCase, Setup } from "./test-case.ts";

async function backdate(file: string, hours: number): Promise<void> {
  const seconds = Date.now() / 1000 - hours * 3600;
  await utimes(file, seconds, seconds);
}

const TEST_CASES: readonly AlertTestCase[] = [
  {
    alert: "VaultBackupMissing",
    how: "The only backup is cut to the 10 bytes that a server sends while its key service is away",
    provoke: async ({ cluster, backups }) => {
      await truncate(join(backups, FIRST_BACKUP), 10);
      return async () => await saveSnapshot(cluster, join(backups, FIRST_BACKUP));
    },
  },
  {
    alert: "VaultBackupStale",
    how: "The daily backup is dated three days back, and the newer file holds ten bytes of text",
    provoke: async ({ cluster, backups }) => {
      await backdate(join(backups, FIRST_BACKUP), 72);
      await writeFile(join(backups, "tonight.snap"), "a snapshot");
      return async () => await saveSnapshot(cluster, join(backups, "tonight.snap"));
    },
  },
  {
    alert: "VaultBackupStale",
    how: "The job's backups are dated three days back, and an upgrade has just saved its snapshot beside them",
    provoke: async ({ cluster, backups }) => {
      await saveSnapshot(cluster, join(backups, "before-upgrade-2026-03-01-093000.snap"));
      for (const name of await readdir(backups))
        if (!name.startsWith("before-upgrade")) await backdate(join(backups, name), 72);
      return async () => await saveSnapshot(cluster, join(backups, "repaired-job.snap"));
    },
  },
  {
    alert: "VaultBackupShrunk",
    how: "Most of the cluster's data is deleted between two snapshots",
    provoke: async ({ cluster, backups }) => {
      const path = "sys/policies/acl/large";
      await write(cluster, path, { policy: `# ${"x".repeat(200_000)}\npath "a" { capabilities = ["read"] }` });
      await saveSnapshot(cluster, join(backups, "before.snap"));
      await cluster.call(await cluster.activeNode(), "DELETE", path);
      await saveSnapshot(cluster, join(backups, "after.snap"));
      return async () => await saveSnapshot(cluster, join(backups, "next.snap"));
    },
  },
];

const ENCRYPTED: AlertTestCase = {
  alert: "VaultBackupUnverified",
  how: "The newest snapshot is encrypted before it is stored",
  provoke: async ({ cluster, backups }) => {
    const cipher = createCipheriv("aes-256-ctr", randomBytes(32), Buffer.alloc(16));
    await writeFile(join(backups, "encrypted.snap"), cipher.update(await readFile(join(backups, FIRST_BACKUP))));
    return async () => await saveSnapshot(cluster, join(backups, "plain.snap"));
  },
};

const FLIPPED: AlertTestCase = {
  alert: "VaultBackupBroken",
  how: "One bit in the middle of the newest snapshot is flipped, and the file is dated an hour back",
  provoke: async ({ cluster, backups }) => {
    for (const name of await readdir(backups)) await backdate(join(backups, name), 2);
    await writeFile(join(backups, "flipped.snap"), withFlippedBit(await readFile(join(backups, FIRST_BACKUP))));
    await backdate(join(backups, "flipped.snap"), 1);
    return async () => await saveSnapshot(cluster, join(backups, "whole.snap"));
  },
};

const OVER_BUDGET: AlertTestCase = {
  alert: "VaultBackupUnverified",
  how: "The newest snapshot is larger than the budget of verification, which is set to 300 kB",
  provoke: async ({ cluster, directory }) => {
    const path = "sys/policies/acl/large";
    await write(cluster, path, { policy: `# ${"x".repeat(400_000)}\npath "a" { capabilities = ["read"] }` });
    await saveSnapshot(cluster, join(directory, "backups", "large.snap"));
    await cluster.call(await cluster.activeNode(), "DELETE", path);
    return async () => await saveSnapshot(cluster, join(directory, "backups", "small.snap"));
  },
};

const SMALL_BUDGET: Setup = {
  cluster: { nodes: 1 },
  entry: ({ directory }) => ({
    backups: [{ name: "local", directory: join(directory, "backups"), refresh: "5s", verify: { budget: "300kB" } }],
  }),
};

const SNAPSHOT_FAILING: AlertTestCase = {
  alert: "VaultSnapshotFailing",
  how: "The token with which sealwatch takes a snapshot every 10 s is replaced by one without that right",
  provoke: async ({ cluster, directory }) => {
    const file = join(directory, "snapshot-token");
    await writeFile(file, await cluster.createToken('path "sys/metrics" { capabilities = ["read"] }'));
    return async () => await writeFile(file, cluster.rootToken);
  },
};

const TAKING: Setup = {
  cluster: { nodes: 1 },
  entry: ({ cluster, directory }) => {
    const token = { file: join(directory, "snapshot-token") };
    writeFileSync(token.file, cluster.rootToken, { mode: 0o600 });
    const take = { every: "10s", token };
    return { backups: [{ name: "local", directory: join(directory, "backups"), interval: "24h", take }] };
  },
};

const COPY_BEHIND: AlertTestCase = {
  alert: "VaultBackupCopyBehind",
  how: "The daily backup is made, and its copy in a second directory is dated 36 hours back",
  watchesItself: true,
  provoke: async ({ directory, backups, watch }) => {
    const [first, second] = [join(directory, "first"), join(directory, "second")];
    const copyTo = async (folder: string): Promise<void> => {
      await mkdir(folder, { recursive: true });
      await copyFile(join(backups, FIRST_BACKUP), join(folder, "daily.snap"));
    };
    await Promise.all([first, second].map(copyTo));
    await watch();
    await backdate(join(second, "daily.snap"), 36);
    return async () => await copyTo(second);
  },
};

const TWO_DESTINATIONS: Setup = {
  cluster: { nodes: 1 },
  entry: ({ directory }) => ({
    backups: ["first", "second"].map((name) => ({ name, directory: join(directory, name), refresh: "5s" })),
  }),
};

for (const product of ["openbao", "vault"] as const)
  describeWith([product, "prometheus", "alertmanager"], `alerts of backups, on ${product}`, () => {
    // The results keep one record per alert and product, so an alert's causes are split between the products. The
    // incident tests cover Broken on OpenBao.
    runTestCases(product, product === "vault" ? [...TEST_CASES, ENCRYPTED, FLIPPED] : TEST_CASES, {
      cluster: { nodes: 1 },
    });
    if (product === "openbao") runTestCases(product, [OVER_BUDGET], SMALL_BUDGET);
    runTestCases(product, [SNAPSHOT_FAILING], TAKING);
    runTestCases(product, [COPY_BEHIND], TWO_DESTINATIONS);
  });
