import { describe, expect, it } from "@jest/globals";
import type { Timestamp } from "../../../src/lib/clock.ts";
import { startSimulatedCluster, type SimulatedCluster } from "../../../src/sandbox/vault/simulated-cluster.ts";
import type { SimulationOptions } from "../../../src/sandbox/vault/state.ts";

const START: Timestamp = Date.UTC(2026, 10, 22, 3);

describe("unsealing", () => {
  it("takes distinct shares on each node apart, and forgets them all when one is wrong", async () => {
    await using fixture = await start({ shares: 5, threshold: 3 });
    const { cluster } = fixture;
    cluster.seal("vault-1");
    const [first = "", second = "", third = ""] = cluster.unsealKeys;
    const wrong = Buffer.alloc(33, 7).toString("base64");

    expect(await give(fixture, "vault-1", first)).toMatchObject({ status: 200, body: { sealed: true, progress: 1 } });
    expect(await give(fixture, "vault-1", first)).toMatchObject({ status: 200, body: { progress: 1 } });
    expect(await give(fixture, "vault-1", second)).toMatchObject({ body: { progress: 2, nonce: expect.any(String) } });
    expect(await give(fixture, "vault-1", wrong)).toMatchObject({ status: 400 });
    expect(await get(fixture, "vault-1", "sys/seal-status")).toMatchObject({ body: { progress: 0, nonce: "" } });

    await give(fixture, "vault-1", first);
    expect(await call(fixture, "vault-1", "PUT", "sys/unseal", { reset: true })).toMatchObject({
      body: { progress: 0 },
    });
    for (const share of [first, second]) await give(fixture, "vault-1", share);
    expect(await give(fixture, "vault-1", third)).toMatchObject({ status: 200, body: { sealed: false, progress: 0 } });
  });

  it("refuses what is no share", async () => {
    await using fixture = await start();
    fixture.cluster.seal("vault-1");
    expect(await give(fixture, "vault-1", "AAAA")).toMatchObject({
      status: 400,
      body: { errors: ["invalid key: key is shorter than minimum 16 bytes"] },
    });
    expect(await call(fixture, "vault-1", "PUT", "sys/unseal", {})).toMatchObject({ status: 400 });
  });

  it("is done by the KMS at a restart, unless it is gone, and never undoes a seal by hand", async () => {
    await using fixture = await start({ sealType: "awskms" });
    const { cluster } = fixture;
    cluster.setKms(false);
    await cluster.stop("vault-2");
    await cluster.start("vault-2");
    cluster.seal("vault-1");
    expect(await get(fixture, "vault-2", "sys/seal-status")).toMatchObject({
      body: { type: "awskms", sealed: true, recovery_seal: true },
    });
    expect(await give(fixture, "vault-2", cluster.unsealKeys[0] ?? "")).toMatchObject({ status: 200 });
    expect(await give(fixture, "vault-2", cluster.unsealKeys[1] ?? "")).toMatchObject({ status: 500 });

    cluster.setKms(true);

    expect(await get(fixture, "vault-2", "sys/health")).toMatchObject({ status: 429 });
    expect(await get(fixture, "vault-1", "sys/health")).toMatchObject({ status: 503 });
    await cluster.stop("vault-1");
    await cluster.start("vault-1");
    expect(await get(fixture, "vault-1", "sys/health")).toMatchObject({ status: 429 });
  });
});

describe("leadership", () => {
  it("is vacant for as long as an election takes", async () => {
    await using fixture = await start({ electionMs: 2000 });
    const former = fixture.cluster.leader() ?? "";
    fixture.cluster.seal(former);

    fixture.pass(1999);
    expect(fixture.cluster.leader()).toBeUndefined();
    fixture.pass(1);
    expect(fixture.cluster.leader()).not.toBe(former);
    expect(fixture.cluster.leader()).toBeDefined();
  });

  it("is given up by sys/step-down, and comes back to a lone node only after a while", async () => {
    await using three = await start();
    const former = three.cluster.leader() ?? "";
    expect(await call(three, former, "PUT", "sys/step-down")).toMatchObject({ status: 204 });
    expect(three.cluster.leader()).not.toBe(former);

    await using lone = await start({ nodes: 1 });
    await call(lone, "vault-0", "PUT", "sys/step-down");
    lone.pass(9999);
    expect(lone.cluster.leader()).toBeUndefined();
    lone.pass(1);
    expect(lone.cluster.leader()).toBe("vault-0");
  });

  it("goes to the node with the longest log, not to the first one", async () => {
    await using fixture = await start();
    await fixture.cluster.stop("vault-0");
    expect(fixture.cluster.leader()).toBe("vault-1");
    await fixture.cluster.stop("vault-1");
    expect(fixture.cluster.leader()).toBeUndefined();

    await fixture.cluster.start("vault-0");
    fixture.cluster.unseal("vault-0");

    expect(fixture.cluster.leader()).toBe("vault-2");
  });

  it("is lost by a frozen leader, which responds to pending requests when it is thawed", async () => {
    await using fixture = await start();
    fixture.cluster.freeze("vault-0");
    expect(fixture.cluster.leader()).toBe("vault-1");

    const response = get(fixture, "vault-0", "sys/leader");
    fixture.cluster.thaw("vault-0");

    expect(await response).toMatchObject({
      status: 200,
      body: { is_self: false, leader_address: addressOf(fixture, "vault-1") },
    });
  });

  it("needs a majority of the members that are left after a removal", async () => {
    await using fixture = await start();
    await fixture.cluster.stop("vault-1");
    await fixture.cluster.stop("vault-2");
    expect(fixture.cluster.leader()).toBeUndefined();
    await fixture.cluster.start("vault-1");
    fixture.cluster.unseal("vault-1");
    const leader = fixture.cluster.leader() ?? "";
    await call(fixture, leader, "POST", "sys/storage/raft/remove-peer", { server_id: "vault-2" });

    await fixture.cluster.stop("vault-1");

    expect(fixture.cluster.leader()).toBeUndefined();
  });
});

describe("autopilot", () => {
  it("calls an unreachable server unhealthy after its time, and tolerates one failure less", async () => {
    await using fixture = await start({ deadAfterMs: 10_000 });
    await fixture.cluster.stop("vault-2");

    fixture.pass(10_000);
    expect(await autopilot(fixture)).toMatchObject({ healthy: true, failure_tolerance: 1 });
    fixture.pass(1);
    const state = await autopilot(fixture);
    expect(state).toMatchObject({ healthy: false, failure_tolerance: 0 });
    expect(state.servers["vault-2"]).toMatchObject({ healthy: false, status: "voter", last_contact: "10.001s" });

    await fixture.cluster.start("vault-2");
    fixture.cluster.unseal("vault-2");
    expect(await autopilot(fixture)).toMatchObject({ healthy: true, failure_tolerance: 1 });
  });
});

describe("membership", () => {
  it("lets a node come back empty, join, unseal and get its vote after a while", async () => {
    await using fixture = await start({ stabilizationMs: 10_000 });
    const { cluster } = fixture;
    await cluster.stop("vault-2");
    expect(() => cluster.removeData("vault-1")).toThrow("vault-1 runs: stop it before its data is removed");
    cluster.removeData("vault-2");
    await cluster.start("vault-2");
    expect(await get(fixture, "vault-2", "sys/health")).toMatchObject({ status: 501, body: { initialized: false } });
    expect(await get(fixture, "vault-2", "sys/init")).toMatchObject({ status: 200, body: { initialized: false } });
    await call(fixture, "vault-0", "POST", "sys/storage/raft/remove-peer", { server_id: "vault-2" });

    cluster.rejoin("vault-2");
    cluster.unseal("vault-2");

    const voter = async (): Promise<unknown> => (await autopilot(fixture)).servers["vault-2"]?.status;
    expect(await voter()).toBe("non-voter");
    fixture.pass(10_000);
    expect(await voter()).toBe("voter");
    expect(() => cluster.rejoin("vault-2")).toThrow("vault-2 still has data: remove it first");
  });

  it("starts a node with another version, which it and autopilot say, and the others do not", async () => {
    await using fixture = await start();
    const { cluster } = fixture;
    await cluster.stop("vault-2");
    cluster.setVersion("vault-2", "2.8.0");
    await cluster.start("vault-2");
    cluster.unseal("vault-2");

    for (const path of ["sys/health", "sys/seal-status"]) {
      expect(await get(fixture, "vault-2", path)).toMatchObject({ body: { version: "2.8.0" } });
      expect(await get(fixture, "vault-1", path)).toMatchObject({ body: { version: "2.7.2" } });
    }
    expect((await autopilot(fixture)).servers).toMatchObject({
      "vault-1": { version: "2.7.2" },
      "vault-2": { version: "2.8.0" },
    });
  });

  it("makes an empty node a cluster of its own, and a restored snapshot seals it and gives it its old name back", async () => {
    await using fixture = await start();
    const { cluster } = fixture;
    const clusterId = async (): Promise<unknown> => (await get(fixture, "vault-0", "sys/health")).body;
    for (const { name } of cluster.nodes) await cluster.stop(name);
    cluster.removeData("vault-0");
    await cluster.start("vault-0");

    cluster.initialize("vault-0");
    expect(cluster.leader()).toBe("vault-0");
    expect(await clusterId()).toMatchObject({
      sealed: false,
      cluster_id: expect.not.stringMatching(cluster.clusterId),
    });
    expect(() => cluster.initialize("vault-0")).toThrow("vault-0 still has data: remove it first");

    cluster.restore("vault-0", "own");
    expect(await clusterId()).toMatchObject({ sealed: true });
    cluster.unseal("vault-0");
    expect(await clusterId()).toMatchObject({ sealed: false, cluster_id: cluster.clusterId });

    cluster.restore("vault-0", "other");
    cluster.unseal("vault-0");
    expect(await clusterId()).toMatchObject({ cluster_id: expect.not.stringMatching(cluster.clusterId) });
  });

  it("removes a live node without notifying it: OpenBao's goes on as a standby, Vault's shuts itself", async () => {
    await using openbao = await start();
    await call(openbao, "vault-0", "POST", "sys/storage/raft/remove-peer", { server_id: "vault-2" });
    expect(await get(openbao, "vault-2", "sys/health")).toMatchObject({ status: 429, body: { sealed: false } });

    await using vault = await start({ product: "vault" });
    await call(vault, "vault-0", "POST", "sys/storage/raft/remove-peer", { server_id: "vault-2" });
    expect(await get(vault, "vault-2", "sys/health")).toMatchObject({
      status: 530,
      body: { removed_from_cluster: true },
    });
  });
});

describe("HashiCorp's Vault", () => {
  it("has keys in sys/health that OpenBao has not, and 474 for a standby that misses its leader for 10 s", async () => {
    await using fixture = await start({ product: "vault", electionMs: 2000 });
    const health = async (): Promise<NodeResponse> => await get(fixture, "vault-1", "sys/health");
    expect(await health()).toMatchObject({
      status: 429,
      body: { performance_standby: false, removed_from_cluster: false, ha_connection_healthy: true },
    });
    await fixture.cluster.stop("vault-0");
    await fixture.cluster.stop("vault-2");
    const lost = { ha_connection_healthy: false, last_request_forwarding_heartbeat_ms: 10_000 };

    fixture.pass(9999);
    expect(await health()).toMatchObject({ status: 429, body: { ha_connection_healthy: true } });
    fixture.pass(1);
    expect(await health()).toMatchObject({ status: 474, body: lost });

    await fixture.cluster.stop("vault-1");
    await fixture.cluster.start("vault-1");
    fixture.cluster.unseal("vault-1");
    expect(await health()).toMatchObject({ status: 429 });
    fixture.pass(10_000);
    expect(await health()).toMatchObject({ status: 474, body: lost });
  });

  it("misses no leader after it lost the lead itself, and redirects nobody then", async () => {
    await using fixture = await start({ product: "vault" });
    await fixture.cluster.stop("vault-1");
    await fixture.cluster.stop("vault-2");
    fixture.pass(60_000);

    const health = await get(fixture, "vault-0", "sys/health");

    expect(health.status).toBe(429);
    expect(health.body).not.toHaveProperty("ha_connection_healthy");
    expect(await get(fixture, "vault-0", "sys/leader")).toMatchObject({ body: { is_self: false, leader_address: "" } });
    expect(await get(fixture, "vault-0", "sys/mounts")).toMatchObject({ status: 500 });
    expect(await get(fixture, "vault-0", "sys/metrics")).toMatchObject({ status: 503 });
  });

  it("takes no key share on a node that was removed", async () => {
    await using fixture = await start({ product: "vault" });
    await call(fixture, "vault-0", "POST", "sys/storage/raft/remove-peer", { server_id: "vault-2" });
    expect(await give(fixture, "vault-2", fixture.cluster.unsealKeys[0] ?? "")).toMatchObject({ status: 500 });
  });

  it("redirects a standby's metrics, and does not seal a standby", async () => {
    await using fixture = await start({ product: "vault" });
    const metrics = await get(fixture, "vault-1", "sys/metrics?format=prometheus");
    expect(metrics).toMatchObject({ status: 307, location: `${addressOf(fixture, "vault-0")}/v1/sys/metrics` });
    expect(await call(fixture, "vault-1", "PUT", "sys/seal")).toMatchObject({ status: 500 });
  });
});

describe("tokens", () => {
  it("may do what their rules say and what every token may, and nothing else", async () => {
    await using fixture = await start();
    fixture.cluster.policy("s.few", [
      { path: "sys/storage/raft/*", capabilities: ["read"] },
      { path: "sys/storage/raft/remove-peer", capabilities: [] },
      { path: "sys/step-down", capabilities: ["update"] },
    ]);
    const few = async (method: string, path: string, body?: unknown): Promise<number> =>
      (await call(fixture, "vault-0", method, path, body, "s.few")).status;

    expect(await few("GET", "sys/storage/raft/configuration")).toBe(200);
    expect(await few("POST", "sys/storage/raft/remove-peer", { server_id: "x" })).toBe(403);
    // It has update, and lacks sudo.
    expect(await few("PUT", "sys/step-down")).toBe(403);
    expect(await few("GET", "sys/metrics")).toBe(403);
    expect(await few("GET", "auth/token/lookup-self")).toBe(200);
    expect(
      await call(fixture, "vault-0", "POST", "sys/capabilities-self", { paths: ["sys/seal"] }, "s.few"),
    ).toMatchObject({
      body: { "sys/seal": ["deny"], data: { "sys/seal": ["deny"] } },
    });
    expect(await call(fixture, "vault-0", "GET", "sys/metrics", undefined, "")).toMatchObject({ status: 403 });
  });
});

describe("what it does not know", () => {
  it.each([
    { method: "GET", path: "nonsense", status: 404, error: 'no handler for route "nonsense". route entry not found.' },
    { method: "GET", path: "sys/nonsense", status: 404, error: "1 error occurred:\n\t* unsupported path\n\n" },
    { method: "GET", path: "sys/leases/count", status: 404, error: undefined },
    { method: "POST", path: "sys/storage/raft/remove-peer", status: 400, error: "no server id provided" },
  ])("handles $method $path as Vault does", async ({ method, path, status, error }) => {
    await using fixture = await start();
    const errors = error === undefined ? [] : [error];
    const body = method === "GET" ? undefined : {};
    expect(await call(fixture, "vault-0", method, path, body)).toMatchObject({ status, body: { errors } });
  });

  it("responds with 405 to a verb that sys/health does not take, and 400 to another format of the metrics", async () => {
    await using fixture = await start();
    expect(await call(fixture, "vault-0", "DELETE", "sys/health")).toMatchObject({ status: 405 });
    expect(await get(fixture, "vault-0", "sys/metrics?format=json")).toMatchObject({
      status: 400,
      body: 'metric response format "json" unknown',
    });
  });
});

describe("faults", () => {
  it("drops the response after the effect, and before it", async () => {
    await using fixture = await start();
    const members = async (): Promise<number> =>
      (await get(fixture, "vault-0", "sys/storage/raft/configuration")).body.data.config.servers.length;
    const path = "sys/storage/raft/remove-peer";
    const broken = { cause: expect.objectContaining({ code: "UND_ERR_SOCKET" }) };

    fixture.cluster.failNext(path, "drop-before");
    await expect(call(fixture, "vault-0", "POST", path, { server_id: "vault-1" })).rejects.toMatchObject(broken);
    expect(await members()).toBe(3);
    fixture.cluster.failNext(path, "drop-after-effect");
    await expect(call(fixture, "vault-0", "POST", path, { server_id: "vault-2" })).rejects.toMatchObject(broken);

    expect(await members()).toBe(2);
    fixture.cluster.failNext(path, "500");
    expect(await call(fixture, "vault-0", "POST", path, { server_id: "vault-1" })).toMatchObject({ status: 500 });
    expect(await members()).toBe(2);
  });

  it("fails every request to a path until the fault is cleared", async () => {
    await using fixture = await start();

    fixture.cluster.failEvery("sys/leader", "500");
    for (const node of ["vault-0", "vault-0", "vault-1"])
      expect(await get(fixture, node, "sys/leader")).toMatchObject({ status: 500 });
    fixture.cluster.failEvery("sys/leader");

    expect(await get(fixture, "vault-0", "sys/leader")).toMatchObject({ status: 200 });
  });

  it("refuses connections while stopped, on the same address after", async () => {
    await using fixture = await start();
    await fixture.cluster.stop("vault-1");
    await expect(get(fixture, "vault-1", "sys/health")).rejects.toMatchObject({
      cause: expect.objectContaining({ code: "ECONNREFUSED" }),
    });
    await fixture.cluster.start("vault-1");
    expect(await get(fixture, "vault-1", "sys/health")).toMatchObject({ status: 503 });
  });

  it("keeps a log of calls without tokens", async () => {
    await using fixture = await start();
    await get(fixture, "vault-1", "sys/metrics?format=prometheus");
    expect(fixture.cluster.calls).toEqual([{ method: "GET", path: "sys/metrics", node: "vault-1" }]);
  });

  it("counts leases as configured", async () => {
    await using fixture = await start();
    fixture.cluster.setLeases({ total: 70_000, irrevocable: { auth_token_1: 3, database_2: 4 } });
    expect(await get(fixture, "vault-0", "sys/leases/count?type=irrevocable")).toMatchObject({
      body: { data: { lease_count: 7, counts: { auth_token_1: 3, database_2: 4 } } },
    });
    const { body } = await get(fixture, "vault-0", "sys/metrics?format=prometheus");
    expect(body).toContain("\nvault_expire_num_leases 70000\n");
    expect((await get(fixture, "vault-1", "sys/metrics?format=prometheus")).body).not.toContain(
      "vault_expire_num_leases",
    );
  });

  it("responds late while a latency is set, and at once afterwards", async () => {
    await using fixture = await start();
    fixture.cluster.setLatency(3_600_000);
    const address = `${addressOf(fixture, "vault-0")}/v1/sys/health`;
    await expect(fetch(address, { signal: AbortSignal.timeout(30) })).rejects.toThrow("aborted due to timeout");
    fixture.cluster.setLatency(0);
    expect(await get(fixture, "vault-0", "sys/health")).toMatchObject({ status: 200 });
  });
});

type Fixture = AsyncDisposable & { readonly cluster: SimulatedCluster; readonly pass: (milliseconds: number) => void };

// oxlint-disable-next-line typescript/no-explicit-any -- the tests look into answers of many shapes.
type NodeResponse = { readonly status: number; readonly location: string | undefined; readonly body: any };

async function start(options: Partial<SimulationOptions> = {}): Promise<Fixture> {
  let now = START;
  const cluster = await startSimulatedCluster({ ...options, clock: { now: () => now } });
  return {
    cluster,
    pass: (milliseconds) => {
      now += milliseconds;
    },
    [Symbol.asyncDispose]: cluster.close,
  };
}

async function call(
  { cluster }: Fixture,
  node: string,
  method: string,
  path: string,
  body?: unknown,
  token = cluster.rootToken,
): Promise<NodeResponse> {
  const response = await fetch(`${addressOf({ cluster }, node)}/v1/${path}`, {
    method,
    redirect: "manual",
    headers: { "x-vault-token": token, connection: "close" },
    ...(body === undefined ? {} : { body: JSON.stringify(body) }),
  });
  const text = await response.text();
  const isJson = text.startsWith("{");
  return {
    status: response.status,
    location: response.headers.get("location") ?? undefined,
    body: isJson ? JSON.parse(text) : text,
  };
}

async function get(fixture: Fixture, node: string, path: string): Promise<NodeResponse> {
  return await call(fixture, node, "GET", path);
}

async function give(fixture: Fixture, node: string, key: string): Promise<NodeResponse> {
  return await call(fixture, node, "PUT", "sys/unseal", { key });
}

async function autopilot(fixture: Fixture): Promise<{
  readonly servers: Readonly<Record<string, { readonly status: string }>>;
}> {
  const leader = fixture.cluster.leader() ?? "";
  return (await get(fixture, leader, "sys/storage/raft/autopilot/state")).body.data;
}

function addressOf({ cluster }: Pick<Fixture, "cluster">, name: string): string {
  return cluster.nodes.find((node) => node.name === name)?.address ?? "no such node";
}
