import { describe, expect, it } from "@jest/globals";
import { backupSnapshot } from "../../../src/actions/checks/backup-snapshot.ts";
import type { SnapshotTarget } from "../../../src/backup/snapshot-target.ts";
import { contextOf, settle } from "../../support/contracts/action.contract.ts";
import { createFakeCluster } from "../fake-cluster.ts";

const HELD = { name: "before.snap", bytes: 353, sha256: "a1", index: 30 };

function contextWith(snapshots: SnapshotTarget | undefined) {
  const { services, ...context } = contextOf(createFakeCluster(["sealed", "sealed", "unreachable"]));
  const { snapshots: _, ...others } = services;
  return { ...context, services: snapshots === undefined ? others : { ...others, snapshots } };
}

function targetWith(name: string): SnapshotTarget {
  return {
    describe: () => "/backups",
    save: async () => await Promise.reject(new Error("a check saves nothing")),
    find: async (_, wanted) => await Promise.resolve(wanted === name ? HELD : undefined),
  };
}

describe("backup.snapshot", () => {
  it("reports an intact snapshot while the cluster is down", async () => {
    expect(await backupSnapshot.read(contextWith(targetWith("before.snap")), { name: "before.snap" })).toEqual({
      found: true,
      place: "/backups",
      bytes: 353,
      sha256: "a1",
      index: 30,
    });
  });

  it("reports that there is none of that name", async () => {
    expect(await backupSnapshot.read(contextWith(targetWith("before.snap")), { name: "other.snap" })).toMatchObject({
      found: false,
      place: "/backups",
      index: 0,
    });
  });

  it("says what to configure if there is no snapshot destination", async () => {
    expect(await settle(backupSnapshot.read(contextWith(undefined), { name: "before.snap" }))).toMatchObject({
      reason: "refused",
      message: expect.stringContaining("clusters[].backups"),
    });
  });
});
