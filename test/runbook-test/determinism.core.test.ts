import { pbkdf2 } from "node:crypto";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { describe, expect, it } from "@jest/globals";
import { executeTest } from "../../src/runbook-test/execute.ts";
import { loadTests } from "../../src/runbook-test/load-tests.ts";
import type { PreparedTest } from "../../src/runbook-test/test-file.ts";
import { builtinRunbooks } from "../../src/runbook/catalog/layout.ts";
import { handedOver } from "./hand-over.ts";
import { watchRealWork } from "./real-work.ts";

async function shipped(id: string, name: string): Promise<PreparedTest> {
  const { suites } = await loadTests([join(builtinRunbooks, `${id}.yaml`)]);
  const found = suites[0]?.tests.find(({ test }) => test.name.startsWith(name));
  if (found === undefined) throw new Error(`${id} has no test "${name}"`);
  return found;
}

/** Returns the test with `work` running before each read of a check. */
function beforeChecks(prepared: PreparedTest, work: () => Promise<unknown>): PreparedTest {
  const checks = new Map(prepared.checks);
  for (const [name, check] of prepared.checks)
    checks.set(name, { ...check, read: async (...given) => await work().then(async () => await check.read(...given)) });
  return { ...prepared, checks };
}

/** Executes the test while the process stands still for 20 ms in each turn of the event loop. */
async function executeStalled(prepared: PreparedTest): ReturnType<typeof executeTest> {
  const stall = (): void => {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 20);
    next = setImmediate(stall);
  };
  let next = setImmediate(stall);
  try {
    return await executeTest(prepared);
  } finally {
    clearImmediate(next);
  }
}

describe("a runbook test has the same events at the same times", () => {
  it("when its checks wait for timers, files, the thread pool and modules", async () => {
    const prepared = await handedOver();
    const slow = beforeChecks(prepared, async () => {
      await sleep(300);
      await readFile(import.meta.filename);
      await promisify(pbkdf2)("password", "salt", 10_000, 32, "sha256");
      await import("node:readline");
    });

    const { events, problems } = await executeTest(slow);

    expect(problems).toEqual([]);
    expect(events).toEqual((await executeTest(prepared)).events);
  });

  it("when the process stalls, with snapshots to verify and cluster ids in the texts", async () => {
    const prepared = await shipped("rebuild-from-snapshot", "all nodes are lost");

    const { events, calls } = await executeStalled(prepared);

    expect(calls).toHaveLength(1);
    expect(events).toEqual((await executeTest(prepared)).events);
  });

  it("when the process stalls while a node hangs and a seal is tried again", async () => {
    const plain = await shipped("emergency-seal", "a machine that is frozen");
    const fail = { path: "sys/seal", with: "500" } as const;
    const prepared = { ...plain, setting: { ...plain.setting, faults: [...(plain.setting.faults ?? []), { fail }] } };

    const { result, realWork } = await watchRealWork(async () => await executeTest(prepared));

    expect(realWork).toEqual([]);
    const [first, second] = result.calls;
    expect(second).toEqual({ ...first, at: (first?.at ?? 0) + 200 });
    expect((await executeStalled(prepared)).events).toEqual(result.events);
  });
});

it("names a real timer in a runbook test, which the tests of the shipped runbooks rely on", async () => {
  const prepared = beforeChecks(await handedOver(), async () => await sleep(1));

  const { realWork } = await watchRealWork(async () => await executeTest(prepared));

  expect(realWork).toContainEqual(expect.stringContaining("Timeout"));
});
