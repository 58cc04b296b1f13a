import type { RestoreDrills } from "../../actions/services.ts";
import type { DrillRecord } from "../../backup/drill/record.ts";
import { createDrillRecords } from "../../runs/store/drill-records.ts";
import type { ClusterSetting } from "../cluster-setting.ts";
import { TEST_START, type TestEnvironment } from "./test-environment.ts";

const DRILL_MS = 12_000;

type DrillDependencies = {
  readonly environment: TestEnvironment;
  /** Kills this instance, and never settles. */
  readonly die: () => Promise<never>;
};

/** Restore drills that end as the test says, and start no server. Their records are in the store, and outlast a crash. */
export function simulatedRestoreDrills(
  { restoreDrill = {} }: ClusterSetting,
  { environment, die }: DrillDependencies,
): RestoreDrills {
  const { fails, last } = restoreDrill;
  const records = createDrillRecords(environment.store.records);
  const earlier = last && recordOf(TEST_START - last.age, last.fails);
  return {
    locationOf: () => "on the machine of sealwatch",
    lacks: async () => await Promise.resolve(environment.cluster.drillLacks()),
    last: async (cluster, destination) => (await records.get(cluster, destination)) ?? earlier,
    run: async ({ name }, destination) => {
      const record = recordOf(environment.time.clock.now(), fails);
      const sent = await environment.send(() => ({
        reply: { stored: records.put(name, destination, record) },
        arrived: { text: `backup.restore-drill from ${destination}`, target: destination },
      }));
      await (sent ?? (await die())).stored;
      const { passed, summary: text } = record;
      return { passed, stages: [{ name: "restore", ok: passed, durationMs: DRILL_MS, text }], comparisons: [] };
    },
  };
}

function recordOf(startedAt: number, why: string | undefined): DrillRecord {
  const summary = why ?? "nightly.snap was restored, and the copy could be read.";
  return { startedAt, durationMs: DRILL_MS, passed: why === undefined, snapshot: "nightly.snap", summary };
}
