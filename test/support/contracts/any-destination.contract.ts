import { describe, expect, it } from "@jest/globals";
import type { BackupDestination } from "../../../src/backup/listing.ts";

/** A destination that starts without any backup. It may hold files, or only reports of backups. */
export type AnyDestinationFixture = AsyncDisposable & {
  readonly destination: BackupDestination;
  /** Makes a backup now. */
  readonly put: (name: string) => Promise<void>;
  /** Removes the destination itself. */
  readonly remove: () => Promise<void>;
};

async function lastBackupAt({ destination }: AnyDestinationFixture, signal = new AbortController().signal) {
  const { report, newest } = await destination.list(signal);
  return report?.lastSuccess ?? newest?.modifiedMs ?? "never";
}

export function anyDestinationContract(open: () => Promise<AnyDestinationFixture>): void {
  describe("as any destination", () => {
    it("says that there never was a backup, and then when one was made", async () => {
      await using fixture = await open();
      expect(await lastBackupAt(fixture)).toBe("never");

      // Servers round to seconds, and a file system's clock lags a little.
      const before = Date.now() - 2000;
      await fixture.put("vault.snap");

      const at = await lastBackupAt(fixture);
      expect(at).toBeGreaterThan(before);
      expect(at).toBeLessThanOrEqual(Date.now() + 1000);
    });

    it("fails when it is gone, and repeats nothing that it saw before", async () => {
      await using fixture = await open();
      await fixture.put("vault.snap");
      await lastBackupAt(fixture);
      await fixture.remove();

      await expect(lastBackupAt(fixture)).rejects.toMatchObject({
        reason: "not-found",
        message: expect.stringMatching(/^cannot .+: .+; .+/u),
      });
    });

    it("gives up when nobody waits any more", async () => {
      await using fixture = await open();
      await fixture.put("vault.snap");

      await expect(lastBackupAt(fixture, AbortSignal.abort())).rejects.toMatchObject({ reason: "aborted" });
    });
  });
}
