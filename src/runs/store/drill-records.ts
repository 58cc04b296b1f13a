import { z } from "zod";
import type { DrillRecords } from "../../backup/drill-record.ts";
import type { RecordStore } from "../runner/ports.ts";

const Stored = z.object({
  startedAt: z.number(),
  durationMs: z.number(),
  passed: z.boolean(),
  snapshot: z.string(),
  summary: z.string(),
  lastPassedAt: z.number().optional(),
});

export function createDrillRecords(records: RecordStore): DrillRecords {
  const get = readDrillRecords(records.get);
  return {
    get,
    put: async (cluster, destination, drill) => {
      const lastPassedAt = drill.passed ? drill.startedAt : (await get(cluster, destination))?.lastPassedAt;
      await records.put(keyOf(cluster, destination), JSON.stringify({ ...drill, lastPassedAt }));
    },
  };
}

export function readDrillRecords(get: RecordStore["get"]): DrillRecords["get"] {
  return async (cluster, destination) => {
    const stored = await get(keyOf(cluster, destination));
    return stored === undefined ? undefined : Stored.parse(JSON.parse(stored));
  };
}

function keyOf(cluster: string, destination: string): string {
  return `restore-drill:${cluster}:${destination}`;
}
