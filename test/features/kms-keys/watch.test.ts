import { describe, expect, it } from "@jest/globals";
import type { KeyDescription } from "../../../src/features/kms-keys/key.ts";
import { createKeyWatch } from "../../../src/features/kms-keys/watch.ts";
import { FailureError } from "../../../src/lib/failure.ts";
import { silentLogger } from "../../../src/lib/logger.ts";
import { createManualTime } from "../../runs/runner/manual-time.ts";
import { textWith } from "../../support/text-matchers.ts";

const ENABLED: KeyDescription = { state: "enabled", deletionAt: undefined };
const UNREACHABLE = new FailureError({ reason: "unreachable", retryable: true, message: "cannot read the key" });
const HOUR_MS = 3_600_000;

/** Starts an hourly watch of a key that gives these responses in order, and then hangs. */
async function watching(...responses: (KeyDescription | FailureError)[]) {
  const { timers, advance } = createManualTime();
  const signals: AbortSignal[] = [];
  const describeKey = async (signal: AbortSignal): Promise<KeyDescription> => {
    const response = responses[signals.push(signal) - 1];
    if (response instanceof FailureError) throw response;
    return response ?? (await Promise.withResolvers<never>().promise);
  };
  const log: string[] = [];
  const write = (message: string): void => void log.push(message);
  const logger = { ...silentLogger, warn: write, info: write };
  const key = { name: "unseal", provider: "aws", id: "alias/vault", describe: describeKey } as const;
  const watch = createKeyWatch({ cluster: "prod", key, refreshMs: HOUR_MS, timers, logger });
  watch.start();
  await advance(0);
  return { watch, advance, signals, log };
}

describe("the watch of a key", () => {
  it("calls the KMS once in each refresh, however often it is started or read", async () => {
    const { watch, advance, signals } = await watching(ENABLED, ENABLED);
    watch.start();

    await advance(HOUR_MS - 1);
    expect([watch.reading(), signals.length]).toEqual([{ description: ENABLED }, 1]);
    await advance(1);
    expect(signals).toHaveLength(2);
  });

  it("forgets the state when a read fails, and tries again within a minute", async () => {
    const { watch, advance } = await watching(ENABLED, UNREACHABLE, ENABLED);

    await advance(HOUR_MS);
    expect(watch.reading()).toEqual({ failure: expect.objectContaining({ reason: "unreachable" }) });
    await advance(60_000);
    expect(watch.reading()).toEqual({ description: ENABLED });
  });

  it("logs each change once", async () => {
    const DISABLED = { ...ENABLED, state: "disabled" } as const;
    const { advance, log } = await watching(ENABLED, DISABLED, DISABLED, ENABLED, UNREACHABLE, UNREACHABLE, ENABLED);

    for (const pause of [HOUR_MS, HOUR_MS, HOUR_MS, HOUR_MS, 60_000, 60_000]) await advance(pause);

    expect(log).toEqual([
      "a KMS key cannot be used",
      "a KMS key is enabled again",
      textWith("cannot read"),
      "a KMS key can be read again",
    ]);
  });

  it("gives up a read that hangs", async () => {
    const { watch, advance, signals } = await watching();

    await advance(30_000);

    expect([watch.reading().failure?.reason, signals[0]?.aborted]).toEqual(["timeout", true]);
  });

  it("aborts its read when it is stopped, and starts no other", async () => {
    const { watch, advance, signals } = await watching();

    watch.stop();
    await advance(2 * HOUR_MS);

    expect([watch.reading(), signals.map(({ aborted }) => aborted)]).toEqual([{}, [true]]);
  });
});
