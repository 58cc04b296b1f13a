import { describe, expect, it } from "@jest/globals";
import { createPolledDiscovery, type DiscoveredNode } from "../../../src/vault/discovery/node-discovery.ts";
import { settled, T0 } from "../../runs/runner/manual-time.ts";
import { textWith } from "../../support/text-matchers.ts";
import { failure, createManualFixture } from "./fixture.ts";

const ONE = [{ name: "vault-0", address: "https://10.0.0.1:8200" }];
const TWO = [...ONE, { name: "vault-1", address: "https://10.0.0.2:8200" }];

type PollResult = readonly DiscoveredNode[] | Error;

/** A discovery that finds one result after the other, every ten seconds. */
function polled(...responses: PollResult[]) {
  const manual = createManualFixture();
  let polls = 0;
  const poll = async (): Promise<readonly DiscoveredNode[]> => {
    const response = responses[polls++];
    if (response === undefined) throw new Error("looked more often than the test expects");
    return await (response instanceof Error ? Promise.reject(response) : Promise.resolve(response));
  };
  const discovery = createPolledDiscovery({ kind: "dns", refreshMs: () => 10_000, poll }, manual.fixture);
  return { ...manual, discovery, looks: () => polls };
}

describe("a polled discovery", () => {
  it("has no nodes and is stale until it has polled, and start settles with the first poll", async () => {
    const { discovery } = polled(ONE);
    expect(discovery.nodes()).toEqual([]);
    expect(discovery.status()).toEqual({ stale: true, lastSuccessAt: undefined });

    await discovery.start();

    expect(discovery.nodes()).toEqual(ONE);
    expect(discovery.status()).toEqual({ stale: false, lastSuccessAt: T0 });
    discovery.stop();
  });

  it("polls again after its interval, and gives the same array until something else is found", async () => {
    const { discovery, time } = polled(ONE, [...ONE], TWO);
    await discovery.start();
    const first = discovery.nodes();

    await time.advance(10_000);
    expect(discovery.nodes()).toBe(first);
    expect(discovery.status().lastSuccessAt).toBe(T0 + 10_000);
    await time.advance(10_000);

    expect(discovery.nodes()).toEqual(TWO);
    discovery.stop();
  });

  it("keeps what it last found while it cannot poll, marks it stale, says so once, and recovers", async () => {
    const gone = failure("unreachable", "cannot look up vault in the DNS: ESERVFAIL; check the name server");
    const { discovery, time, logged } = polled(ONE, gone, gone, TWO);
    await discovery.start();

    await time.advance(20_000);
    expect(discovery.nodes()).toEqual(ONE);
    expect(discovery.status()).toEqual({ stale: true, lastSuccessAt: T0 });
    await time.advance(10_000);

    expect(discovery.nodes()).toEqual(TWO);
    expect(discovery.status()).toEqual({ stale: false, lastSuccessAt: T0 + 30_000 });
    expect(logged()).toEqual([
      "info: the discovered nodes have changed",
      textWith("warn:", "cannot discover"),
      "info: node discovery works again",
      "info: the discovered nodes have changed",
    ]);
    discovery.stop();
  });

  it("starts although the first poll fails", async () => {
    const { discovery } = polled(failure("not-found", "cannot look up vault"));

    await discovery.start();

    expect(discovery.status()).toEqual({ stale: true, lastSuccessAt: undefined });
    discovery.stop();
  });

  it("stops polling once stopped, and ignores a response that was in flight", async () => {
    const { promise, resolve } = Promise.withResolvers<typeof ONE>();
    const { fixture, time } = createManualFixture();
    const discovery = createPolledDiscovery({ kind: "dns", refreshMs: () => 10_000, poll: () => promise }, fixture);
    void discovery.start();

    discovery.stop();
    resolve(ONE);
    await settled();

    expect(discovery.nodes()).toEqual([]);
    expect(time.pending()).toBe(0);
  });

  it("aborts a running poll when it is stopped", async () => {
    const { fixture } = createManualFixture();
    const signals: AbortSignal[] = [];
    const poll = async (signal: AbortSignal): Promise<never> => {
      signals.push(signal);
      return await new Promise(() => {});
    };
    const discovery = createPolledDiscovery({ kind: "raft", refreshMs: () => 10_000, poll }, fixture);
    void discovery.start();

    discovery.stop();

    expect(signals.map(({ aborted }) => aborted)).toEqual([true]);
  });
});
