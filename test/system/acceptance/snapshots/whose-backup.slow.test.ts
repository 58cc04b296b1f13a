import { readFile, utimes, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, it, jest } from "@jest/globals";
import { peekedRecords } from "../../../../src/app/backup-proofs.ts";
import { systemClock } from "../../../../src/app/system.ts";
import { waitFor } from "../../../../src/demo/wait-for.ts";
import { serveHttp } from "../../../backup/fault-server.ts";
import { withFlippedBit } from "../../../backup/make-snapshot.ts";
import { serveProcess, type ServedProcess } from "../../../support/program/serve-process.ts";
import { describeOnBoth } from "../../../support/real.ts";
import { metric, relay, startCommand, startFixture, type DestinationConfig, type SnapshotFixture } from "./fixture.ts";

jest.setTimeout(300_000);

const DAY_SECONDS = 86_400;

/** A configuration of its own, with a new store, for the fixture's cluster under this name. */
async function configure(fixture: SnapshotFixture, name: string, backup: DestinationConfig, address?: string) {
  const nodes = fixture.cluster.nodes.map((node) => ({ name: node.name, address: address ?? node.address }));
  const file = await fixture.configure([], {
    clusters: [{ name, nodes, token: { env: "TAKE_TOKEN" }, backups: [backup] }],
  });
  const run = async (...args: readonly string[]) => await startCommand(fixture, [...args, "--config", file]).ended;
  return {
    run,
    serve: async () => await serveProcess(file, fixture.env, { whole: false }),
    save: async (...args: readonly string[]) =>
      JSON.parse((await run("snapshot", "save", "--json", ...args)).out) as { name: string; sha256: string },
    doctor: async () => (await run("doctor")).out.split("\n").find((line) => /\bbackups\b.*nas/u.test(line)) ?? "",
  };
}

async function untilMetric(served: ServedProcess, value: number, name: string, ...labels: readonly string[]) {
  await waitFor(`${name} ${value}`, async () => (await metric(served, name, ...labels)) === value || undefined, {
    everyMs: 250,
    timeoutMs: 60_000,
  });
}

/** A snapshot as cron leaves it, without metadata. Returns the time of the file in seconds. */
async function leaveFromCron(
  fixture: SnapshotFixture,
  file: string,
  ageSeconds: number,
  spoil = (bytes: Buffer) => bytes,
) {
  const { address } = await fixture.cluster.activeNode();
  const headers = { "X-Vault-Token": fixture.env.TAKE_TOKEN };
  const response = await fetch(`${address}/v1/sys/storage/raft/snapshot`, { headers });
  await writeFile(file, spoil(Buffer.from(await response.arrayBuffer())));
  const time = Math.floor(systemClock.now() / 1000) - ageSeconds;
  await utimes(file, time, time);
  return time;
}

describeOnBoth(["vault", "openbao"], "which snapshots count as a cluster's backup", (product) => {
  it.each(["prod2", "prod"])("does not count or fetch the snapshot of another cluster called %s", async (name) => {
    await using ours = await startFixture({ product, nodes: 1 });
    await using theirs = await startFixture({ product, nodes: 1 });
    const shared = await ours.directory("nas");
    const [prod, other] = [await configure(ours, "prod", shared), await configure(theirs, name, shared)];
    await other.save();

    expect(await prod.doctor()).toMatch(/warn.*another cluster/iu);
    expect(await prod.run("snapshot", "fetch", "out.snap")).toMatchObject({ code: 1 });
    expect(await prod.run("snapshot", "inspect", "--from", "nas")).toMatchObject({ code: 2 });
    await using served = await prod.serve();
    await untilMetric(served, 1, "sealwatch_backup_listing_success");
    expect(await metric(served, "sealwatch_backup_last_object_timestamp_seconds")).toBe(0);
    expect(await metric(served, "sealwatch_backup_objects")).toBe(0);

    const own = await prod.save(join(shared.directory, "own.snap"));
    await other.save(join(shared.directory, "newer.snap"));
    await ours.cluster.call(await ours.cluster.activeNode(), "PUT", "sys/seal");
    const fetched = await prod.run("snapshot", "fetch", "--json", "out.snap");
    expect(JSON.parse(fetched.out)).toMatchObject({ key: own.name });
  });

  it("still fetches the snapshot from before a rebuild that gave the cluster a new id, but does not count it", async () => {
    await using lost = await startFixture({ product, nodes: 1 });
    await using rebuilt = await startFixture({ product, nodes: 1 });
    let current = lost;
    await using address = await serveHttp((response, request) =>
      relay(current.cluster.nodes[0]?.address ?? "", request, response),
    );
    const prod = await configure(lost, "prod", await lost.directory("nas"), address.endpoint);
    const before = await prod.save();
    current = rebuilt;

    const fetched = await prod.run("snapshot", "fetch", "--json", "out.snap");
    expect(JSON.parse(fetched.out)).toMatchObject({ key: before.name, caution: expect.any(String) });
    expect(await prod.doctor()).toMatch(/warn/iu);
  });

  it("reports a dead job beside a fresh one-off snapshot, and still restores from that snapshot", async () => {
    await using fixture = await startFixture({ product, nodes: 1 });
    const nas = await fixture.directory("nas");
    const prod = await configure(fixture, "prod", { ...nas, refresh: "1s" });
    const diedAt = await leaveFromCron(fixture, join(nas.directory, "nightly-1.snap"), 3 * DAY_SECONDS);
    const oneOff = await prod.save(join(nas.directory, "before-the-change.snap"));

    expect(await prod.doctor()).toMatch(/warn.*3d/iu);
    await using served = await prod.serve();
    await untilMetric(served, diedAt, "sealwatch_backup_last_scheduled_timestamp_seconds");
    expect(await metric(served, "sealwatch_backup_last_object_timestamp_seconds")).toBeGreaterThan(
      diedAt + DAY_SECONDS,
    );
    const fetched = await prod.run("snapshot", "fetch", "--json", "out.snap");
    expect(JSON.parse(fetched.out)).toMatchObject({ key: oneOff.name });

    await prod.save("--scheduled");
    expect(await prod.doctor()).toMatch(/^\s*ok/iu);
  });

  it("does not count a corrupt snapshot again after a restart, until a good file replaces it", async () => {
    await using fixture = await startFixture({ product, nodes: 1 });
    const nas = await fixture.directory("nas");
    const file = join(nas.directory, "nightly.snap");
    const time = await leaveFromCron(fixture, file, 3600, withFlippedBit);
    const store = { path: join(fixture.path, "kept.db") };
    {
      await using first = await fixture.serve([nas], { store });
      await untilMetric(first, 1, "sealwatch_backup_verification_result", 'result="corrupt"');
      await waitFor("the stored result", async () => await peekedRecords(store, {}).get("corrupt-backups:prod:nas"));
      await first.kill("SIGTERM");
    }
    {
      // This budget keeps the file unread, as a large file is for minutes.
      await using second = await fixture.serve([{ ...nas, verify: { budget: "1kB" } }], { store });
      await untilMetric(second, 1, "sealwatch_backup_listing_success");
      expect(await metric(second, "sealwatch_backup_last_object_timestamp_seconds")).toBe(0);
    }
    await using third = await fixture.serve([{ ...nas, refresh: "1s" }], { store });
    await untilMetric(third, 1, "sealwatch_backup_verification_result", 'result="corrupt"');
    await writeFile(file, withFlippedBit(await readFile(file)));
    await utimes(file, time, time);
    await untilMetric(third, time, "sealwatch_backup_last_object_timestamp_seconds");
  });
});
