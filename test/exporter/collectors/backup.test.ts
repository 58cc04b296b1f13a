import { describe, expect, it } from "@jest/globals";
import type { BackupWatch } from "../../../src/backup/watch.ts";
import { createBackupCollector } from "../../../src/exporter/collectors/backup.ts";
import { EMPTY, fakeWatch, listedWatch, PASSED_DRILL, provenWatch, reportingWatch } from "../../backup/fake-watch.ts";
import { fakeCluster, NOW } from "../cluster-fixture.ts";
import { outcomeOf, samplesOf } from "../scrape.ts";

const cluster = fakeCluster({ nodes: [{ name: "vault-0", state: "unreachable" }] });
const LOST = { reason: "not-found", retryable: true, message: "cannot list backups in /nfs: ENOENT" } as const;

describe("backup collector", () => {
  it("writes what landed and what is known of the listing, whatever Vault does", async () => {
    const collector = createBackupCollector([listedWatch(NOW)]);

    expect(await samplesOf(cluster, collector)).toBe(
      `sealwatch_backup_interval_seconds{vault_cluster="prod",destination="nfs"} 86400
sealwatch_backup_listing_success{vault_cluster="prod",destination="nfs"} 1
sealwatch_backup_listing_timestamp_seconds{vault_cluster="prod",destination="nfs"} ${NOW / 1000}
sealwatch_backup_listing_duration_seconds{vault_cluster="prod",destination="nfs"} 0.25
sealwatch_backup_listing_failures_total{vault_cluster="prod",destination="nfs"} 0
sealwatch_backup_last_object_timestamp_seconds{vault_cluster="prod",destination="nfs"} ${NOW / 1000 - 60}
sealwatch_backup_last_scheduled_timestamp_seconds{vault_cluster="prod",destination="nfs"} ${NOW / 1000 - 60}
sealwatch_backup_oldest_object_timestamp_seconds{vault_cluster="prod",destination="nfs"} ${NOW / 1000 - 120}
sealwatch_backup_last_object_size_bytes{vault_cluster="prod",destination="nfs"} 2048
sealwatch_backup_last_object_size_change_bytes{vault_cluster="prod",destination="nfs"} -1024
sealwatch_backup_objects{vault_cluster="prod",destination="nfs"} 2
sealwatch_backup_partial_objects{vault_cluster="prod",destination="nfs"} 1
sealwatch_backup_latest_pointer_current{vault_cluster="prod",destination="nfs"} 1
sealwatch_backup_ignored_objects{vault_cluster="prod",destination="nfs",reason="suffix"} 3
sealwatch_backup_ignored_objects{vault_cluster="prod",destination="nfs",reason="folder"} 1
sealwatch_backup_ignored_objects{vault_cluster="prod",destination="nfs",reason="link"} 0
sealwatch_backup_ignored_objects{vault_cluster="prod",destination="nfs",reason="cluster"} 0
sealwatch_backup_last_object_unverified{vault_cluster="prod",destination="nfs",reason="unreadable"} 0
sealwatch_backup_last_object_unverified{vault_cluster="prod",destination="nfs",reason="unknown-format"} 0
sealwatch_backup_last_object_unverified{vault_cluster="prod",destination="nfs",reason="budget"} 0`,
    );
  });

  it("says why the newest backup is unverified, unless the configuration expects that", async () => {
    const newest = { name: "a.snap", modifiedMs: NOW, sizeBytes: 2048 };
    const watch = fakeWatch({ listing: { ...EMPTY, objects: 1, newest, doubt: "unreadable" } });

    expect(await samplesOf(cluster, createBackupCollector([watch]))).toContain(`reason="unreadable"} 1`);
    expect(await samplesOf(cluster, createBackupCollector([{ ...watch, isOpaque: true }]))).not.toContain("unverified");
  });

  it("writes 0 as the time of no backup at all, and neither a change nor a pointer", async () => {
    const samples = await samplesOf(cluster, createBackupCollector([fakeWatch({ listing: EMPTY, listedAt: NOW })]));

    expect(samples).toContain(
      `sealwatch_backup_last_object_timestamp_seconds{vault_cluster="prod",destination="nfs"} 0\n`,
    );
    expect(samples).toContain(
      `sealwatch_backup_oldest_object_timestamp_seconds{vault_cluster="prod",destination="nfs"} 0\n`,
    );
    expect(samples).not.toMatch(/size_change|pointer|unverified/u);
  });

  it.each([
    { lastSuccess: NOW - 60_000, time: [NOW / 1000 - 60] },
    { lastSuccess: "never", time: [0] },
    { lastSuccess: "unknown", time: [] },
  ] as const)(
    "writes no size or count of a report whose last success is $lastSuccess",
    async ({ lastSuccess, time }) => {
      const watch = reportingWatch({ lastSuccess, trouble: { reason: "failed", text: "it failed" } }, NOW);

      const samples = await samplesOf(cluster, createBackupCollector([watch]));

      expect(samples.split("\n").filter((line) => !/_listing_|_interval_/u.test(line))).toEqual([
        ...["object", "scheduled"].flatMap((kind) =>
          time.map(
            (at) => `sealwatch_backup_last_${kind}_timestamp_seconds{vault_cluster="prod",destination="job"} ${at}`,
          ),
        ),
        `sealwatch_backup_reported_trouble{vault_cluster="prod",destination="job",reason="failed"} 1`,
        `sealwatch_backup_reported_trouble{vault_cluster="prod",destination="job",reason="suspended"} 0`,
      ]);
    },
  );

  it("has only what is configured before the first listing has ended, and calls that no failure", async () => {
    expect(await samplesOf(cluster, createBackupCollector([fakeWatch({})]))).toBe(
      `sealwatch_backup_interval_seconds{vault_cluster="prod",destination="nfs"} 86400
sealwatch_backup_listing_success{vault_cluster="prod",destination="nfs"} 0
sealwatch_backup_listing_timestamp_seconds{vault_cluster="prod",destination="nfs"} 0
sealwatch_backup_listing_failures_total{vault_cluster="prod",destination="nfs"} 0`,
    );
  });

  it("reports a destination that cannot be listed without its old numbers, and loses no other", async () => {
    const lost = fakeWatch({ failure: LOST, listedAt: NOW - 600_000, durationMs: 5, failures: 3 }, "lost");
    const collector = createBackupCollector([lost, fakeWatch({ listing: EMPTY, listedAt: NOW, durationMs: 1 })]);

    const { samples, reason } = await outcomeOf(cluster, collector);

    expect(reason).toBe("not-found");
    expect(samples.split("\n").filter((line) => line.includes(`destination="lost"`))).toEqual([
      `sealwatch_backup_interval_seconds{vault_cluster="prod",destination="lost"} 86400`,
      `sealwatch_backup_listing_success{vault_cluster="prod",destination="lost"} 0`,
      `sealwatch_backup_listing_timestamp_seconds{vault_cluster="prod",destination="lost"} ${NOW / 1000 - 600}`,
      `sealwatch_backup_listing_duration_seconds{vault_cluster="prod",destination="lost"} 0.005`,
      `sealwatch_backup_listing_failures_total{vault_cluster="prod",destination="lost"} 3`,
    ]);
    expect(samples).toContain(
      `sealwatch_backup_last_object_timestamp_seconds{vault_cluster="prod",destination="nfs"} 0\n`,
    );
  });

  it("writes only the destinations of the cluster that is scraped", async () => {
    const collector = createBackupCollector([fakeWatch({}, "nfs", "stage"), fakeWatch({ failure: LOST }, "s3", "dev")]);

    expect(await outcomeOf(cluster, collector)).toEqual({ samples: "", reason: undefined });
  });

  it("starts and stops every watch, and no scrape does", async () => {
    const events: string[] = [];
    const watch = (name: string) => ({
      ...fakeWatch({}, name),
      start: () => void events.push(`start ${name}`),
      stop: async () => {
        await Promise.resolve(events.push(`stop ${name}`));
      },
    });
    const collector = createBackupCollector([watch("nfs"), watch("s3")]);

    await samplesOf(cluster, collector);
    expect(events).toEqual([]);
    collector.background?.start();
    await collector.background?.stop();

    expect(events).toEqual(["start nfs", "start s3", "stop nfs", "stop s3"]);
  });
});

/** The samples whose name matches, without the labels that all have. The active node has committed index 100. */
async function shown(
  watch: BackupWatch,
  name: RegExp,
  of = fakeCluster({ nodes: [{ name: "vault-0", state: "active" }] }),
) {
  const { samples, reason } = await outcomeOf(of, createBackupCollector([watch]));
  expect(reason).toBeUndefined();
  return samples
    .split("\n")
    .filter((line) => name.test(line))
    .map((line) => line.replace(/vault_cluster="prod",destination="s3",?/u, "").replace("{}", ""));
}

describe("backup collector, of verification", () => {
  const FOUND = /verification_result.* 1$/u;
  const damage = { finding: "trailing-data", why: "there is data after its end" } as const;
  const broken = (ageMs: number) => ({ name: "c.snap", modifiedMs: NOW - ageMs, flaw: "damaged", damage }) as const;

  it("writes the result, its cost, the writes at risk and what a restore needs", async () => {
    expect(await shown(provenWatch(NOW), /verification_(?!result.* 0$)|raft_index|at_risk|seal_info/u)).toEqual([
      `sealwatch_backup_verification_result{result="verified"} 1`,
      `sealwatch_backup_verification_timestamp_seconds ${NOW / 1000}`,
      "sealwatch_backup_verification_read_bytes_total 5120",
      "sealwatch_backup_verification_budget_bytes 10000",
      "sealwatch_backup_raft_index 90",
      "sealwatch_backup_writes_at_risk 10",
      `sealwatch_backup_seal_info{seal_type="awskms",key_id="key-1"} 1`,
    ]);
  });

  it("has no writes at risk without an active node, or if the backup is ahead of the cluster", async () => {
    const ahead = provenWatch(NOW, { verification: { result: "verified", at: NOW, index: 101 } });

    expect(await shown(provenWatch(NOW), /raft_index|at_risk/u, cluster)).toEqual(["sealwatch_backup_raft_index 90"]);
    expect(await shown(ahead, /raft_index|at_risk|seal_info/u)).toEqual(["sealwatch_backup_raft_index 101"]);
  });

  it("calls a backup over the budget unverified, and reports nothing of its content", async () => {
    const watch = provenWatch(NOW, { doubt: "budget", verification: { result: "budget", why: "too large" } });

    expect(await shown(watch, /(?:result|unverified).* 1$|raft_index|at_risk|seal_info/u)).toEqual([
      `sealwatch_backup_last_object_unverified{reason="budget"} 1`,
      `sealwatch_backup_verification_result{result="budget"} 1`,
    ]);
  });

  it.each([
    ["trailing-data", broken(3_600_000)],
    ["pending", broken(60_000)],
    ["truncated", { name: "c.snap", modifiedMs: NOW - 3_600_000, flaw: "cut-off" } as const],
  ])(
    "says %s of a newer object that does not count, not that the one before it is verified",
    async (result, object) => {
      expect(await shown(provenWatch(NOW, { brokenSince: [object] }), FOUND)).toEqual([
        `sealwatch_backup_verification_result{result="${result}"} 1`,
      ]);
    },
  );
});

describe("backup collector, of restore drills", () => {
  const DRILL = /restore_drill/u;
  const EVERY = "sealwatch_restore_drill_interval_seconds 604800";

  it("writes the last drill, and when the last one passed", async () => {
    const lastDrill = { ...PASSED_DRILL, passed: false, startedAt: 1_700_000_900_000 };

    expect(await shown(provenWatch(NOW, { lastDrill }), DRILL)).toEqual([
      EVERY,
      "sealwatch_restore_drill_last_timestamp_seconds 1700000900",
      "sealwatch_restore_drill_last_success 0",
      "sealwatch_restore_drill_last_duration_seconds 12.5",
      "sealwatch_restore_drill_last_success_timestamp_seconds 1700000000",
    ]);
  });

  it("writes the time 0 if there never was one, and no time while the store cannot be read", async () => {
    expect(await shown(provenWatch(NOW, { lastDrill: "never" }), DRILL)).toEqual([
      EVERY,
      "sealwatch_restore_drill_last_timestamp_seconds 0",
      "sealwatch_restore_drill_last_success_timestamp_seconds 0",
    ]);
    expect(await shown(provenWatch(NOW, { lastDrill: undefined }), DRILL)).toEqual([EVERY]);
  });
});
