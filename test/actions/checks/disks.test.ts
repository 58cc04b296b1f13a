import { describe, expect, it } from "@jest/globals";
import { disks } from "../../../src/actions/checks/disks.ts";
import { host } from "../../../src/actions/checks/host.ts";
import type { Endpoint } from "../../../src/vault/endpoint.ts";
import { contextOf } from "../../support/contracts/action.contract.ts";
import { createFakeCluster } from "../fake-cluster.ts";

type Machine = { readonly hostname: string; readonly used: Readonly<Record<string, number>> };

/** The first node leads. */
async function read(machines: readonly Machine[], input = {}, check = disks) {
  const fake = createFakeCluster(machines.map((_, index) => (index === 0 ? "active" : "standby")));
  const nodes = fake.cluster.nodes.map((node, index) => {
    const { hostname, used = {} } = machines[index] ?? {};
    const info = {
      host: { hostname },
      disk: Object.entries(used).map(([path, usedPercent]) => ({ path, usedPercent })),
    };
    return { ...node, read: async <T>({ response }: Endpoint<T>) => response.parse({ data: info }) };
  });
  return await check.read({ ...contextOf(fake), cluster: { ...fake.cluster, nodes } }, input);
}

describe("vault.disks", () => {
  it("reads each node's fullest disk on which the server may write, and names the fullest node first", async () => {
    const machines = [
      { hostname: "a", used: { "/": 20, "/data": 86, "/boot": 99 } },
      { hostname: "b", used: { "/": 97, "/data": 10 } },
      { hostname: "c", used: { "/": 85 } },
    ];
    expect(await read(machines)).toMatchObject({
      nodes: [{ mountpoint: "/data", percent: 86 }, { mountpoint: "/" }, { state: "room" }],
      full_names: ["vault-1", "vault-0"],
    });
  });

  it("takes no other disk for one that the node does not report", async () => {
    expect(await read([{ hostname: "a", used: { "/": 20 } }], { mountpoint: "/nfs" })).toMatchObject({
      nodes: [{ state: "untold", mountpoint: "/nfs" }],
    });
  });

  it("does not take the leader's room for that of a standby that forwards", async () => {
    const leader = { hostname: "a", used: { "/": 20 } };
    expect(await read([leader, leader])).toMatchObject({ untold_names: ["vault-1"] });
  });
});

describe.each([disks, host])("$name", (check) => {
  it.each(["/boot", "/boot/efi", "/etc/hosts"])("ignores a full %s", async (path) => {
    expect(await read([{ hostname: "a", used: { "/": 20, [path]: 96 } }], {}, check)).toMatchObject({ full_names: [] });
  });

  it("does not blame a standby that forwards for the leader's full disk", async () => {
    const leader = { hostname: "a", used: { "/": 96 } };
    expect(await read([leader, leader], {}, check)).toMatchObject({ full_names: ["vault-0"] });
  });
});
