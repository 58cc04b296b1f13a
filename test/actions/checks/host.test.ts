import { describe, expect, it } from "@jest/globals";
import { host } from "../../../src/actions/checks/host.ts";
import type { Endpoint } from "../../../src/vault/endpoint.ts";
import { contextOf, settle } from "../../support/contracts/action.contract.ts";
import { createFakeCluster } from "../fake-cluster.ts";

type Machine = { readonly busy?: number; readonly iowait?: number; readonly disk?: number; readonly memory?: number };

/** Runs the check on a machine that used its CPU in this way for ten seconds between the check's two readings. */
async function read(
  { busy = 1, iowait = 0, disk = 40, memory = 50 }: Machine,
  lacks?: "disk" | "memory" | "cpu_times",
) {
  const fake = createFakeCluster(["active"]);
  const hostInfo = (user: number, waited: number, idle: number) => ({
    data: {
      cpu_times: [{ user, system: 0, idle, iowait: waited }],
      disk: [
        { path: "/", usedPercent: 12, free: 1e9 },
        { path: "/vault", usedPercent: disk, free: 1e9 },
      ],
      memory: { total: 100, available: 100 - memory },
      ...(lacks !== undefined && { [lacks]: null }),
    },
  });
  fake.answers.set("sys/host-info", hostInfo(100, 100, 100));
  const pause = async () => {
    fake.answers.set("sys/host-info", hostInfo(100 + busy, 100 + iowait, 110 - busy - iowait));
    await Promise.resolve();
  };
  return await host.read({ ...contextOf(fake), services: { pause } }, {});
}

describe("vault.host", () => {
  it.each([
    { name: "nothing is short", machine: {}, odd: [] },
    { name: "the fullest disk is above 95 %", machine: { disk: 95.1 }, odd: ["full_names"] },
    { name: "the processors worked 9 of 10 s", machine: { busy: 9 }, odd: ["busy_names"] },
    { name: "they waited for the disk 2 of 10 s", machine: { iowait: 2 }, odd: ["waiting_names"] },
    { name: "memory is above 90 %", machine: { memory: 90.1 }, odd: ["memory_names"] },
    { name: "each is just below", machine: { disk: 95, busy: 8.4, iowait: 1.5, memory: 90 }, odd: [] },
  ])("names what is short when $name", async ({ machine, odd }) => {
    const result = await read(machine);
    const lists = ["full_names", "memory_names", "busy_names", "waiting_names"] as const;
    expect(lists.filter((name) => (result[name] as string[]).length > 0)).toEqual(odd);
    expect(result["odd_names"]).toEqual(odd.length === 0 ? [] : ["vault-0"]);
  });

  it("describes the load, with the fullest file system", async () => {
    const { words } = await read({ busy: 3, iowait: 1, disk: 71.26 });
    expect(words).toEqual(["vault-0: disk 71.3 % of /vault, memory 50 %, CPU 30 %, waiting for the disk 10 %"]);
  });

  it("singles out one machine only when no other is near the limits", async () => {
    const diskOf = async (disks: readonly number[]) => {
      const fake = createFakeCluster(["active", "standby", "standby"]);
      const nodes = fake.cluster.nodes.map((node, index) => ({
        ...node,
        read: async <T>(endpoint: Endpoint<T>): Promise<T> =>
          await Promise.resolve(
            endpoint.response.parse({ data: { disk: [{ path: "/", usedPercent: disks[index], free: 1 }] } }),
          ),
      }));
      return (await host.read({ ...contextOf(fake), cluster: { ...fake.cluster, nodes } }, {}))["alone_name"];
    };
    expect(await diskOf([96, 20, 63])).toBe("vault-0");
    expect(await diskOf([20, 96, 64])).toBe("");
    expect(await diskOf([95, 20, 20])).toBe("");
    expect(await diskOf([20, 20, 20])).toBe("");
  });

  it("names the nodes that do not report, and fails only when the token is denied everywhere", async () => {
    const some = createFakeCluster(["active", "sealed", "denied"]);
    expect(await host.read(contextOf(some), {})).toMatchObject({ untold_names: ["vault-1", "vault-2"] });
    const none = createFakeCluster(["denied", "sealed", "denied"]);
    expect(await settle(host.read(contextOf(none), {}))).toMatchObject({ reason: "denied" });
    const sealed = createFakeCluster(["sealed", "unreachable", "sealed"]);
    expect(await host.read(contextOf(sealed), {})).toMatchObject({ nodes: [], words: [] });
  });

  it.each([
    { part: "disk", unknown: "disk_unknown_names" },
    { part: "memory", unknown: "memory_unknown_names" },
    { part: "cpu_times", unknown: "cpu_unknown_names" },
  ] as const)("names a node whose response lacks $part in $unknown alone", async ({ part, unknown }) => {
    const nobody = { disk_unknown_names: [], memory_unknown_names: [], cpu_unknown_names: [] };
    expect(await read({}, part)).toMatchObject({ ...nobody, [unknown]: ["vault-0"] });
  });

  it("accepts a partial report from a machine", async () => {
    const fake = createFakeCluster(["active"]);
    fake.answers.set("sys/host-info", { data: { cpu_times: null } });
    expect(await host.read(contextOf(fake), {})).toMatchObject({
      nodes: [{ disk_percent: 0, disk_path: "", memory_percent: 0, cpu_percent: 0 }],
      odd_names: [],
      words: ["vault-0: disk unknown, memory unknown, CPU unknown, waiting for the disk unknown"],
    });
  });
});
