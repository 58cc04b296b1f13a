import { describe, expect, it } from "@jest/globals";
import { LOCAL_NAMES } from "../../../../src/features/restore-drill/local/local-server.ts";
import { followPodLog } from "../../../../src/features/restore-drill/pod/pod-log.ts";
import { LOG_MARKERS } from "../../../../src/features/restore-drill/pod/scripts.ts";
import { createServerLog } from "../../../../src/features/restore-drill/server-log.ts";
import { silentLogger } from "../../../../src/lib/logger.ts";

const FAILED = JSON.stringify({ "@message": "failed to revoke lease" });
const at = (seconds: string, text: string): string => `2026-01-01T00:00:${seconds}Z ${text}`;

/** Each list is what one connection gives before it breaks. */
async function read(starts: number, ...connections: readonly (readonly string[])[]) {
  const stop = new AbortController();
  const { promise: allRead, resolve } = Promise.withResolvers<void>();
  const requests: (string | undefined)[] = [];
  async function* followLog(_pod: string, since: string | undefined): AsyncIterable<string> {
    yield* connections[requests.push(since) - 1] ?? [];
    if (requests.length === connections.length) resolve(stop.abort());
    throw new Error("the connection broke");
  }
  const timers = { after: (_ms: number, callback: () => void) => (queueMicrotask(callback), () => {}) };
  const following = { streams: { followLog }, pod: "copy", timers, signal: stop.signal, onFailure: () => {} };
  const log = followPodLog(createServerLog([], LOCAL_NAMES, silentLogger), following);
  for (let start = 0; start < starts; start += 1) log.expectStart();
  await allRead;
  return { ...log.observe(), asked: requests };
}

describe("the log of a scratch Pod", () => {
  it("is taken up again where the connection broke, and no line counts twice", async () => {
    const before = [at("01.5", LOG_MARKERS.started), at("02.1", FAILED), at("02.2", FAILED)];
    const after = [at("02.1", FAILED), at("02.2", FAILED), at("02.3", FAILED), at("03.0", FAILED)];

    expect(await read(1, before, after)).toMatchObject({
      failedRevocations: 4,
      asked: [undefined, "2026-01-01T00:00:02Z"],
    });
  });

  it("does not take the end of the last server for that of the next", async () => {
    const lines = [at("01", LOG_MARKERS.started), at("02", "Error parsing the seal"), at("03", LOG_MARKERS.ended)];

    expect(await read(1, lines)).toMatchObject({ hasExited: true, error: expect.stringContaining("Error parsing") });
    expect(await read(2, lines)).toMatchObject({ hasExited: false, error: undefined });
  });
});
