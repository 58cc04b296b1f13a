import { describe, expect, it } from "@jest/globals";
import { systemClock, systemTimers } from "../../src/app/system.ts";
import { probeNode } from "../../src/diagnosis/observation/probe-nodes.ts";
import { startSimulatedCluster } from "../../src/sandbox/vault/simulated-cluster.ts";
import { withKeepAlive } from "../../src/vault/keep-alive.ts";
import { createVaultNode } from "../../src/vault/node.ts";
import { createVaultTransport } from "../../src/vault/transport.ts";
import { startRelay } from "../support/relay.ts";

/** Starts the fixture and polls once. Unless `isImpatient` is set, no timer fires, however slow the machine is. */
async function start({ isImpatient = false } = {}) {
  const held = new AsyncDisposableStack();
  const vault = held.use(await startSimulatedCluster({ clock: systemClock, nodes: 1 }));
  const relay = held.use(await startRelay(vault.nodes[0]?.address ?? ""));
  const time = { now: 0 };
  const clock = { now: () => time.now };
  const transport = withKeepAlive(
    (idleMs) => createVaultTransport({ node: { name: "vault-0", address: relay.address }, tokens: {}, idleMs }),
    { clock, timers: isImpatient ? systemTimers : { after: () => () => undefined } },
  );
  held.defer(transport.close);
  const poll = async () =>
    await probeNode(createVaultNode(transport, "vault-0"), { clock, call: { timeoutMs: 20_000 } });
  await poll();
  return { relay, transport, time, poll, [Symbol.asyncDispose]: async () => await held.disposeAsync() };
}

describe("keep-alive connections", () => {
  it("leave a poll only the new connection of its probe, until they are ten minutes old", async () => {
    await using fixture = await start();
    await fixture.poll();
    expect(fixture.relay.connections()).toBe(4 + 1);
    fixture.time.now = 601_000;
    await fixture.poll();
    expect(fixture.relay.connections()).toBe(4 + 1 + 4);
  });

  it.each(["silently", "with a reset"] as const)("are no fault of the node when they are dropped %s", async (how) => {
    await using fixture = await start({ isImpatient: how === "silently" });
    fixture.relay.forget(how);
    expect(await fixture.poll()).toMatchObject({ state: "active", refusals: [] });
  });

  it("do not hide that a node refuses new ones", async () => {
    await using fixture = await start();
    fixture.relay.refuseNew();
    expect(await fixture.poll()).toMatchObject({ state: "unreachable" });
  });

  it("carry no change", async () => {
    await using fixture = await start();
    await fixture.transport.request({
      method: "PUT",
      path: "sys/unseal",
      token: "none",
      body: { reset: true },
      accept: [400],
    });
    expect(fixture.relay.connections()).toBe(4 + 1);
  });
});
