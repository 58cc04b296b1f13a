import { expect, it } from "@jest/globals";
import { recordedDurations, remainingSeconds } from "./durations.ts";
import type { FileRecord } from "./records.ts";

it("takes no duration from a failed or partial run, and prefers the same number of products", () => {
  const records = [
    { file: "a", status: "passed", scope: "one-product", seconds: 50 },
    { file: "a", status: "passed", scope: "complete", seconds: 100 },
    { file: "a", status: "passed", scope: "partial", seconds: 1 },
    { file: "a", status: "failed", scope: "complete", seconds: 2 },
  ] as FileRecord[];

  expect([recordedDurations(records, true), recordedDurations(records, false)]).toEqual([{ a: 50 }, { a: 100 }]);
});

it("estimates the rest from the busiest worker and the files that run alone", () => {
  const files = [
    { file: "running", workers: 2, elapsedSeconds: 100 },
    { file: "waiting", workers: 2, elapsedSeconds: 0 },
    { file: "alone", workers: 1, elapsedSeconds: 0 },
  ];

  expect(remainingSeconds(files, { running: 300, waiting: 50, alone: 40 })).toBe(240);
});
