import { formatBytes } from "../lib/bytes.ts";
import type { Clock } from "../lib/clock.ts";
import type { Io } from "./io.ts";

/** One line that is rewritten in place. Call `end` before printing anything else. */
export type ProgressLine = {
  /** Counts so many more bytes. */
  readonly add: (bytes: number) => void;
  readonly end: () => void;
};

const RENDER_INTERVAL_MS = 250;

/** Shows `reading: 1.2 GiB of 4.0 GiB, 85.0 MiB/s` on a terminal, and nothing in a log or for a short transfer. */
export function createProgressLine(io: Io, clock: Clock, doing: string, totalBytes?: number): ProgressLine {
  const startedAt = clock.now();
  const total = totalBytes === undefined ? "" : ` of ${formatBytes(totalBytes)}`;
  let renderedAt = startedAt;
  let done = 0;
  return {
    add: (bytes) => {
      done += bytes;
      const now = clock.now();
      if (now - renderedAt < RENDER_INTERVAL_MS) return;
      renderedAt = now;
      io.rewrite?.(`${doing}: ${formatBytes(done)}${total}, ${formatBytes((done * 1000) / (now - startedAt))}/s`);
    },
    end: () => {
      if (renderedAt !== startedAt) io.rewrite?.("");
    },
  };
}
