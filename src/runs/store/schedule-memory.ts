import { z } from "zod";
import type { RecordStore } from "../runner/ports.ts";
import type { ScheduleMemory } from "../runner/scheduler.ts";

const Stored = z.object({
  settledUntil: z.number(),
  lastStartAt: z.number().optional(),
  lastSkipAt: z.number().optional(),
  skipped: z.object({ still_open: z.number(), missed: z.number() }),
  noted: z.string().optional(),
});

export function createScheduleMemory(records: RecordStore): ScheduleMemory {
  return {
    get: async (key) => {
      const stored = await records.get(`schedule:${key}`);
      return stored === undefined ? undefined : Stored.parse(JSON.parse(stored));
    },
    put: async (key, record) => await records.put(`schedule:${key}`, JSON.stringify(record)),
  };
}
