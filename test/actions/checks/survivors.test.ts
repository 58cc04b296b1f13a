import { describe, expect, it } from "@jest/globals";
import { survivors } from "../../../src/actions/checks/survivors.ts";
import { contextOf } from "../../support/contracts/action.contract.ts";
import { evaluateSketch } from "../../diagnosis/cluster-state.ts";
import { textWith } from "../../support/text-matchers.ts";
import { createFakeCluster, type FakeState } from "../fake-cluster.ts";

const peer = (id: string, address: string) => ({ id, address, non_voter: false });

describe("vault.survivors", () => {
  it("writes peers.json for the nodes that hold data, from the member list of any node", async () => {
    const fake = createFakeCluster(["sealed", "standby", "uninitialized", "uninitialized", "removed"]);
    const result = await survivors.read(contextOf(fake), {});
    expect(result).toMatchObject({
      survivor_names: ["vault-0", "vault-1"],
      lost_names: ["vault-2", "vault-3", "vault-4"],
      newest_names: ["vault-1"],
      untold_names: ["vault-0"],
      complete: true,
    });
    expect(JSON.parse(result["peers_json"] as string)).toEqual([
      peer("raft-0", "vault-0.example:8201"),
      peer("raft-1", "vault-1.example:8201"),
    ]);
  });

  it("lists the nodes to unseal, those that run first", async () => {
    const fake = createFakeCluster(["uninitialized", "standby", "sealed", "uninitialized", "removed"]);
    expect((await survivors.read(contextOf(fake), {}))["to_unseal"]).toMatchObject(
      ["vault-2", "vault-0", "vault-3", "vault-4"].map((name) => ({ name, address: expect.stringContaining(name) })),
    );
  });

  it("leaves blanks when every survivor is sealed, and says that it does", async () => {
    const result = await survivors.read(contextOf(createFakeCluster(["sealed", "unreachable", "frozen"])), {});
    expect(result).toMatchObject({ complete: false, newest_names: [], newest_index: 0, untold_names: ["vault-0"] });
    expect(result["peers_json"]).toContain('{"id":<node_id of vault-0>,"address":<cluster_addr of vault-0>');
  });

  it("takes the members that a leader reported earlier when no node reports them now", async () => {
    const context = contextOf(createFakeCluster(["sealed", "unreachable", "unreachable"]));
    const member = { id: "raft-0", node: "vault-0", address: "vault-0.example:8201", voter: true };
    const members = { value: [{ ...member, leader: false, healthy: true, lastContactMs: 0 }], at: -300_000 };
    const diagnose = async () => ({ ...evaluateSketch({ only: [] }), members });
    const result = await survivors.read({ ...context, services: { ...context.services, diagnose } }, {});
    expect(result).toMatchObject({ complete: true, members_minutes: 5 });
    expect(JSON.parse(result["peers_json"] as string)).toEqual([peer("raft-0", "vault-0.example:8201")]);
  });

  it("leaves blanks when the token is denied", async () => {
    const result = await survivors.read(contextOf(createFakeCluster(["denied", "unreachable", "unreachable"])), {});
    expect(result).toMatchObject({ complete: false, survivor_names: ["vault-0"] });
  });

  it("is not complete when nobody is left, whom no file helps", async () => {
    expect(await survivors.read(contextOf(createFakeCluster(["unreachable", "uninitialized"])), {})).toMatchObject({
      survivor_names: [],
      complete: false,
    });
  });

  const speaksAgainst: readonly { name: string; states: readonly FakeState[]; says: string }[] = [
    {
      name: "two certificates have expired",
      states: ["expired", "expired", "standby"],
      says: "vault-0 and vault-1 are there: their certificates have expired; renew what has expired, and have each server reload it (SIGHUP, no restart)",
    },
    {
      name: "one of the lost nodes has an expired certificate",
      states: ["standby", "unreachable", "expired"],
      says: "vault-2 is there: its certificate has expired; renew what has expired, and have each server reload it (SIGHUP, no restart)",
    },
    {
      name: "a rate limit quota refuses us",
      states: ["limited", "limited", "standby"],
      says: "vault-0 and vault-1 are there: a rate limit quota refuses sealwatch; raise the limit from another address",
    },
    {
      name: "something else answers",
      states: ["garbage", "unreachable", "standby"],
      says: "nothing says that vault-0 is lost: cannot call vault-0: invalid-answer; this is a fake",
    },
    {
      name: "no node answers, which may be our own network",
      states: ["unreachable", "frozen", "unreachable"],
      says: "no node answers, and that may be sealwatch's own network; look at the machines themselves, and start servers that are down with the data they have",
    },
  ];

  it.each(speaksAgainst)("calls no majority lost when $name", async ({ states, says }) => {
    await expect(survivors.read(contextOf(createFakeCluster(states)), {})).rejects.toMatchObject({
      reason: "refused",
      message: textWith("prod", says, "Do not stop, wipe or remove any node"),
    });
  });

  it("reports no lost quorum when a standby hears a live leader that we cannot reach", async () => {
    const fake = createFakeCluster(["unreachable", "frozen", "standby"]);
    fake.node("vault-2").heartbeatAgeMs = 1200;
    await expect(survivors.read(contextOf(fake), {})).rejects.toMatchObject({
      reason: "refused",
      message: textWith(
        "prod",
        "vault-2 hears",
        "cannot reach vault-0 and vault-1",
        "Do not stop, wipe or remove any node",
      ),
    });
  });

  it("reports no lost quorum while a node of another cluster responds, and shows it no token", async () => {
    const fake = createFakeCluster(["unreachable", "unreachable", "active"]);
    fake.node("vault-2").clusterId = "other";
    await expect(survivors.read(contextOf(fake), {})).rejects.toMatchObject({
      message: textWith("id other", "prod", "c1a1"),
    });
    expect(fake.calls.filter(({ reads }) => reads !== undefined)).toEqual([]);
  });

  it("believes in no leader whose last heartbeat is old", async () => {
    const fake = createFakeCluster(["unreachable", "unreachable", "standby"]);
    fake.node("vault-2").heartbeatAgeMs = 11_000;
    expect(await survivors.read(contextOf(fake), {})).toMatchObject({ survivor_names: ["vault-2"] });
  });
});
