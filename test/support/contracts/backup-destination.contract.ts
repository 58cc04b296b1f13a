import { describe, expect, it } from "@jest/globals";
import type { BackupDestination } from "../../../src/backup/listing.ts";
import { anyDestinationContract } from "./any-destination.contract.ts";

/** An empty directory or bucket, with a destination that lists it. */
export type DestinationFixture = AsyncDisposable & {
  readonly destination: BackupDestination;
  readonly put: (name: string, bytes?: number) => Promise<void>;
  /** Lets time pass, so that objects written afterwards are newer than all earlier objects. */
  readonly tick: () => Promise<void>;
  readonly copy: (from: string, to: string) => Promise<void>;
  /** Removes the directory or bucket itself. */
  readonly remove: () => Promise<void>;
};

const never = new AbortController().signal;

/** The contract of every destination; `open` returns an empty one whose backups end in the suffix. */
export function backupDestinationContract(open: (suffix: string) => Promise<DestinationFixture>): void {
  anyDestinationContract(async () => await open(".snap"));
  describe("as a destination", () => {
    backups(open);
    names(open);
    pointers(open);
    failures(open);
  });
}

function backups(open: (suffix: string) => Promise<DestinationFixture>): void {
  it("says that there is no backup at all", async () => {
    await using fixture = await open(".snap");

    expect(await fixture.destination.list(never)).toEqual({
      objects: 0,
      partialObjects: 0,
      newest: undefined,
      previous: undefined,
      recent: [],
      oldest: undefined,
      pointerCurrent: undefined,
    });
  });

  it("finds the newest and the one before it by their times, not by their names", async () => {
    await using fixture = await open(".snap");
    await fixture.put("m.snap", 2000);
    await fixture.tick();
    await fixture.put("z.snap", 4000);
    await fixture.tick();
    const before = Math.floor(Date.now() / 1000) * 1000;
    await fixture.put("a.snap", 3000);

    const { objects, newest, previous, recent, oldest } = await fixture.destination.list(never);

    expect(objects).toBe(3);
    expect(newest).toMatchObject({ name: "a.snap", sizeBytes: 3000 });
    expect(previous).toMatchObject({ name: "z.snap", sizeBytes: 4000 });
    expect(recent.map(({ name }) => name)).toEqual(["a.snap", "z.snap", "m.snap"]);
    expect(oldest?.name).toBe("m.snap");
    expect(newest?.modifiedMs).toBeGreaterThanOrEqual(before);
  });

  it("takes what is half-written for no backup, however new", async () => {
    await using fixture = await open(".snap");
    await fixture.put("vault.snap");
    await fixture.tick();
    for (const name of ["next.snap.tmp", "next.snap.part", "next.partial", ".next.snap.Ab3dEf"])
      await fixture.put(name);
    await fixture.put("empty.snap", 0);

    expect(await fixture.destination.list(never)).toMatchObject({
      objects: 1,
      partialObjects: 5,
      newest: { name: "vault.snap" },
    });
  });

  it("takes nothing under 1 KiB for a backup, and finds the last good one behind any number of those", async () => {
    await using fixture = await open(".snap");
    await fixture.put("good.snap", 1024);
    await fixture.tick();
    for (let night = 0; night < 9; night += 1) await fixture.put(`night-${night}.snap`, night === 0 ? 1023 : 10);

    const { brokenSince = [], ...listing } = await fixture.destination.list(never);

    expect(listing).toMatchObject({ objects: 1, partialObjects: 9, newest: { name: "good.snap" } });
    expect(new Set(brokenSince.map(({ flaw }) => flaw))).toEqual(new Set(["too-small"]));
  });

  it("takes ten bytes called latest for no backup either", async () => {
    await using fixture = await open(".snap");
    await fixture.put("latest.snap", 10);

    expect(await fixture.destination.list(never)).toMatchObject({
      objects: 0,
      newest: undefined,
      brokenSince: [{ name: "latest.snap", flaw: "too-small" }],
    });
  });

  it("counts a backup that does not look like a snapshot, and says so", async () => {
    await using fixture = await open(".snap");
    await fixture.put("vault.snap");

    expect(await fixture.destination.list(never)).toMatchObject({ objects: 1, doubt: "unknown-format" });
  });
}

function names(open: (suffix: string) => Promise<DestinationFixture>): void {
  it("counts what is called otherwise as ignored, and names one that resembles a backup", async () => {
    await using fixture = await open(".snap");
    for (const name of ["vault.snap.gz", "zzz.md", "snap", "VAULT.SNAP.GZ"]) await fixture.put(name);

    expect(await fixture.destination.list(never)).toMatchObject({
      objects: 0,
      partialObjects: 0,
      newest: undefined,
      ignored: {
        counts: { suffix: 4, folder: 0, link: 0 },
        summary: 'ignored: 4 files that do not end in .snap (such as "vault.snap.gz")',
      },
    });
  });

  it("neither counts nor reports the metadata beside a backup", async () => {
    await using fixture = await open(".snap");
    for (const name of ["vault.snap", "vault.snap.json"]) await fixture.put(name);

    const listing = await fixture.destination.list(never);

    expect(listing).toMatchObject({ objects: 1, partialObjects: 0, newest: { name: "vault.snap" } });
    expect(listing).not.toHaveProperty("ignored");
  });

  it("takes the suffix in any letter case", async () => {
    await using fixture = await open(".snap");
    for (const name of ["A.SNAP", "b.Snap"]) await fixture.put(name);

    expect(await fixture.destination.list(never)).toMatchObject({ objects: 2, newest: { name: "b.Snap" } });
  });

  it("uses another suffix if one is configured", async () => {
    await using fixture = await open(".snap.gz");
    await fixture.put("bao_2026-11-22-0300.snap.gz");
    await fixture.put("bao_2026-11-22-0400.snap");

    expect(await fixture.destination.list(never)).toMatchObject({
      objects: 1,
      newest: { name: "bao_2026-11-22-0300.snap.gz" },
    });
  });
}

function pointers(open: (suffix: string) => Promise<DestinationFixture>): void {
  it("does not take a copy called latest for a backup of its own", async () => {
    await using fixture = await open(".snap");
    await fixture.put("vault-1.snap", 2000);
    await fixture.tick();
    await fixture.put("vault-2.snap", 3000);
    await fixture.copy("vault-2.snap", "vault-latest.snap");

    expect(await fixture.destination.list(never)).toMatchObject({
      objects: 2,
      newest: { name: "vault-2.snap" },
      previous: { name: "vault-1.snap" },
      pointerCurrent: true,
    });
  });

  it("sees that latest is still the backup before", async () => {
    await using fixture = await open(".snap");
    await fixture.put("vault-1.snap", 2000);
    await fixture.copy("vault-1.snap", "latest.snap");
    await fixture.tick();
    await fixture.put("vault-2.snap", 3000);

    expect(await fixture.destination.list(never)).toMatchObject({ objects: 2, pointerCurrent: false });
  });

  it("takes a latest with nothing beside it for the backup that it is", async () => {
    await using fixture = await open(".snap");
    await fixture.put("latest.snap", 2000);

    expect(await fixture.destination.list(never)).toMatchObject({
      objects: 1,
      newest: { name: "latest.snap", sizeBytes: 2000 },
      pointerCurrent: undefined,
    });
  });
}

function failures(open: (suffix: string) => Promise<DestinationFixture>): void {
  it("says that the destination is missing, and never that it is empty", async () => {
    await using fixture = await open(".snap");
    await fixture.remove();

    await expect(fixture.destination.list(never)).rejects.toMatchObject({
      reason: "not-found",
      message: expect.stringMatching(/^cannot list backups in .+: .+; .+/u),
    });
  });
}
