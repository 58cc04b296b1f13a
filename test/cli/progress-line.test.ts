import { describe, expect, it } from "@jest/globals";
import { createProgressLine } from "../../src/cli/progress-line.ts";
import { formatBytes } from "../../src/lib/bytes.ts";
import { captureIo } from "./captured-io.ts";

const MIB = 1024 * 1024;

/** Moves 1 MiB at each of these times, and returns what was written to the terminal. */
function rendered(times: readonly number[], totalBytes?: number): readonly string[] {
  const lines: string[] = [];
  let now = 0;
  const io = { ...captureIo().io, rewrite: (line: string) => void lines.push(line) };
  const progress = createProgressLine(io, { now: () => now }, "reading", totalBytes);
  for (now of times) progress.add(MIB);
  progress.end();
  return lines;
}

describe("the progress line", () => {
  it("shows bytes and rate at most four times a second, and is erased at the end", () => {
    expect(rendered([100, 500, 600, 2000], 4096 * MIB)).toEqual([
      "reading: 2.0 MiB of 4.0 GiB, 4.0 MiB/s",
      "reading: 4.0 MiB of 4.0 GiB, 2.0 MiB/s",
      "",
    ]);
  });

  it("does not appear for a short transfer", () => {
    expect(rendered([10, 20])).toEqual([]);
  });

  it("writes sizes in the largest unit that fits", () => {
    expect([0, 1023, 1024, MIB - 1, 2 ** 50].map(formatBytes)).toEqual([
      "0 B",
      "1023 B",
      "1.0 KiB",
      "1.0 MiB",
      "1024.0 TiB",
    ]);
  });
});
