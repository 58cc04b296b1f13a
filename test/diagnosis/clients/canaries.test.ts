import { describe, expect, it } from "@jest/globals";
import { createPollCluster } from "../../../src/app/diagnose.ts";
import { systemTimers } from "../../../src/app/system.ts";
import { Clients } from "../../../src/config/sections/clients.ts";
import { createDiagnosis } from "../../../src/diagnosis/diagnosis.ts";
import { Secret } from "../../../src/lib/secret.ts";
import { startSimulatedCluster } from "../../../src/sandbox/vault/simulated-cluster.ts";
import { createVaultCluster } from "../../../src/vault/create-cluster.ts";
import { textWith } from "../../support/text-matchers.ts";

const auth = { method: "approle", roleId: "canary", secretId: { env: "SECRET" } };

async function start(stack, clientsOf, { logsIn = true } = {}) {
  const state = { now: Date.now(), secret: "right" };
  const clock = { now: () => state.now };
  const server = stack.use(await startSimulatedCluster({ clock }));
  const rules = [{ path: "sys/key-status", capabilities: ["read"] }];
  server.logins.allow({ mount: "approle", role: "canary", secret: "right", ttlSeconds: 3600, rules });
  const login = { clock, timers: systemTimers, random: () => 0, readSecret: async () => new Secret(state.secret) };
  const clients = Clients.parse(await clientsOf(server));
  const cluster = createVaultCluster(
    { name: "prod", product: "auto", nodes: server.nodes.slice(0, 2), tls: {}, token: { env: "TOKEN" }, clients },
    {
      identityMemory: { load: () => undefined, save: () => {} },
      env: { TOKEN: server.rootToken },
      ...(logsIn && { login }),
    },
  );
  stack.defer(cluster.close);
  const diagnose = createPollCluster(createDiagnosis(), clock);
  const poll = async (afterMs = 0) => {
    state.now += afterMs;
    const { problems, unknown } = await diagnose(cluster, { signal: new AbortController().signal });
    const isOurs = ({ name }) => ["canary-failing", "balancer-down"].includes(name);
    return [
      ...problems.filter(isOurs).map(({ name, node, detail }) => `${name} ${node}: ${detail}`),
      ...unknown.filter(isOurs).map(({ name }) => `${name} unknown`),
    ];
  };
  return { server, cluster, state, poll };
}

describe("a canary", () => {
  it("logs in at its own interval, leaves no token, and fails only at the second refusal", async () => {
    await using stack = new AsyncDisposableStack();
    const { server, cluster, state, poll } = await start(stack, () => ({
      canaries: [{ name: "shop", auth, read: "/v1/sys/key-status" }],
    }));

    expect(await poll()).toEqual([]);
    state.secret = "wrong";
    expect(await poll(15_000)).toEqual([]);
    expect(await poll(45_000)).toEqual(["canary-failing unknown"]);
    expect(await poll(15_000)).toEqual([expect.stringMatching(/^canary-failing shop: .*login was refused/u)]);
    state.secret = "right";
    expect(await poll(15_000)).toEqual([]);
    await cluster.close();
    expect(server.logins.living()).toEqual([]);
  });

  it("names the path that it may not read", async () => {
    await using stack = new AsyncDisposableStack();
    const { poll } = await start(stack, () => ({ canaries: [{ name: "shop", auth, read: "sys/audit" }] }));

    await poll();
    expect(await poll(15_000)).toEqual([expect.stringContaining("shop: cannot read sys/audit")]);
  });

  it("is unknown to a command that does not log in", async () => {
    await using stack = new AsyncDisposableStack();
    const { poll } = await start(stack, () => ({ canaries: [{ name: "shop", auth }] }), { logsIn: false });

    expect(await poll()).toEqual(["canary-failing unknown"]);
  });
});

describe("the client address", () => {
  it("is a problem when it reaches no unsealed node", async () => {
    await using stack = new AsyncDisposableStack();
    const { server, poll } = await start(stack, ({ nodes }) => ({ address: nodes[2].address }));

    expect(await poll()).toEqual([]);
    server.seal("vault-2");
    expect(await poll()).toEqual([textWith("balancer-down client-address", "sealed")]);
    await server.stop("vault-2");
    expect(await poll()).toEqual([textWith("balancer-down client-address", server.nodes[2].address)]);
  });

  it("is a problem when it reaches another cluster", async () => {
    await using stack = new AsyncDisposableStack();
    const other = stack.use(await startSimulatedCluster({ clock: { now: () => Date.now() }, nodes: 1 }));
    const { poll } = await start(stack, () => ({ address: other.nodes[0].address }));

    expect(await poll()).toEqual([textWith("balancer-down client-address", "another cluster")]);
  });
});

describe("the configuration of clients", () => {
  it.each([
    { tokens: [{ name: "shop", accessor: `hvs.${"A".repeat(24)}` }] },
    { canaries: [{ name: "shop" }] },
    { canaries: [{ name: "shop", token: { env: "T" } }] },
    { canaries: [{ name: "shop", auth, token: { env: "T" }, read: "a/b" }] },
    { canaries: [{ name: "shop", auth, read: "secret/../sys/seal" }] },
    { pkiMounts: ["*"] },
  ])("refuses %j", (clients) => {
    expect(Clients.safeParse(clients).success).toBe(false);
  });
});
