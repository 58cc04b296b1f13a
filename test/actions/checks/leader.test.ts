import { describe, expect, it } from "@jest/globals";
import { leader } from "../../../src/actions/checks/leader.ts";
import { contextOf } from "../../support/contracts/action.contract.ts";
import { textWith } from "../../support/text-matchers.ts";
import { createFakeCluster } from "../fake-cluster.ts";

describe("vault.leader", () => {
  it("names the node that calls itself active, by its configured name and address", async () => {
    expect(await leader.read(contextOf(createFakeCluster(["standby", "active", "sealed"])), {})).toEqual({
      known: true,
      node: "vault-1",
      address: "https://vault-1.example:8200",
      active_nodes: 1,
      answered: 2,
      stranger_names: [],
    });
  });

  it("names the one that became active last when two call themselves active", async () => {
    const fake = createFakeCluster(["active", "active", "standby"]);
    fake.node("vault-1").activeTime = "2026-01-01T00:00:09Z";
    expect(await leader.read(contextOf(fake), {})).toMatchObject({ known: true, node: "vault-1", active_nodes: 2 });
  });

  it("knows none when nobody calls itself active", async () => {
    expect(await leader.read(contextOf(createFakeCluster(["standby", "sealed", "unreachable"])), {})).toEqual({
      known: false,
      node: "",
      address: "",
      active_nodes: 0,
      answered: 1,
      stranger_names: [],
    });
  });

  it("does not believe others about a leader that does not respond, but repeats the address", async () => {
    const fake = createFakeCluster(["active", "standby", "standby"]);
    const { cluster } = fake;
    const [gone, ...others] = cluster.nodes;
    const dead = createFakeCluster(["unreachable"]).cluster.nodes[0];
    if (gone === undefined || dead === undefined) throw new Error("the fake has no node");
    const context = { ...contextOf(fake), cluster: { ...cluster, nodes: [dead, ...others] } };
    expect(await leader.read(context, {})).toEqual({
      known: false,
      node: "",
      address: "https://vault-0.example:8200",
      active_nodes: 0,
      answered: 2,
      stranger_names: [],
    });
  });

  it("never names a node of another cluster, though it became active last", async () => {
    const fake = createFakeCluster(["active", "standby", "active"]);
    Object.assign(fake.node("vault-2"), { clusterId: "other", activeTime: "2026-01-01T00:00:09Z" });
    const found = { known: true, node: "vault-0", active_nodes: 1, answered: 2, stranger_names: ["vault-2"] };
    expect(await leader.read(contextOf(fake), {})).toMatchObject(found);
    fake.identity = undefined;
    expect(await leader.read(contextOf(fake), {})).toMatchObject(found);
  });

  it("names no leader when each node leads a cluster of its own, and none is known as ours", async () => {
    const fake = createFakeCluster(["active", "active", "active"]);
    for (const { name } of fake.cluster.nodes) fake.node(name).clusterId = `of-${name}`;
    fake.identity = undefined;
    await expect(leader.read(contextOf(fake), {})).rejects.toThrow("its nodes name several cluster ids");
  });

  it("fails with its name when only a node of another cluster leads", async () => {
    const fake = createFakeCluster(["unreachable", "standby", "active"]);
    fake.node("vault-2").clusterId = "other";
    await expect(leader.read(contextOf(fake), {})).rejects.toMatchObject({
      reason: "wrong-cluster",
      message: textWith("vault-2", "another cluster", "(other)"),
    });
  });

  it("gives no name and no address to use when every node that responds is another cluster's", async () => {
    const fake = createFakeCluster(["unreachable", "unreachable", "active"]);
    fake.node("vault-2").clusterId = "other";
    expect(await leader.read(contextOf(fake), {})).toEqual({
      known: true,
      node: "vault-2 (of another cluster)",
      address: "none: vault-2 is of another cluster",
      active_nodes: 0,
      answered: 0,
      stranger_names: ["vault-2"],
    });
  });

  it("believes sys/health where a request limit refuses sys/leader", async () => {
    const fake = createFakeCluster(["standby", "active", "standby"]);
    for (const { name } of fake.cluster.nodes) fake.node(name).leaderLimited = true;
    expect(await leader.read(contextOf(fake), {})).toMatchObject({
      known: true,
      node: "vault-1",
      active_nodes: 1,
      answered: 1,
    });
  });
});
