import { describe, expect, it } from "@jest/globals";
import { createClusterReader } from "../../src/web/cluster-reader.ts";
import { fakeCluster, pollFakeCluster } from "./cluster-fixture.ts";

describe("the cluster reader", () => {
  it("polls once for all callers within 2 s, and again after that", async () => {
    let now = 1000;
    const polls: string[] = [];
    const read = createClusterReader(
      async (cluster) => {
        polls.push(cluster.name);
        return await pollFakeCluster(cluster);
      },
      { now: () => now },
    );
    const [prod, staging] = [fakeCluster("prod", []), fakeCluster("staging", [])];
    await Promise.all([read(prod), read(prod), read(staging)]);
    now = 2999;
    await read(prod);
    expect(polls).toEqual(["prod", "staging"]);
    now = 3000;
    await read(prod);
    expect(polls).toEqual(["prod", "staging", "prod"]);
  });
});
