import type { DrillRecord, DrillRecords } from "../../backup/drill-record.ts";
import { createDrillRecords } from "../../runs/store/drill-records.ts";
import { TEST_START } from "../../runbook-test/environment/test-environment.ts";
import type { Simulate } from "../feature.ts";
import type { RestoreDrills } from "./service.ts";

const DRILL_MS = 12_000;

/** Restore drills that end as the test says, and start no server. Their records are in the store, and outlast a crash. */
export const simulate: Simulate = ({ restoreDrill = {} }, { environment, die }) => {
  const { fails, last } = restoreDrill;
  const records = createDrillRecords(environment.store.records);
  const earlier = last && recordOf(TEST_START - last.age, last.fails);
  const lastDrill: DrillRecords["get"] = async (cluster, destination) =>
    (await records.get(cluster, destination)) ?? earlier;
  const restoreDrills: RestoreDrills = {
    locationOf: () => "on the machine of sealwatch",
    lacks: async () => environment.cluster.changes.flatMap(({ drillLacks }) => drillLacks ?? []).slice(-1),
    last: lastDrill,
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
  return { services: { restoreDrills, lastDrill } };
};

function recordOf(startedAt: number, why: string | undefined): DrillRecord {
  const summary = why ?? "nightly.snap was restored, and the copy could be read.";
  return { startedAt, durationMs: DRILL_MS, passed: why === undefined, snapshot: "nightly.snap", summary };
}
