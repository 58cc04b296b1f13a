import { describe, expect, it } from "@jest/globals";
import { host } from "../../../src/exporter/collectors/host.ts";
import type { Endpoint } from "../../../src/vault/endpoint.ts";
import { fakeCluster, type FakeCluster, type FakeNode } from "../cluster-fixture.ts";
import { outcomeOf, samplesOf } from "../scrape.ts";

const ACTIVE: FakeNode = { name: "vault-0", state: "active" };
const STANDBY: FakeNode = { name: "vault-1", state: "standby" };
const MEMORY = { total: 8000, available: 6000 };

function disk(path: string, used: number, fstype = "xfs") {
  return { path, fstype, total: 105, used, free: 100 - used, usedPercent: used };
}

const withHostInfo = (data: unknown, nodes = [ACTIVE]) =>
  fakeCluster({ nodes, answers: { "sys/host-info": { data } } });

/** Each node responds with this host name, as OpenBao's standbys do. */
function withHostnames(nodes: readonly FakeNode[], hostnames: Readonly<Record<string, string>>): FakeCluster {
  const responseOf = (name: string) => ({ data: { host: { hostname: hostnames[name] }, memory: MEMORY } });
  const cluster = fakeCluster({ nodes, answers: { "sys/host-info": responseOf(ACTIVE.name) } });
  const responding = cluster.nodes.map((node) => ({
    ...node,
    read: async <T>({ response }: Endpoint<T>) => response.parse(responseOf(node.name)),
  }));
  return { ...cluster, nodes: responding };
}

const labelled = (page: string, label: string) => [
  ...new Set([...page.matchAll(new RegExp(`${label}="([^"]*)"`, "gu"))].map(([, value]) => value)),
];

describe("host collector", () => {
  it("writes the memory and the disks of the active node", async () => {
    expect(await samplesOf(withHostInfo({ memory: MEMORY, disk: [disk("/vault/data", 30)] }), host)).toBe(
      `sealwatch_host_memory_bytes{vault_cluster="prod",vault_node="vault-0"} 8000
sealwatch_host_memory_available_bytes{vault_cluster="prod",vault_node="vault-0"} 6000
sealwatch_host_disk_used_bytes{vault_cluster="prod",vault_node="vault-0",mountpoint="/vault/data"} 30
sealwatch_host_disk_available_bytes{vault_cluster="prod",vault_node="vault-0",mountpoint="/vault/data"} 70`,
    );
  });

  it("leaves out read-only images, boot partitions and a container's single files, but no full disk", async () => {
    const images = [disk("/snap/core/1", 100, "squashfs"), disk("/media/cd", 100, "isofs"), disk("/usr", 100, "")];
    const others = ["/boot", "/boot/efi", "/etc/hosts", "/dev/termination-log"].map((path) => disk(path, 99));
    const real = [disk("/vault/audit", 100), disk("/bootstrap", 50), disk("/new-type", 40, "")];

    const page = await samplesOf(withHostInfo({ disk: [...images, ...others, ...real] }), host);

    expect(labelled(page, "mountpoint")).toEqual(["/vault/audit", "/bootstrap", "/new-type"]);
  });

  it("writes the 20 fullest file systems, and each path once", async () => {
    const disks = Array.from({ length: 50 }, (_, index) => disk(`/m${index}`, index));

    const page = await samplesOf(withHostInfo({ disk: [...disks, ...disks] }), host);

    expect(page.split("\n")).toHaveLength(40);
    expect(labelled(page, "mountpoint").at(-1)).toBe("/m30");
  });

  it("has no sample for what the server could not read", async () => {
    const outcome = await outcomeOf(withHostInfo({ memory: null, disk: null, host: null }), host);

    expect(outcome).toEqual({ samples: "", reason: undefined });
  });

  it("fails when the policy lacks its path", async () => {
    const cluster = fakeCluster({ nodes: [{ name: "vault-0", state: "denied" }] });

    expect(await outcomeOf(cluster, host)).toEqual({ samples: "", reason: "denied" });
  });
});

describe("host collector, on standbys", () => {
  const nodesOn = async (cluster: FakeCluster) => labelled((await outcomeOf(cluster, host)).samples, "vault_node");

  it("writes a standby that responds for its own machine", async () => {
    const cluster = withHostnames([ACTIVE, STANDBY], { "vault-0": "a", "vault-1": "b" });

    expect(await nodesOn(cluster)).toEqual(["vault-0", "vault-1"]);
  });

  it("does not take the leader's machine for that of a standby which passed the call on", async () => {
    expect(await nodesOn(withHostnames([ACTIVE, STANDBY], { "vault-0": "a", "vault-1": "a" }))).toEqual(["vault-0"]);
  });

  it("without an active node, writes only the standbys that have no leader to pass the call on to", async () => {
    const alone = { name: "vault-2", state: "standby", leader: { leaderAddress: "" } } as const;

    expect(await nodesOn(withHostnames([STANDBY, alone], { "vault-1": "a", "vault-2": "c" }))).toEqual(["vault-2"]);
  });

  it("sends no token to a sealed node, nor to a plain standby of HashiCorp's Vault", async () => {
    const plain = { ...STANDBY, health: { performanceStandby: false } };
    const cluster = withHostInfo({ memory: MEMORY }, [ACTIVE, plain, { name: "vault-2", state: "sealed" }]);

    await samplesOf(cluster, host);

    expect(cluster.calls.map(({ node }) => node)).toEqual(["vault-0"]);
  });
});
