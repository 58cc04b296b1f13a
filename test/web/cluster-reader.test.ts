import { describe, expect, it } from "@jest/globals";
import { createClusterReader } from "../../src/web/cluster-reader.ts";
import { fakeCluster, lookAt } from "./cluster-fixture.ts";

describe("the cluster reader", () => {
  it("looks once for all who ask within 2 s, and again after that", async () => {
    let now = 1000;
    const looks: string[] = [];
    const read = createClusterReader(
      async (cluster) => {
        looks.push(cluster.name);
        return await lookAt(cluster);
      },
      { now: () => now },
    );
    const [prod, staging] = [fakeCluster("prod", []), fakeCluster("staging", [])];
    await Promise.all([read(prod), read(prod), read(staging)]);
    now = 2999;
    await read(prod);
    expect(looks).toEqual(["prod", "staging"]);
    now = 3000;
    await read(prod);
    expect(looks).toEqual(["prod", "staging", "prod"]);
  });
});
