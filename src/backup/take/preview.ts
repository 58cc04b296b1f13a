import { refusal } from "../../lib/failure.ts";
import { beginTurn, periodOf, type Job } from "./job.ts";
import { openLedger, type Condition } from "./ledger.ts";
import { planRetention } from "./retention-plan.ts";
import type { Watchdog } from "./stall-guard.ts";
import { NO_OWNER, survey, type Held } from "./survey.ts";

export type Previewed = {
  readonly name: string;
  readonly action: "keep" | "remove";
  readonly reasons: readonly string[];
  readonly readBack: Condition["is"];
};

/**
 * What retention will do after the next snapshot; it changes nothing. A snapshot that the job cannot read back is taken
 * to be intact, so the real turn may remove fewer. Throws `FailureError`.
 */
export async function previewRetention(job: Job, watchdog: Watchdog): Promise<readonly Previewed[]> {
  const { destination, everyMs, clock } = job;
  const turn = await beginTurn(job, watchdog);
  if (turn.series.clusterId === undefined)
    throw refusal(
      `cannot tell which snapshots are of ${job.source.cluster}: no node tells its id; set clusters[].clusterId`,
    );
  const [{ snapshots }, { ownerOf, readBack, known }] = [await survey(turn), await openLedger(turn)];
  const period = periodOf(clock.now(), everyMs);
  const isIntact = async (held: Held): Promise<boolean> => (await readBack(held)).is !== "corrupt";
  let takenAt = clock.now();
  for (const held of snapshots.filter((each) => periodOf(each.takenAt, everyMs) === period))
    if ([destination, NO_OWNER].includes((await ownerOf(held)) ?? NO_OWNER) && (await isIntact(held)))
      takenAt = (period + 1) * everyMs;
  const fresh = { name: "", takenAt, modifiedMs: takenAt, sizeBytes: 0 };
  return (await planRetention(turn, { fresh, snapshots, ownerOf, isIntact })).map(({ held, reasons }) => ({
    name: held.name,
    action: reasons.length === 0 ? "remove" : "keep",
    reasons,
    readBack: known(held).is,
  }));
}
