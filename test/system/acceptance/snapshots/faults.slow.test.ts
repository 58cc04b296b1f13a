import { execFileSync } from "node:child_process";
import { readdir } from "node:fs/promises";
import { setTimeout as delay } from "node:timers/promises";
import { ListMultipartUploadsCommand } from "@aws-sdk/client-s3";
import { afterAll, afterEach, beforeAll, describe, expect, it, jest } from "@jest/globals";
import * as fc from "fast-check";
import type { BackupStorage } from "../../../../src/backup/destination-client.ts";
import { findFreePorts } from "../../../../src/demo/openbao/free-ports.ts";
import { waitFor } from "../../../../src/demo/wait-for.ts";
import { logged } from "../../../support/program/serve-process.ts";
import { errorBody, serveHttp } from "../../../backup/fault-server.ts";
import { AZURITE_ACCOUNT, startAzurite } from "../../../support/azurite.ts";
import { startFakeGcs } from "../../../support/fake-gcs.ts";
import { startMoto, type RunningMoto } from "../../../support/moto.ts";
import { portsOfWorker } from "../../../support/ports.ts";
import { ROLE, startPostgresql } from "../../../support/postgresql.ts";
import { describeOnBoth } from "../../../support/real.ts";
import {
  bucketAt,
  fill,
  holdAfter,
  keysIn,
  metric,
  ONCE,
  pointedChecksum,
  relay,
  startCommand,
  startFixture,
  taking,
  untilAttempt,
  intactSnapshotsIn,
  type SnapshotFixture,
} from "./fixture.ts";

jest.setTimeout(600_000);

const MIB = 1024 * 1024;

/** One whole snapshot with its metadata and its pointer, and nothing else. */
async function expectOneSnapshot(storage: BackupStorage): Promise<void> {
  const [only, ...others] = await intactSnapshotsIn(storage);
  expect(others).toEqual([]);
  expect(only?.metadata).toMatchObject({ sha256: only?.sha256, clusterId: expect.any(String) });
  expect(await pointedChecksum(storage)).toBe(only?.sha256);
  expect((await keysIn(storage)).filter((key) => !key.endsWith("-latest.snap"))).toEqual([
    only?.key,
    `${only?.key}.json`,
  ]);
}

function listenerWith(limit: string, port: number): string {
  return `listener "tcp" {\n address = "127.0.0.1:${port}"\n cluster_address = "127.0.0.1:0"\n tls_disable = true\n ${limit} = "5s"\n}\n`;
}

describe("snapshots under faults", () => {
  describeOnBoth(["vault", "openbao", "moto"], "a snapshot of 20 MiB", (product) => {
    let fixture: SnapshotFixture;
    let moto: RunningMoto;
    let buckets = 0;
    let ports: { readonly requestLimit: number; readonly writeLimit: number };
    beforeAll(async () => {
      const [requestLimit, writeLimit] = await findFreePorts(2, {
        from: portsOfWorker().to - 10,
        to: portsOfWorker().to,
      });
      ports = { requestLimit, writeLimit };
      const extraConfig =
        listenerWith("max_request_duration", requestLimit) + listenerWith("http_write_timeout", writeLimit);
      [fixture, moto] = await Promise.all([startFixture({ product, nodes: 1, extraConfig }), startMoto()]);
      await fill(fixture.cluster, 20);
    });
    afterEach(() => void (fixture.gate.beforePiece = undefined));
    afterAll(async () => {
      await Promise.all([fixture[Symbol.asyncDispose](), moto[Symbol.asyncDispose]()]);
    });

    const newBucket = async (): Promise<string> => {
      await moto.createBucket(`backups-${++buckets}`);
      return `backups-${buckets}`;
    };
    const unfinishedIn = async (Bucket: string) =>
      (await moto.client.send(new ListMultipartUploadsCommand({ Bucket }))).Uploads ?? [];

    it("is there once and whole after kill -9 at random bytes of its way into a directory", async () => {
      const disk = await fixture.directory();
      const storage = fixture.storageOf(disk);
      for (const bytes of await fc.sample(fc.noBias(fc.integer({ min: 0, max: 19 * MIB })), 3)) {
        const before = await keysIn(storage);
        const holding = holdAfter(fixture, bytes);
        await using served = await fixture.serve([taking(disk, ONCE)]);
        const release = await holding;
        await waitFor("its file", async () => (await keysIn(storage)).find((key) => !before.includes(key)));
        await served.kill("SIGKILL");
        release();
        expect(await keysIn(storage)).toEqual([expect.stringMatching(/[.]tmp$/u)]);
      }
      await using served = await fixture.serve([taking(disk, ONCE)]);
      await untilAttempt(served, 1, "disk");
      await expectOneSnapshot(storage);
    });

    it.each([
      ["its second part", /^PUT .*[.]snap\?.*partNumber=2/u, 0],
      ["the end of its upload", /^POST .*[.]snap\?.*uploadId=/u, 0],
      ["its metadata", /^(?:PUT|POST) .*[.]json/u, 1],
      ["its pointer", /^(?:PUT|POST) .*latest/u, 1],
    ])("is there once and whole in a bucket after kill -9 before %s", async (_point, request, visible) => {
      const bucket = await newBucket();
      const storage = fixture.storageOf(bucketAt(moto.endpoint, bucket));
      const reached = Promise.withResolvers<void>();
      await using proxy = await serveHttp((response, incoming) =>
        request.test(`${incoming.method} ${incoming.url}`)
          ? reached.resolve()
          : relay(moto.endpoint, incoming, response),
      );
      await using killed = await fixture.serve([taking(bucketAt(proxy.endpoint, bucket), ONCE)]);
      await reached.promise;
      await killed.kill("SIGKILL");
      expect(await intactSnapshotsIn(storage)).toHaveLength(visible);
      const incoming = fixture.gate.asked.length;

      await using _again = await fixture.serve([taking(bucketAt(moto.endpoint, bucket), ONCE)]);
      await waitFor("the pointer", async () => (await keysIn(storage)).find((key) => key.endsWith("latest.snap")));

      await expectOneSnapshot(storage);
      expect(fixture.gate.asked.length - incoming).toBe(1 - visible);
      expect(await unfinishedIn(bucket)).toEqual([]);
    });

    it.each([
      ["answers 500", [500, "InternalError"], "server-error", /InternalError|500/u],
      ["falls silent", undefined, "timeout", /made no progress for 15s|no answer/u],
    ] as const)(
      "fails with bucket, key and cause if S3 %s in mid-upload, and is tried again",
      async (_fault, respond, reason, cause) => {
        const bucket = await newBucket();
        const storage = fixture.storageOf(bucketAt(moto.endpoint, bucket));
        let isBroken = true;
        await using proxy = await serveHttp((response, incoming) => {
          if (!isBroken || incoming.url?.includes("partNumber=2") !== true) relay(moto.endpoint, incoming, response);
          else if (respond !== undefined)
            incoming.resume().on("end", () => response.writeHead(respond[0]).end(errorBody(respond[1])));
        });
        await using served = await fixture.serve([taking(bucketAt(proxy.endpoint, bucket), "15s")]);

        const line = await logged(served, /a scheduled snapshot failed/u);
        expect(line).toContain(`s3://${bucket}/vault/`);
        expect(line).toMatch(/prod-\d{8}T\d{6}Z-\w{8}[.]snap/u);
        expect(line).toMatch(cause);
        expect(await keysIn(storage)).toEqual([]);
        expect(await unfinishedIn(bucket)).toEqual([]);
        await untilAttempt(served, 0, "bucket");
        expect(await metric(served, "sealwatch_snapshot_failures_total", `"${reason}"`)).toBeGreaterThan(0);

        isBroken = false;
        await untilAttempt(served, 1, "bucket");
        expect(await intactSnapshotsIn(storage)).not.toEqual([]);
        fixture.expectNoSecretIn(served.output());
      },
    );

    // Only root can mount a small disk.
    (process.getuid?.() === 0 ? it : it.skip)(
      "leaves nothing on a full disk, and arrives once there is room",
      async () => {
        const disk = await fixture.directory();
        execFileSync("mount", ["-t", "tmpfs", "-o", "size=4m", "tmpfs", disk.directory]);
        try {
          await using served = await fixture.serve([taking(disk, ONCE)]);
          expect(await logged(served, /a scheduled snapshot failed/u)).toMatch(
            /cannot write prod-\S+ in \S+: ENOSPC; make room/u,
          );
          expect(await readdir(disk.directory)).toEqual([]);
          execFileSync("mount", ["-o", "remount,size=64m", disk.directory]);
          await untilAttempt(served, 1, "disk");
          await expectOneSnapshot(fixture.storageOf(disk));
        } finally {
          execFileSync("umount", [disk.directory]);
        }
      },
    );

    it("leaves nothing in a bucket after Ctrl-C", async () => {
      const bucket = await newBucket();
      const destination = taking(bucketAt(moto.endpoint, bucket), ONCE);
      const holding = holdAfter(fixture, 18 * MIB);
      const command = startCommand(fixture, ["snapshot", "save", "-c", await fixture.configure([destination])]);
      const release = await holding;
      await waitFor("the upload", async () => (await unfinishedIn(bucket))[0]);
      command.interrupt();
      expect(await command.ended).toMatchObject({ code: 1, out: "", err: expect.stringContaining("it was stopped") });
      release();
      expect([await keysIn(fixture.storageOf(destination)), await unfinishedIn(bucket)]).toEqual([[], []]);
    });

    it("is not cut off by the listener's max_request_duration", async () => {
      const { disk, ended } = await saveSlowly(ports.requestLimit);
      expect(ended).toMatchObject({ code: 0 });
      expect(await intactSnapshotsIn(fixture.storageOf(disk))).toHaveLength(1);
    });

    it("names the listener's http_write_timeout when that aborts it", async () => {
      const { disk, ended } = await saveSlowly(ports.writeLimit);
      expect(ended).toMatchObject({
        code: 1,
        err: expect.stringContaining("http_write_timeout ended the snapshot after"),
      });
      expect(await readdir(disk.directory)).toEqual([]);
    });

    /** Holds the download for twice the listeners' limits. The sockets take a few MiB, so the server has the rest to send. */
    async function saveSlowly(port: number) {
      await using slow = await serveHttp((response, incoming) =>
        relay(
          `http://127.0.0.1:${port}`,
          incoming,
          response,
          async (passed) => await delay(passed === 0 && incoming.url?.endsWith("/snapshot") === true ? 10_000 : 0),
        ),
      );
      const disk = await fixture.directory();
      const clusters = [
        { name: "prod", nodes: [{ name: "vault-0", address: slow.endpoint }], backups: [taking(disk, ONCE)] },
      ];
      const { ended } = startCommand(fixture, ["snapshot", "save", "-c", await fixture.configure([], { clusters })]);
      return { disk, ended: await ended };
    }
  });

  describeOnBoth(
    ["vault", "openbao", "moto", "azurite", "fake-gcs-server", "postgresql"],
    "two replicas",
    (product) => {
      it("take one snapshot in each period for four destinations, one at a time, and go on without their store", async () => {
        await using fixture = await startFixture({ product, nodes: 1 });
        await using moto = await startMoto();
        await using azurite = await startAzurite();
        await using gcs = await startFakeGcs();
        await using postgresql = await startPostgresql();
        await moto.createBucket("backups");
        const container = (await azurite.createContainer()).containerName;
        const destinations = [
          await fixture.directory(),
          bucketAt(moto.endpoint, "backups"),
          {
            name: "azure",
            azure: {
              account: AZURITE_ACCOUNT,
              container,
              endpoint: azurite.endpoint,
              accountKey: { env: "AZURE_KEY" },
            },
          },
          {
            name: "gcs",
            gcs: {
              bucket: await gcs.createBucket(),
              prefix: "vault/",
              endpoint: gcs.endpoint,
              accessToken: { env: "GCS_TOKEN" },
            },
          },
        ];
        const { host, port } = postgresql;
        const database = await postgresql.createDatabase();
        const store = {
          postgres: {
            host,
            port,
            database,
            user: ROLE.user,
            password: { env: "PG_PASSWORD" },
            tls: { mode: "disable" },
          },
        };
        const backups = destinations.map((destination) => taking(destination, "10s", { keep: { last: 2 } }));
        await using one = await fixture.serve(backups, { store });
        await using other = await fixture.serve(backups, { store });
        const output = () => one.output() + other.output();
        const takenFor = (name: string) =>
          output()
            .split("\n")
            .filter(
              (line) => line.includes("took a snapshot") && new RegExp(`destination\\W+${name}\\b`, "u").test(line),
            );
        const untilEach = async (count: number) =>
          await waitFor(
            `${count} snapshots`,
            async () => destinations.every(({ name }) => takenFor(name).length >= count) || undefined,
            { timeoutMs: 300_000 },
          );

        await untilEach(5);
        for (const { name } of destinations) {
          const periods = takenFor(name).map((line) => /prod-(\d{8}T\d{5})/u.exec(line)?.[1]);
          expect(periods).toEqual([...new Set(periods)]);
        }
        expect(fixture.gate.mostOpen).toBe(1);
        expect(output()).not.toMatch(/snapshot failed|cannot remove/u);

        await postgresql.stop();
        await waitFor("a turn without the lock", async () => output().includes("without the lock") || undefined, {
          timeoutMs: 200_000,
        });
        await untilEach(Math.max(...destinations.map(({ name }) => takenFor(name).length)) + 1);
        await Promise.all([one.kill("SIGTERM"), other.kill("SIGTERM")]);
        for (const destination of destinations) {
          const storage = fixture.storageOf(destination);
          const held = await intactSnapshotsIn(storage);
          expect(held.length).toBeLessThanOrEqual(takenFor(destination.name).length - 2);
          expect(held.map(({ sha256 }) => sha256)).toContain(await pointedChecksum(storage));
        }
        fixture.expectNoSecretIn(output());
      });
    },
  );

  describeOnBoth(["vault", "openbao"], "a cluster with a fault", (product) => {
    it("gives no backup while its KMS is unavailable", async () => {
      await using kms = await startFixture({ product, nodes: 1 });
      await using fixture = await startFixture({ product, nodes: 1, seal: { type: "transit", from: kms.cluster } });
      const disk = await fixture.directory();
      await kms.cluster.node("vault-0").seal();
      await using served = await fixture.serve([taking(disk, ONCE)]);
      expect(await logged(served, /a scheduled snapshot failed/u)).toMatch(
        /cannot keep the snapshot prod-.*cannot reach its seal's key/u,
      );
      expect(await readdir(disk.directory)).toEqual([]);

      await kms.cluster.node("vault-0").unseal();
      await untilAttempt(served, 1, "disk");
      await expectOneSnapshot(fixture.storageOf(disk));
    });

    it("gives no snapshot from a node that lost leadership just before the request", async () => {
      await using fixture = await startFixture({ product, nodes: 3 });
      const disk = await fixture.directory();
      const former = await fixture.cluster.activeNode();
      fixture.gate.beforeRequest = async () => {
        fixture.gate.beforeRequest = undefined;
        await fixture.cluster.call(former, "PUT", "sys/step-down");
        await waitFor(
          "another leader",
          async () => (await fixture.cluster.activeNode()).name !== former.name || undefined,
        );
        // Only once it has caught up does OpenBao's standby respond by itself.
        const request = async () => (await fixture.cluster.call(former, "GET", "sys/storage/raft/snapshot")).statusCode;
        await waitFor("its answer", async () => (await request()) === (product === "openbao" ? 200 : 307) || undefined);
      };
      await using served = await fixture.serve([taking(disk, ONCE)]);
      expect(await logged(served, /a scheduled snapshot failed/u)).toMatch(
        product === "openbao" ? /has just lost leadership/u : /standby/u,
      );
      await untilAttempt(served, 1, "disk");
      const nodes = (await intactSnapshotsIn(fixture.storageOf(disk))).map(({ metadata }) => metadata?.node);
      expect(nodes).toEqual([(await fixture.cluster.activeNode()).name]);
    });

    it.each(["dies", "steps down"])("gives one whole snapshot if its leader %s in mid-stream", async (fault) => {
      await using fixture = await startFixture({ product, nodes: 3 });
      await fill(fixture.cluster, 20);
      const disk = await fixture.directory();
      const leader = await fixture.cluster.activeNode();
      const holding = holdAfter(fixture, MIB);
      await using served = await fixture.serve([taking(disk, ONCE)]);
      const release = await holding;

      if (fault === "dies") await leader.kill();
      else await fixture.cluster.call(leader, "PUT", "sys/step-down");
      release();

      await untilAttempt(served, 1, "disk");
      await expectOneSnapshot(fixture.storageOf(disk));
      expect(fixture.gate.asked[0]).toBe(leader.name);
      if (fault !== "dies") return;
      expect(await logged(served, /a scheduled snapshot failed/u)).toMatch(
        /broke; check whether the server restarted, or whether a proxy/u,
      );
      expect(fixture.gate.asked.slice(1)).toEqual([(await fixture.cluster.activeNode()).name]);
    });
  });
});
