import { expect, it } from "@jest/globals";
import { FailureError } from "../../src/lib/failure.ts";
import type { VaultRequest, VaultTransport } from "../../src/vault/call.ts";
import { respectRateLimits } from "../../src/vault/rate-limits.ts";
import { createManualTime, settled, T0 } from "../runs/runner/manual-time.ts";
import { inOrder } from "../support/text-matchers.ts";

/** A node that lets so many requests through a second, and then refuses all for a while, as a quota with `block_interval` does. */
function limitedNode({ rate, blockMs, retryAfter }: { rate: number; blockMs: number; retryAfter?: string }) {
  const time = createManualTime();
  const answered: string[] = [];
  const refused: number[] = [];
  const limit = { rate };
  let blockedUntil = 0;
  const recent: number[] = [];
  const request = async ({ path, signal }: VaultRequest) => {
    signal?.throwIfAborted();
    const now = time.clock.now();
    const isFree = path === "sys/health";
    if (!isFree && now >= blockedUntil && recent.filter((at) => at > now - 1000).length >= limit.rate)
      blockedUntil = now + blockMs;
    if (!isFree && now < blockedUntil) {
      refused.push(now - T0);
      const failure = { reason: "rate-limited", retryable: true, message: "cannot read it: too many" } as const;
      throw new FailureError(failure, { cause: { statusCode: 429, retryAfter } });
    }
    if (!isFree) recent.push(now);
    answered.push(path);
    return await Promise.resolve({ statusCode: 200, headers: {}, text: "", body: undefined });
  };
  const transport = { nodeName: "vault-0", address: "https://v:8200", request } as unknown as VaultTransport;
  const node = respectRateLimits(transport, time);
  const ask = async (path: string, rest: Partial<VaultRequest> = {}): Promise<string> =>
    await node.request({ method: "GET", path, token: "read", ...rest }).then(
      () => "answered",
      ({ message }: Error) => message,
    );
  /** What a scrape does: everything at once, within 9 s. */
  const scrape = async (call: Partial<VaultRequest> = {}) => {
    const controller = new AbortController();
    const pending = Array.from(
      { length: 14 },
      async (_, index) => await ask(`sys/${index}`, { ...call, signal: controller.signal }),
    );
    await settled();
    await time.advance(9000);
    controller.abort();
    return (await Promise.all(pending)).filter((result) => result === "answered").length;
  };
  return { time, answered, refused, ask, scrape, limit };
}

it("sends no request while a limit refuses it, and says when it will", async () => {
  const { ask, time, refused } = limitedNode({ rate: 1, blockMs: 8000 });
  await ask("sys/leader");
  expect(await ask("sys/leader")).toBe("cannot read it: too many");
  await time.advance(4000);

  expect(await ask("sys/audit")).toMatch(inOrder("sys/audit", "vault-0", "again in 6s", "sys/quotas/config"));
  expect(refused).toEqual([0]);
  await time.advance(6000);
  expect(await ask("sys/audit")).toBe("answered");
});

it("waits as long as the server says", async () => {
  const { ask, time } = limitedNode({ rate: 1, blockMs: 2500, retryAfter: "3" });
  await Promise.all([ask("sys/leader"), ask("sys/leader")]);
  await time.advance(3000);

  expect(await ask("sys/leader")).toBe("answered");
});

it("does not keep a limit shut by its own scrapes", async () => {
  const { scrape, time, refused } = limitedNode({ rate: 5, blockMs: 60_000 });
  const whole: number[] = [];
  for (let minute = 0; minute < 30; minute += 1) {
    whole.push(await scrape());
    await time.advance(51_000);
  }

  expect(whole.slice(-25)).toEqual(Array.from({ length: 25 }, () => 14));
  // The first scrape reaches the limit, and so does the third, which tries a faster rate. That block is the last.
  expect(Math.max(...refused)).toBeLessThan(181_000);
});

it("holds back neither what no limit counts, nor other mounts, nor a call that changes something", async () => {
  const { ask } = limitedNode({ rate: 1, blockMs: 8000 });
  await Promise.all([ask("sys/leader"), ask("sys/leader")]);

  expect(await ask("sys/health")).toBe("answered");
  expect(await ask("auth/token/lookup-self")).toBe("cannot read it: too many");
  expect(await ask("sys/step-down", { method: "PUT", token: "operate" })).toBe("cannot read it: too many");
});

it("refuses at once a read whose turn would come after its time limit", async () => {
  const { ask, time } = limitedNode({ rate: 1, blockMs: 8000 });
  await Promise.all([ask("sys/leader"), ask("sys/leader")]);
  await time.advance(10_000);
  await ask("sys/leader");

  expect(await ask("sys/audit", { timeoutMs: 400 })).toContain("a rate limit quota refused sealwatch");
});

it("reads everything again within three minutes after the limit was raised", async () => {
  const { scrape, limit } = limitedNode({ rate: 1, blockMs: 8000 });
  await scrape();
  limit.rate = 1000;
  const whole: number[] = [];
  for (let turn = 0; turn < 20; turn += 1) whole.push(await scrape({ timeoutMs: 1000 }));

  expect([whole.at(2), whole.at(-1)]).toEqual([3, 14]);
});
