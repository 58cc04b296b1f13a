import { expect, it } from "@jest/globals";
import { readLeaderReports } from "../../../src/actions/shared/nodes.ts";
import { readMembersOfStandbys } from "../../../src/diagnosis/facts/layout.ts";
import { contextOf } from "../../support/contracts/action.contract.ts";
import { createFakeCluster } from "../fake-cluster.ts";

it("calls no node with our token while the nodes name several clusters, and none is known as ours", async () => {
  const fake = createFakeCluster(["active", "standby", "standby"]);
  const members = async () =>
    await readMembersOfStandbys(
      fake,
      (await readLeaderReports(contextOf(fake))).map(({ view }) => view),
      {},
    );
  expect(await members()).toHaveLength(3);

  for (const { name } of fake.cluster.nodes) fake.node(name).clusterId = `of-${name}`;
  fake.identity = undefined;

  expect(await members()).toBeUndefined();
});
