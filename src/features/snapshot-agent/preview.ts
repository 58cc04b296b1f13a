import { refusal } from "../../lib/failure.ts";
import { startIteration, periodOf, type SnapshotJob } from "./job.ts";
import { openLedger, type Condition } from "./ledger.ts";
import { planRetention } from "./retention-plan.ts";
import type { Watchdog } from "../../backup/take/stall-guard.ts";
import { NO_OWNER, listSnapshots, type SnapshotFile } from "./inventory.ts";

export type RetentionPreviewEntry = {
  readonly name: string;
  readonly action: "keep" | "remove";
  readonly reasons: readonly string[];
  readonly readBack: Condition["is"];
};

/**
 * Previews what retention will do after the next snapshot; it changes nothing. A snapshot that the job cannot read back
 * is taken to be intact, so the real iteration may remove fewer. Throws `FailureError`.
 */
export async function previewRetention(
  job: SnapshotJob,
  watchdog: Watchdog,
): Promise<readonly RetentionPreviewEntry[]> {
  const { destination, everyMs, clock } = job;
  const iteration = await startIteration(job, watchdog);
  if (iteration.series.clusterId === undefined)
    throw refusal(
      `cannot tell which snapshots are of ${job.source.cluster}: no node reports its id; set clusters[].clusterId`,
    );
  const [{ snapshots }, { ownerOf, readBack, known }] = [await listSnapshots(iteration), await openLedger(iteration)];
  const period = periodOf(clock.now(), everyMs);
  const isIntact = async (file: SnapshotFile): Promise<boolean> => (await readBack(file)).is !== "corrupt";
  let takenAt = clock.now();
  for (const file of snapshots.filter((each) => periodOf(each.takenAt, everyMs) === period))
    if ([destination, NO_OWNER].includes((await ownerOf(file)) ?? NO_OWNER) && (await isIntact(file)))
      takenAt = (period + 1) * everyMs;
  const fresh = { name: "", takenAt, modifiedMs: takenAt, sizeBytes: 0 };
  return (await planRetention(iteration, { fresh, snapshots, ownerOf, isIntact })).map(({ held: file, reasons }) => ({
    name: file.name,
    action: reasons.length === 0 ? "remove" : "keep",
    reasons,
    readBack: known(file).is,
  }));
}
