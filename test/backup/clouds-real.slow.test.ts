import { createHash } from "node:crypto";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "@jest/globals";
import { openDestinationClient } from "../../src/app/backups.ts";
import type { StorageDestination } from "../../src/backup/destination-client.ts";
import { createStoredSnapshots } from "../../src/backup/stored-snapshots.ts";
import type { ReportRow } from "../../src/cli/subcommands/doctor.ts";
import { Backup } from "../../src/config/sections/backup/backup.ts";
import { call } from "../cli/captured-io.ts";
import { AZURITE_ACCOUNT, AZURITE_KEY, startAzurite, type RunningAzurite } from "../support/azurite.ts";
import { startFakeGcs, type RunningFakeGcs } from "../support/fake-gcs.ts";
import { openBaoForTest } from "../support/openbao.ts";
import { describeOnBoth } from "../support/real.ts";
import { temporaryDirectory } from "../support/temporary-directory.ts";
import { GCS_TOKEN, never } from "./cloud-destinations.ts";
import { inPieces } from "./make-snapshot.ts";

describeOnBoth(["vault", "openbao", "azurite", "fake-gcs-server"], "a real snapshot at Google and Azure", (product) => {
  const resources = new AsyncDisposableStack();
  const env = { GCS_TOKEN, AZURITE_KEY, TOKEN: "" };
  let gcs: RunningFakeGcs;
  let azurite: RunningAzurite;
  let address: string;
  let snapshot: Buffer;

  beforeAll(async () => {
    gcs = resources.use(await startFakeGcs());
    azurite = resources.use(await startAzurite());
    const cluster = resources.use(await openBaoForTest({ product, nodes: 1, tls: false }));
    ({ address } = await cluster.activeNode());
    env.TOKEN = cluster.rootToken;
    const response = await fetch(`${address}/v1/sys/storage/raft/snapshot`, {
      headers: { "x-vault-token": env.TOKEN },
    });
    snapshot = Buffer.from(await response.arrayBuffer());
  });
  afterAll(async () => await resources.disposeAsync());

  const destinations = {
    gcs: async () => ({ endpoint: gcs.endpoint, bucket: await gcs.createBucket(), accessToken: { env: "GCS_TOKEN" } }),
    azure: async () => ({
      endpoint: azurite.endpoint,
      account: AZURITE_ACCOUNT,
      container: (await azurite.createContainer()).containerName,
      accountKey: { env: "AZURITE_KEY" },
    }),
  };

  it.each(["gcs", "azure"] as const)(
    "%s: is stored only if intact, listed, verified, and seen by doctor",
    async (kind) => {
      const entry = { name: "cloud", [kind]: { ...(await destinations[kind]()), prefix: "prod/" } };
      const { storage, list } = openDestinationClient(Backup.parse(entry), { env }) as StorageDestination;
      const snapshots = createStoredSnapshots(storage);

      await expect(snapshots.save("cut.snap", inPieces(snapshot.subarray(0, -20), 1000), never)).rejects.toThrow(
        "cut.snap",
      );
      const saved = await snapshots.save("whole.snap", inPieces(snapshot, 1000), never);
      await storage.point("prod/latest.snap", "prod/whole.snap", never);

      expect(saved.sha256).toBe(createHash("sha256").update(snapshot).digest("hex"));
      expect(await snapshots.find("whole.snap", never)).toEqual(saved);
      expect(await snapshots.find("latest.snap", never)).toEqual(saved);
      const listing = await list(never.signal);
      expect(listing).toMatchObject({ objects: 1, partialObjects: 0, pointerCurrent: true });
      expect([listing.newest?.name, listing.newest?.sizeBytes, listing.doubt]).toEqual([
        "prod/whole.snap",
        snapshot.length,
        undefined,
      ]);

      await using directory = await temporaryDirectory();
      const config = join(directory.path, "sealwatch.yaml");
      const cluster = { name: "prod", nodes: [{ name: "a", address }], token: { env: "TOKEN" }, backups: [entry] };
      await writeFile(config, JSON.stringify({ store: { path: join(directory.path, "s.db") }, clusters: [cluster] }));
      const { out } = await call(["doctor", "--json", "--config", config], env);
      const rows = (JSON.parse(out) as readonly ReportRow[]).filter(({ rule }) => rule === "backups");
      expect(rows.map(({ level }) => level)).toEqual(["ok"]);
      expect(JSON.stringify(rows)).toContain("cloud has 1 backup");
    },
  );
});
