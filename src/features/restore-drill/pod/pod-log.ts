import { wait, type Timers } from "../../../lib/clock.ts";
import type { Observations } from "../scratch-server.ts";
import type { ServerLog } from "../server-log.ts";
import { LOG_MARKERS } from "./scripts.ts";
import type { PodStreams } from "./streams.ts";

export type PodLog = {
  /** Until the log shows the new server, what it says is about the one before. */
  readonly expectStart: () => void;
  readonly observe: () => Omit<Observations, "refused" | "isDiskFull">;
};

type FollowOptions = {
  readonly streams: Pick<PodStreams, "followLog">;
  readonly pod: string;
  readonly timers: Timers;
  readonly signal: AbortSignal;
  /** Gets each failure to read the log; the reading is then tried again. */
  readonly onFailure: (error: unknown) => void;
};

/** Feeds `log` from the Pod's log until the signal aborts. */
export function followPodLog(log: ServerLog, options: FollowOptions): PodLog {
  let startsToCome = 0;
  let hasExited = false;
  void follow(options, (line) => {
    if (line === LOG_MARKERS.started) {
      startsToCome -= 1;
      hasExited = false;
      log.restart();
    } else if (line === LOG_MARKERS.ended) hasExited = true;
    else log.read(line);
  });
  return {
    expectStart: () => (startsToCome += 1),
    observe: () => ({ ...log.observe(), hasExited, ...(startsToCome > 0 && { hasExited: false, error: undefined }) }),
  };
}

/** A new connection begins at a whole second, so it repeats those lines of that second that were read before. */
async function follow({ streams, pod, timers, signal, onFailure }: FollowOptions, onLine: (line: string) => void) {
  let second: string | undefined;
  let readInSecond = 0;
  const readOn = async (): Promise<void> => {
    let repeated = readInSecond;
    for await (const line of streams.followLog(pod, second, signal)) {
      const [, time, zone, text = ""] = /^([\d-]+T[\d:]+)(?:\.\d+)?(Z|[+-][\d:]+) (.*)$/su.exec(line) ?? [];
      if (time === undefined) continue;
      if (`${time}${zone}` !== second) [second, readInSecond, repeated] = [`${time}${zone}`, 0, 0];
      repeated -= 1;
      if (repeated >= 0) continue;
      readInSecond += 1;
      onLine(text);
    }
  };
  while (!signal.aborted) {
    await readOn().catch(onFailure);
    await wait(1000, timers, signal);
  }
}
