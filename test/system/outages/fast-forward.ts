import { jest } from "@jest/globals";
import { systemClock } from "../../../src/app/system.ts";
import type { IncidentFixture } from "./incident-fixture.ts";
import { waitForSeries } from "./surfaces.ts";

/** Well below the gap between two polls after which the diagnosis forgets what it has counted. */
const STEP_MS = 120_000;

/**
 * Moves sealwatch's clock ahead, a step at each scrape, for a problem that only time ends. The clock stays ahead of the
 * servers', so no test can follow on this cluster.
 */
export async function fastForward({ prometheus, hold }: IncidentFixture, minutes: number): Promise<void> {
  let aheadMs = 0;
  const clock = jest.spyOn(systemClock, "now").mockImplementation(() => Date.now() + aheadMs);
  hold({ [Symbol.dispose]: () => clock.mockRestore() });
  while (aheadMs <= minutes * 60_000) {
    await waitForSeries(prometheus, `timestamp(sealwatch_cluster_active_nodes) > ${Date.now() / 1000}`);
    aheadMs += STEP_MS;
  }
}
