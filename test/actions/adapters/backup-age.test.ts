import { describe, expect, it } from "@jest/globals";
import { createBackupAge } from "../../../src/actions/adapters/backup-age.ts";
import type { BackupDestination, BackupListing } from "../../../src/backup/listing.ts";
import { listingOfReport } from "../../../src/backup/report.ts";
import { FailureError } from "../../../src/lib/failure.ts";
import { textWith } from "../../support/text-matchers.ts";

const NEVER = new AbortController().signal;

function listing(modifiedMs?: number): BackupListing {
  const newest = modifiedMs === undefined ? undefined : { name: "a.snap", modifiedMs, sizeBytes: 1 };
  return {
    objects: newest === undefined ? 0 : 1,
    partialObjects: 0,
    newest,
    previous: undefined,
    recent: [],
    oldest: undefined,
    pointerCurrent: undefined,
  };
}

/** A destination that returns these listings in order. A failure is thrown, and a hanging listing stops on abort. */
function destination(name: string, ...results: (BackupListing | FailureError | Promise<BackupListing>)[]) {
  const calls: AbortSignal[] = [];
  const list: BackupDestination["list"] = async (signal) => {
    const result = results[Math.min(calls.length, results.length - 1)];
    calls.push(signal);
    if (result instanceof FailureError) throw result;
    if (result === undefined) throw new Error("there is no answer");
    return await result;
  };
  return { name, list, asked: calls };
}

function opened(...destinations: readonly ReturnType<typeof destination>[]) {
  const time = { now: 0 };
  const clock = { now: () => time.now };
  const held = destinations.map((each) => ({ cluster: "prod", destination: each, refreshMs: 300_000 }));
  return { time, age: createBackupAge(held, clock) };
}

const LOST = new FailureError({ reason: "unreachable", retryable: true, message: "cannot list backups at nas: gone" });

describe("the newest backup", () => {
  it("is the newest over all destinations of the cluster", async () => {
    const { age } = opened(
      destination("nas", listing(1000)),
      destination("s3", listing(2000)),
      destination("tape", listing()),
    );
    expect(await age.newest("prod", { signal: NEVER })).toEqual({
      found: { destination: "s3", at: 2000 },
      leftOut: [],
    });
  });

  it.each([
    [100, undefined],
    [9000, true],
  ])("may be a one-off, which does not say that the job is on time (%i)", async (jobAt, isJobOnTime) => {
    const newest = { name: "manual.snap", modifiedMs: 9500, sizeBytes: 1, isOneOff: true } as const;
    const recent = [newest, { name: "job.snap", modifiedMs: jobAt, sizeBytes: 1 }];
    const nas = destination("nas", { ...listing(), newest, recent });
    const age = createBackupAge([{ cluster: "prod", destination: nas, intervalMs: 1000, refreshMs: 1 }], {
      now: () => 10_000,
    });
    const result = await age.newest("prod", { signal: NEVER });
    expect([result.found?.at, result.isJobOnTime]).toEqual([9500, isJobOnTime]);
  });

  it("of one destination is listed anew, and no other counts", async () => {
    const { age } = opened(destination("nas", listing(1000), listing(1500)), destination("s3", listing(2000)));
    await age.newest("prod", { signal: NEVER });

    expect((await age.newest("prod", { signal: NEVER, destination: "nas" })).found).toEqual({
      destination: "nas",
      at: 1500,
    });
  });

  it("comes from the destinations that can be listed", async () => {
    const { age } = opened(destination("nas", LOST), destination("s3", listing(2000)));
    expect(await age.newest("prod", { signal: NEVER })).toEqual({
      found: { destination: "s3", at: 2000 },
      leftOut: [`nas: ${LOST.message}`],
    });
  });

  it("may be a reported success, which is marked, and a job's error is included", async () => {
    const error = { reason: "failed", text: "its last attempt failed" } as const;
    const { age } = opened(
      destination("nas", listing(1000)),
      destination("job", listingOfReport({ lastSuccess: 2000 })),
      destination("auto", listingOfReport({ lastSuccess: "unknown", trouble: error })),
    );
    expect(await age.newest("prod", { signal: NEVER })).toEqual({
      found: { destination: "job", at: 2000, isReported: true },
      leftOut: ["auto: its last attempt failed"],
    });
  });

  it("is never a future-dated or ignored file, and both are reported", async () => {
    const ignored = { counts: { suffix: 1, folder: 0, link: 0 }, summary: "ignored: 1 file" };
    const { age } = opened(destination("nas", listing(3_600_000)), destination("s3", { ...listing(), ignored }));
    expect(await age.newest("prod", { signal: NEVER })).toEqual({
      found: undefined,
      leftOut: [textWith("nas", "1h", "future"), "s3: ignored: 1 file"],
    });
  });

  it("is not known where there is none, and for a cluster without destinations", async () => {
    const { age } = opened(destination("nas", listing()));
    expect(await age.newest("prod", { signal: NEVER })).toEqual({ found: undefined, leftOut: [] });
    expect(await age.newest("test", { signal: NEVER })).toEqual({ found: undefined, leftOut: [] });
  });

  it("is a failure, and never `none`, when no destination can be listed", async () => {
    const { age } = opened(destination("nas", LOST));
    await expect(age.newest("prod", { signal: NEVER })).rejects.toBe(LOST);
  });

  it("is listed again only when the listing is as old as its refresh", async () => {
    const nas = destination("nas", listing(1000), listing(2000));
    const { age, time } = opened(nas);
    await age.newest("prod", { signal: NEVER });
    time.now = 299_999;
    expect(await age.newest("prod", { signal: NEVER })).toMatchObject({ found: { at: 1000 } });
    time.now = 300_000;
    expect(await age.newest("prod", { signal: NEVER })).toMatchObject({ found: { at: 2000 } });
    expect(nas.asked).toHaveLength(2);
  });

  it("is listed again at once after a failure", async () => {
    const { age } = opened(destination("nas", LOST, listing(1000)));
    await expect(age.newest("prod", { signal: NEVER })).rejects.toBe(LOST);
    expect(await age.newest("prod", { signal: NEVER })).toMatchObject({ found: { at: 1000 } });
  });

  it("stops waiting on abort, while the listing continues for the next caller", async () => {
    const slow = Promise.withResolvers<BackupListing>();
    const nas = destination("nas", slow.promise);
    const { age } = opened(nas);
    const abort = new AbortController();

    const first = age.newest("prod", { signal: abort.signal });
    abort.abort();
    await expect(first).rejects.toMatchObject({ reason: "aborted", retryable: true });
    expect(nas.asked[0]?.aborted).toBe(false);

    const second = age.newest("prod", { signal: NEVER });
    slow.resolve(listing(1000));
    expect(await second).toMatchObject({ found: { at: 1000 } });
    expect(nas.asked).toHaveLength(1);
  });

  it("aborts the listing in progress when it is closed", async () => {
    const nas = destination("nas", Promise.withResolvers<BackupListing>().promise);
    const { age } = opened(nas);
    const abort = new AbortController();
    const pending = age.newest("prod", { signal: abort.signal }).catch(() => undefined);
    age.close();
    expect(nas.asked[0]?.aborted).toBe(true);
    abort.abort();
    await pending;
  });
});
