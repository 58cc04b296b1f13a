import { describe, expect, it } from "@jest/globals";
import { DAY, DOWN, HEALTHY, MINUTE, POLL, SEALED, STOPPED, watchCluster } from "./watched-cluster.ts";

async function courseOf(prod) {
  const { course } = await prod.incidents.get((await prod.list()).at(-1).id, { withLogs: false });
  for (const { periods } of course.nodes)
    expect([...periods.map(({ from }) => from), course.to]).toEqual([course.from, ...periods.map(({ to }) => to)]);
  return Object.fromEntries(course.nodes.map(({ name, periods }) => [name, periods.map(({ state }) => state)]));
}

describe("an incident's course", () => {
  it("has each node's states from before its start until after its end, also across a takeover", async () => {
    using prod = watchCluster({ replicas: 2 });
    for (const sketch of [HEALTHY, STOPPED, SEALED, HEALTHY]) {
      await prod.stay(sketch, 2 * MINUTE);
      if (sketch === STOPPED) prod.restart();
    }

    expect(await courseOf(prod)).toEqual({
      "vault-0": ["active"],
      "vault-1": ["standby"],
      "vault-2": ["standby", "stopped", "sealed", "standby"],
    });
  });

  it("is unknown before the first poll, between distant polls, and after the last one", async () => {
    using prod = watchCluster();
    for (let round = 0; round < 2; round++) {
      await prod.stay(DOWN, MINUTE);
      prod.state.now += 10 * MINUTE;
    }

    expect((await courseOf(prod))["vault-1"]).toEqual(["unknown", "sealed", "unknown", "sealed", "unknown"]);
  });

  it("keeps a state that began before the history's limit, and stays bounded while a node flaps", async () => {
    using prod = watchCluster({ pruneAfterMs: DAY });
    await prod.stay(HEALTHY, DAY + 10 * MINUTE, 90_000);
    await prod.stay(SEALED, MINUTE);
    for (let round = 0; round < 160; round++) for (const sketch of [STOPPED, SEALED]) await prod.stay(sketch, POLL);
    const course = await courseOf(prod);

    expect(course["vault-0"]).toEqual(["active"]);
    expect(course["vault-2"][0]).toBe("unknown");
    expect(course["vault-2"].length).toBeLessThanOrEqual(301);
  }, 60_000);

  it("has no nodes in the history of a release that recorded none", async () => {
    using prod = watchCluster();
    await prod.stay(DOWN, MINUTE);
    await prod.store.records.put("history-events:prod", JSON.stringify({ events: [], nodes: [] }));

    expect(await courseOf(prod)).toEqual({});
  });
});
