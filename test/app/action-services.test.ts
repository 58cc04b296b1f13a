import { mkdir, utimes, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, it } from "@jest/globals";
import { openActionServices } from "../../src/app/action-services.ts";
import { createDirectoryLists } from "../../src/audit-log/directory-lists.ts";
import { Backup } from "../../src/config/sections/backup/backup.ts";
import { Probe, Prometheus } from "../../src/config/sections/runbook-services.ts";
import { createMemoryStore } from "../../src/runs/store/sqlite/open.ts";
import { wholeSnapshot, withFlippedBit } from "../backup/make-snapshot.ts";
import { aList } from "../audit-log/a-list.ts";
import { temporaryDirectory } from "../support/temporary-directory.ts";
import { json, startRawServer } from "../vault/raw-server.ts";

const NEVER = new AbortController().signal;

describe("the services of a configuration", () => {
  it("are only the runs of the store and a way to try ports where nothing is configured", async () => {
    const { services, close } = openActionServices(
      {
        clusters: [{ name: "prod", backups: [] }],
        exec: [],
        investigations: undefined,
        prometheus: undefined,
        probes: [],
      },
      { env: {} },
      createMemoryStore().runs,
    );
    const there = Object.entries(services).filter(([, service]) => service !== undefined);
    expect(there.map(([name]) => name).sort()).toEqual(["connectPort", "openRuns", "runs"]);
    await close();
  });

  it("query the configured Prometheus with its token, the configured target without one, and report configured backups and lists", async () => {
    const response = { status: "success", data: { resultType: "scalar", result: [1, "7"] } };
    await using server = await startRawServer(json(200, response));
    await using directory = await temporaryDirectory();
    await mkdir(join(directory.path, "nas"));
    await writeFile(join(directory.path, "nas", "vault.snap"), wholeSnapshot());
    await createDirectoryLists(join(directory.path, "lists")).save(aList());
    const config = {
      exec: [],
      investigations: { directory: join(directory.path, "lists") },
      clusters: [{ name: "prod", backups: [Backup.parse({ name: "nas", directory: join(directory.path, "nas") })] }],
      prometheus: Prometheus.parse({ url: server.address, token: { env: "PROMETHEUS_TOKEN" } }),
      probes: [Probe.parse({ name: "website", url: `${server.address}/health` })],
    };

    const { services, close } = openActionServices(
      config,
      { env: { PROMETHEUS_TOKEN: "canary" } },
      createMemoryStore().runs,
    );
    try {
      expect(await services.prometheus?.query("x", { signal: NEVER })).toMatchObject([{ points: [[1000, 7]] }]);
      expect(await services.httpProbes?.probe("website", { signal: NEVER })).toMatchObject({
        reached: true,
        status: 200,
      });
      expect(await services.backups?.newest("prod", { signal: NEVER })).toMatchObject({
        found: { destination: "nas" },
      });
      expect(await services.investigations?.find("prod", "leaked-ci", { signal: NEVER })).toMatchObject({
        cluster: "prod",
        digest: expect.stringMatching(/^sha256:[0-9a-f]{64}$/u),
        madeAt: Date.parse("2026-01-01T01:00:00.000Z"),
        items: [{ id: 1, displayName: "token-ci", requests: 3 }],
        unresolved: 0,
      });
      expect(services.snapshots?.describe("prod")).toBe(join(directory.path, "nas"));
      expect(await services.snapshots?.find("prod", "vault.snap", { signal: NEVER })).toMatchObject({ index: 41 });
      expect(server.received.map(({ url, headers }) => [url, headers.authorization])).toEqual([
        ["/api/v1/query", "Bearer canary"],
        ["/health", undefined],
      ]);
    } finally {
      await close();
    }
  });

  it("keep snapshots in the first destination, or in the one that a step names", async () => {
    const backups = ["near", "far"].map((name) => Backup.parse({ name, directory: `/${name}` }));
    const config = {
      clusters: [{ name: "prod", backups }],
      exec: [],
      investigations: undefined,
      prometheus: undefined,
      probes: [],
    };
    const { services, close } = openActionServices(config, { env: {} }, createMemoryStore().runs);
    expect([undefined, "far", "nowhere"].map((name) => services.snapshots?.describe("prod", name))).toEqual([
      "/near",
      "/far",
      undefined,
    ]);
    await expect(services.snapshots?.find("prod", "a.snap", { signal: NEVER, destination: "nowhere" })).rejects.toThrow(
      'it has no destination "nowhere"',
    );
    await close();
  });
});

describe("the age of backups in a terminal, which has no watches", () => {
  it.each([
    { verify: true, at: 1_000_000, leftOut: [expect.stringMatching(/^nas: b.snap is corrupt \(.+\)$/u)] },
    { verify: false, at: 2_000_000, leftOut: [] },
  ])("does not count a corrupt one if `verify` is true, here $verify", async ({ verify, at, leftOut }) => {
    await using directory = await temporaryDirectory();
    const put = async (name: string, content: Buffer, seconds: number): Promise<void> => {
      await writeFile(join(directory.path, name), content);
      await utimes(join(directory.path, name), seconds, seconds);
    };
    await put("a.snap", wholeSnapshot(), 1000);
    await put("b.snap", withFlippedBit(wholeSnapshot()), 2000);
    const clusters = [{ name: "prod", backups: [Backup.parse({ name: "nas", directory: directory.path, verify })] }];
    const config = { clusters, exec: [], investigations: undefined, prometheus: undefined, probes: [] };
    const { services, close } = openActionServices(config, { env: {} }, createMemoryStore().runs);

    const newest = await services.backups?.newest("prod", { signal: NEVER });
    await close();

    expect(newest).toEqual({ found: { destination: "nas", at, intervalMs: 86_400_000 }, leftOut });
  });
});
