import { describe, expect, it } from "@jest/globals";
import type { SnapshotTarget } from "../../../src/backup/snapshot-target.ts";
import { snapshotSave } from "../../../src/actions/changes/snapshot-save.ts";
import { backupDestination } from "../../../src/actions/checks/backup-destination.ts";
import { FailureError } from "../../../src/lib/failure.ts";
import { contextOf } from "../../support/contracts/action.contract.ts";
import { textWith } from "../../support/text-matchers.ts";
import { bindAction } from "../bind-action.ts";
import { createFakeCluster, type FakeCluster } from "../fake-cluster.ts";

const STORED = { name: "night.snap", bytes: 10, sha256: "a1b2", index: 41 };
const well = (): FakeCluster => createFakeCluster(["standby", "active", "standby"]);

const saving = (target: Partial<SnapshotTarget> = {}) =>
  bindAction(
    "vault.snapshot-save",
    { name: "night.snap" },
    {
      snapshots: {
        describe: () => "/backups",
        find: async () => await Promise.resolve(undefined),
        save: async () => await Promise.resolve(STORED),
        ...target,
      },
    },
  );

describe("vault.snapshot-save", () => {
  it("shows where it goes and that the name is free", async () => {
    expect((await saving().facts(well())).map(({ name, ok, value }) => [name, ok, value]).slice(2, 4)).toEqual([
      ["target", true, "/backups"],
      ["free", true, true],
    ]);
  });

  it("is refused where the name is taken, and where nothing is configured", async () => {
    expect(await saving({ find: async () => await Promise.resolve(STORED) }).broken(well())).toEqual(["free"]);
    expect(await saving({ describe: () => undefined }).broken(well())).toEqual(["target"]);
  });

  it("gives the command instead of a gate on a read-only cluster, where no destination is ready", async () => {
    const fake = well();
    Object.assign(fake.cluster.operator, { kind: "read-only" });

    const broken = (await saving().facts(fake)).filter(({ ok }) => !ok);

    expect(broken).toMatchObject([{ text: expect.stringMatching(/operator raft snapshot save \S+ night\.snap`/u) }]);
    const snapshots = { describe: () => "/backups", check: async () => {} };
    expect(await backupDestination.read({ ...contextOf(fake), services: { snapshots } }, {})).toMatchObject({
      ready: false,
    });
  });

  it("saves what the active node sends, and gives what the file is", async () => {
    const got: string[] = [];
    const save: SnapshotTarget["save"] = async (cluster, name, content) => {
      for await (const piece of content) got.push(`${cluster} ${name} ${Buffer.from(piece).toString()}`);
      return STORED;
    };
    const fake = well();
    expect(await saving({ save }).perform(fake)).toEqual({ ...STORED, from: "vault-1" });
    expect(got).toEqual(["prod night.snap a snapshot"]);
    expect(fake.changes).toEqual([{ node: "vault-1", path: "sys/storage/raft/snapshot" }]);
  });

  it("closes the server's response when the target refuses before it reads", async () => {
    let left = false;
    const body = async function* (): AsyncGenerator<Uint8Array> {
      try {
        for (;;) yield await Promise.resolve(new Uint8Array(1));
      } finally {
        left = true;
      }
    };
    const refused = new FailureError({ reason: "refused", retryable: false, message: "cannot save: it is there" });
    const fake = well();
    const active = {
      ...fake.cluster.node("vault-1"),
      streamRaftSnapshot: async () => await Promise.resolve({ headers: {}, body: body() }),
    };
    const cluster = { ...fake.cluster, activeNode: async () => await Promise.resolve(active) };
    const save: SnapshotTarget["save"] = async () => await Promise.reject(refused);
    await expect(saving({ save }).perform({ ...fake, cluster })).rejects.toBe(refused);
    expect(left).toBe(true);
  });

  it.each([true, false])(
    "marks the snapshot as a one-off unless a schedule started the run: %s",
    async (isScheduled) => {
      const [marks, fake] = [[] as unknown[], well()];
      const body = async function* (): AsyncGenerator<Uint8Array> {};
      const active = {
        ...fake.cluster.node("vault-1"),
        streamRaftSnapshot: async () => ({ headers: {}, body: body() }),
      };
      const save: SnapshotTarget["save"] = async (_cluster, _name, _content, { origin }) => {
        marks.push(origin?.oneOff);
        return STORED;
      };
      const context = {
        ...contextOf({ ...fake, cluster: { ...fake.cluster, activeNode: async () => active } }),
        isScheduled,
        services: { snapshots: { describe: () => "/far", find: async () => undefined, save } },
      };
      await snapshotSave.perform(context, { name: "weekly.snap" });
      expect(marks).toEqual([!isScheduled]);
    },
  );

  it("says how much is saved and how fast, and gives the target the snapshot's origin", async () => {
    const [reported, fake] = [[] as string[], well()];
    let now = 0;
    const body = async function* (): AsyncGenerator<Uint8Array> {
      for (now = 2000; now <= 4000; now += 2000) yield new Uint8Array(3 * 1024 * 1024);
    };
    const active = { ...fake.cluster.node("vault-1"), streamRaftSnapshot: async () => ({ headers: {}, body: body() }) };
    const save: SnapshotTarget["save"] = async (_cluster, _name, content, { origin, destination }) => {
      await Array.fromAsync(content);
      expect({ ...origin, destination }).toMatchObject({
        cluster: "prod",
        node: "vault-1",
        product: "openbao",
        destination: "far",
      });
      return STORED;
    };
    const context = {
      ...contextOf({ ...fake, cluster: { ...fake.cluster, activeNode: async () => active } }),
      clock: { now: () => now },
      services: { snapshots: { describe: () => "/far", find: async () => undefined, save } },
      progress: (text: string) => void reported.push(text),
    };
    await snapshotSave.perform(context, { name: "night.snap", destination: "far" });
    expect(reported).toEqual(["3.0 MiB saved, 1.5 MiB/s", "6.0 MiB saved, 1.5 MiB/s"]);
  });

  it("keeps nothing from a node that has just become a standby", async () => {
    const fake = well();
    const standby = {
      ...fake.cluster.node("vault-0"),
      streamRaftSnapshot: fake.cluster.node("vault-1").streamRaftSnapshot,
    };
    const cluster = { ...fake.cluster, activeNode: async () => standby };
    await expect(saving().perform({ ...fake, cluster })).rejects.toMatchObject({ reason: "standby" });
  });

  it("is proven by reading the file again", async () => {
    expect(await saving().probe(well())).toEqual({ verdict: "not-done", evidence: "there is no intact night.snap" });
    expect(await saving({ find: async () => await Promise.resolve(STORED) }).probe(well())).toEqual({
      verdict: "done",
      evidence: textWith("night.snap", "10 bytes", "index 41", "sha256:a1b2"),
    });
    const broken = new FailureError({ reason: "denied", retryable: true, message: "cannot read: EACCES; look" });
    expect(await saving({ find: async () => await Promise.reject(broken) }).probe(well())).toEqual({
      verdict: "unknown",
      evidence: "cannot read: EACCES; look",
    });
  });

  it.each(["night", "../night.snap", ".snap", "a b.snap", "a/b.snap", ""])(
    "takes no name that leads elsewhere: %p",
    async (name) => {
      await expect(bindAction("vault.snapshot-save", { name }).facts(well())).rejects.toMatchObject({
        reason: "refused",
      });
    },
  );
});
