import { describe, expect, it, jest } from "@jest/globals";
import { sealCluster } from "../../src/actions/changes/seal-cluster.ts";
import { sealNode } from "../../src/actions/changes/seal-node.ts";
import { raftPeers } from "../../src/actions/checks/raft-peers.ts";
import { sealThroughBalancer } from "../../src/actions/shared/seal-through-balancer.ts";
import { probeAllSeals } from "../../src/actions/shared/seal.ts";
import { systemClock as clock } from "../../src/app/system.ts";
import { FailureError } from "../../src/lib/failure.ts";
import { Secret } from "../../src/lib/secret.ts";
import { startSimulatedCluster } from "../../src/sandbox/vault/simulated-cluster.ts";
import type { SimulationOptions } from "../../src/sandbox/vault/state.ts";
import type { VaultRequest, VaultTransport } from "../../src/vault/call.ts";
import { createVaultCluster, type ClusterAddress } from "../../src/vault/create-cluster.ts";
import { sysMetrics } from "../../src/vault/endpoints/server.ts";
import { isSafeToProbe } from "../../src/vault/one-address/peers.ts";
import { repeatUntilLeader } from "../../src/vault/one-address/to-leader.ts";
import { createVaultTransport } from "../../src/vault/transport.ts";

/** The configured address is that of the standby vault-1. */
async function atStandby(simulation: Partial<SimulationOptions> = {}, config: Partial<ClusterAddress> = {}) {
  const simulated = await startSimulatedCluster({ clock, ...simulation });
  const tokenWentTo = new Set<string>();
  const cutOff = new Set<string>();
  const source = { read: async () => new Secret(simulated.rootToken) };
  const nodes = [{ name: "entry", address: simulated.nodes[1]?.address ?? "" }];
  const cluster = createVaultCluster(
    { name: "prod", product: "auto", nodes, tls: {}, ...config },
    {
      identityMemory: { load: () => undefined, save: () => {} },
      transportFor: (node) => {
        const transport = createVaultTransport({ node, tokens: { read: source, operate: source } });
        const noted = <T extends Pick<VaultRequest, "token">>(requested: T): T => {
          if (cutOff.has(node.name)) throw new Error("no route");
          if (requested.token !== "none") tokenWentTo.add(node.name);
          return requested;
        };
        return {
          ...transport,
          request: async (requested) => await transport.request(noted(requested)),
          stream: async (requested) => await transport.stream(noted(requested)),
        };
      },
    },
  );
  return {
    simulated,
    cluster,
    tokenWentTo,
    cutOff,
    context: { cluster, clock, services: {}, signal: new AbortController().signal },
    find: async () => await cluster.oneAddress?.refresh().then(() => cluster.nodes.map(({ name }) => name)),
    [Symbol.asyncDispose]: async () => {
      await Promise.all([cluster.close(), simulated.close()]);
    },
  };
}

describe.each(["vault", "openbao"] as const)("through a standby of %s", (product) => {
  it("the other nodes are found, and get no token", async () => {
    await using fixture = await atStandby({ product });
    expect(await fixture.find()).toEqual(["entry", "vault-0", "vault-2"]);
    const leader = await fixture.cluster.activeNode();

    expect(leader.name).toBe("vault-0");
    expect((await leader.raftConfiguration()).servers).toHaveLength(3);
    await expect(leader.stream(sysMetrics)).rejects.toMatchObject({ reason: "standby" });
    await expect(leader.seal()).rejects.toMatchObject({ reason: "standby" });
    await expect(fixture.cluster.node("vault-2").seal()).rejects.toMatchObject({ reason: "standby" });
    expect([...fixture.tokenWentTo]).toEqual(["entry"]);
    expect(fixture.simulated.calls.filter(({ method }) => method !== "GET")).toEqual([]);
  });

  it("a removed node is no longer watched, and a run in any process can still name it", async () => {
    await using fixture = await atStandby({ product });
    await fixture.find();
    await fixture.simulated.stop("vault-2");
    const leader = await fixture.cluster.activeNode();
    await leader.change({ method: "POST", path: "sys/storage/raft/remove-peer", body: { server_id: "vault-2" } });

    expect(await fixture.find()).toEqual(["entry", "vault-0"]);
    expect(await raftPeers.read(fixture.context, { node: "vault-2" })).toMatchObject({ peer_known: false, voters: 2 });

    const nodes = [{ name: "entry", address: fixture.cluster.node("entry").address }];
    await using other = await atStandby({ product }, { nodes });
    other.cluster.oneAddress?.recall(fixture.cluster.oneAddress?.survey());
    expect(other.cluster.node("vault-2").address).toBe(fixture.simulated.nodes[2]?.address);
  });

  it("no gate promises a seal that would miss its node", async () => {
    await using fixture = await atStandby({ product });
    await fixture.find();

    expect(await sealCluster.preconditions(fixture.context, { cluster: "prod" })).toContainEqual(
      expect.objectContaining({ name: "stops", ok: false }),
    );
    expect(await sealNode.preconditions(fixture.context, { node: "vault-0" })).toContainEqual(
      expect.objectContaining({ name: "address", ok: false }),
    );
  });

  it("nodes that only sealwatch cannot reach stay hidden, and a dead leader is not believed in", async () => {
    await using fixture = await atStandby({ product });
    fixture.cutOff.add("vault-2");

    expect(await fixture.find()).toEqual(["entry"]);
    expect((await fixture.cluster.activeNode()).name).toBe("entry");
    for (const name of ["vault-2", "vault-0"]) await fixture.simulated.stop(name);
    await expect(fixture.cluster.activeNode()).rejects.toMatchObject({ reason: "no-leader" });
  });
});

it("a seal is not done while a member that was never found may be unsealed", async () => {
  await using fixture = await atStandby({ product: "openbao", deadAfterMs: 0 });
  fixture.simulated.seal("vault-2");
  expect(await fixture.find()).toEqual(["entry", "vault-0"]);
  for (const name of ["vault-1", "vault-0"]) fixture.simulated.seal(name);

  expect(await probeAllSeals(fixture.context, { allowsPartial: false })).toMatchObject({ verdict: "unknown" });
});

it.each([
  ["GET", "sys/mounts", 2],
  ["PUT", "sys/seal", 2],
  ["PUT", "sys/rotate", 1],
  ["DELETE", "sys/audit/file", 1],
] as const)("behind a round robin, %s %s that meets a sealed node is sent %i time(s)", async (method, path, times) => {
  let sent = 0;
  const request = async () => {
    if (sent++ === 0) throw new FailureError({ reason: "sealed", retryable: true, message: "Vault is sealed" });
    return { statusCode: 204, headers: {}, text: "", body: undefined };
  };
  const transport = { nodeName: "lb", request } as unknown as VaultTransport;
  const repeating = repeatUntilLeader({ transport, rotation: () => ({ standbysRespond: false }) });
  await Promise.allSettled([repeating.request({ method, path, token: "operate" })]);

  expect(sent).toBe(times);
});

const [LEADER, STANDBY, NO_ROLE] = ["vault_core_active 1\n", "vault_core_active 0\n", "go_goroutines 9\n"];

it.each([
  ["a standby has just started", [STANDBY, LEADER, NO_ROLE], [LEADER, LEADER]],
  ["a filter hides the role", [NO_ROLE], [NO_ROLE, NO_ROLE]],
  ["a filter hides the role from now on", [LEADER, ...Array(40).fill(NO_ROLE)], [LEADER, NO_ROLE]],
])("behind a round robin of OpenBao, two reads take the right metrics when %s", async (_when, pages, expected) => {
  let sent = 0;
  const stream = async () => ({ headers: {}, body: ReadableStream.from([Buffer.from(pages[sent++ % pages.length])]) });
  const transport = { nodeName: "lb", stream } as unknown as VaultTransport;
  const repeating = repeatUntilLeader({ transport, rotation: () => ({ standbysRespond: true }) });
  const read = async () =>
    await new Response((await repeating.stream({ path: "sys/metrics", token: "read" })).body).text();

  expect([await read(), await read()]).toEqual(expected);
});

it.each([
  ["another cluster", "theirs", 0],
  ["a node that denies it", undefined, 1],
])("sealing through a load balancer that leads to %s ends at once", async (_what, clusterId, calls) => {
  await using fixture = await atStandby();
  const node = fixture.cluster.node("entry");
  const seal = jest.fn(async () => {
    throw new FailureError({ reason: "denied", retryable: false, message: "cannot seal: permission denied" });
  });
  const health = async () => ({ ...(await node.health()), ...(clusterId && { clusterId }) });

  await expect(sealThroughBalancer(fixture.context, { ...node, health, seal })).rejects.toThrow("cannot seal");
  expect(seal).toHaveBeenCalledTimes(calls);
});

it("sealing through a balancer queries again after a response without a cluster id", async () => {
  await using fixture = await atStandby();
  const node = fixture.context.cluster.node("entry");
  const seal = jest.fn(async () => {
    throw new FailureError({ reason: "denied", retryable: false, message: "cannot seal" });
  });
  const health = jest.fn(async () => await node.health());
  health.mockResolvedValueOnce({ ...(await node.health()), clusterId: undefined });

  await expect(sealThroughBalancer(fixture.context, { ...node, health, seal })).rejects.toThrow("cannot seal");
  expect([health.mock.calls.length, seal.mock.calls.length]).toEqual([2, 1]);
});

it("another cluster gets no token and supplies no nodes", async () => {
  await using fixture = await atStandby({}, { clusterId: "ours" });

  expect(await fixture.find()).toEqual(["entry"]);
  expect(fixture.tokenWentTo.size).toBe(0);
});

it("without raft a stopped node is missed for an hour, and then forgotten", async () => {
  await using fixture = await atStandby({ storage: "consul" });
  await fixture.find();
  await fixture.simulated.stop("vault-2");

  for (let halfMinute = 0; halfMinute < 120; halfMinute++) expect(await fixture.find()).toContain("vault-2");
  expect(await fixture.find()).toEqual(["entry", "vault-0"]);
});

it.each([
  ["https://10.0.0.7:8200", true],
  ["https://vault-1.internal:8200/", true],
  ["http://10.0.0.7:8200", false],
  ["https://10.0.0.7:8200/admin?", false],
  ["https://user:secret@10.0.0.7:8200", false],
  ["https://169.254.0.1", false],
  ["https://[fe80::1]:8200", false],
  ["https://127.1:8200", false],
  ["https://localhost:8200", false],
  ["unix:///run/vault.sock", false],
  ["", false],
])("an advertised address %j may be queried: %s", (address, isSafe) => {
  expect(isSafeToProbe(address, "https://vault.example")).toBe(isSafe);
});
