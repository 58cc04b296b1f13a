import { expect, it } from "@jest/globals";
import type { CollectorOutcome } from "../../src/exporter/collector.ts";
import { createVitals, VITAL_STEP_MS } from "../../src/exporter/vitals.ts";

function start() {
  const time = { now: 0 };
  const vitals = createVitals({ now: () => time.now });
  const scrape = (
    collector: string,
    values: Record<string, number>,
    more: { node?: string; failure?: object } = {},
  ) => {
    const labels = { vault_node: more.node ?? "vault-0" };
    const families = Object.entries(values).map(([name, value]) => ({ name, samples: [{ labels, value }] }));
    vitals.note([{ cluster: "prod", collector, families, failure: more.failure } as unknown as CollectorOutcome]);
  };
  return { time, scrape, vital: (name: string) => vitals.of("prod").find((each) => each.name === name) };
}

it("shows the last value, and charts the worst of each step", () => {
  const { time, scrape, vital } = start();

  scrape("raft", { sealwatch_raft_margin: 0 });
  time.now = 1000;
  scrape("raft", { sealwatch_raft_margin: 1 });

  expect(vital("margin")).toMatchObject({ value: 1, points: [[0, 0]] });
});

it("does not pass an old value off as the current one", () => {
  const { time, scrape, vital } = start();
  scrape("raft", { sealwatch_raft_margin: 1 });

  time.now = 3 * VITAL_STEP_MS;
  expect(vital("margin")).toMatchObject({ value: undefined, why: "the collector raft has not run lately" });
  scrape("raft", {}, { failure: { message: "no node leads" } });
  expect(vital("margin")).toMatchObject({ value: undefined, why: "no node leads", points: [[0, 1]] });
});

it("takes the latency from the growth of one leader's counters", () => {
  const { scrape, vital } = start();
  const counted = (seconds: number, all: number) => ({
    sealwatch_request_seconds_total: seconds,
    sealwatch_requests_total: all,
  });

  scrape("requests", counted(10, 100));
  scrape("requests", counted(12, 110));
  // A second scraper gets the same response.
  scrape("requests", counted(12, 110));
  expect(vital("latency")?.value).toBe(0.2);
  scrape("requests", counted(90, 200), { node: "vault-1" });
  expect(vital("latency")?.value).toBeUndefined();
});

it("forgets what is older than three hours", () => {
  const { time, scrape, vital } = start();

  for (; time.now < 24 * 3_600_000; time.now += 60_000) scrape("leases", { sealwatch_leases: 5 });

  expect(vital("leases")?.points).toHaveLength(90);
});
