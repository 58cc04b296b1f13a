import { afterEach, beforeEach, describe, expect, it, jest } from "@jest/globals";
import type { ActionContext } from "../../src/actions/action.ts";
import { actions, checks } from "../../src/actions/registry.ts";
import { FailureError } from "../../src/lib/failure.ts";
import type { Effect } from "../../src/runs/engine/effects.ts";
import { executeEffect, type EffectDeps } from "../../src/runs/runner/execute-effect.ts";
import type { VaultRequest, VaultResponse, VaultTransport } from "../../src/vault/call.ts";
import type { VaultCluster } from "../../src/vault/cluster.ts";
import { createVaultCluster } from "../../src/vault/create-cluster.ts";
import { exampleOf } from "../support/contracts/action-examples.ts";
import { fakeResponse, fakeStream } from "./fake-responses.ts";
import { createFakeServices } from "./fake-services.ts";

/** The runner allows a read 10 s. A check must need less, to leave a margin for people and for a busy machine. */
const ENOUGH_MS = 6000;
/** It polls three times in five seconds, and a hanging node delays the last poll. */
const LONGER_LIMITS_MS: Readonly<Record<string, number>> = { "vault.stability": 8000 };
const FROZEN = "vault-2";
const NAMES = ["vault-0", "vault-1", FROZEN];
/**
 * These checks need the frozen node itself, so they must fail within the limit. All others get their result from the
 * other nodes.
 */
const FAILING = ["vault.caught-up", "vault.key-status", "vault.seal-status"];

/*
 * Uses the real cluster client with fake transports. `vault-2` accepts every call and never responds, until the call
 * times out or is aborted. Jest's fake timers mean that no real time passes.
 */
describe("a node that accepts connections and never responds", () => {
  beforeEach(() => {
    jest.useFakeTimers();
  });

  afterEach(() => {
    jest.useRealTimers();
  });

  it("can be evaluated for removal within 6 s, including the runner's identity check", async () => {
    const call = { name: "vault.raft-remove-peer", with: { node: FROZEN } };
    const result = await within(
      ENOUGH_MS,
      async (context) => await executeEffect(effect({ type: "preconditions", call }), deps(context)),
    );
    expect(result).toMatchObject({ type: "record-preconditions", outcome: { ok: true, value: { clusterId: "id-1" } } });
    const { preconditions } = (
      result as unknown as { outcome: { value: { preconditions: { name: string; ok: boolean }[] } } }
    ).outcome.value;
    expect(preconditions.filter(({ ok }) => !ok)).toEqual([]);
    expect(preconditions.map(({ name }) => name)).toContain("silent");
  });

  const reads = [...checks.values()].map((check) => ({ name: check.name, with: exampleOf(check) }));

  it.each(reads)("lets $name return in time", async (call) => {
    const result = await within(
      LONGER_LIMITS_MS[call.name] ?? ENOUGH_MS,
      async (context) => await executeEffect(effect({ type: "read", call }), deps(context)),
    );
    expect(result).toMatchObject({ type: "record-check", outcome: { ok: !FAILING.includes(call.name) } });
  });

  it("costs the probe of its removal less than 6 s", async () => {
    const action = actions.get("vault.raft-remove-peer");
    const probe = await within(ENOUGH_MS, async (context) => await action?.probe(context, { node: FROZEN }, { at: 0 }));
    expect(probe).toMatchObject({ verdict: "not-done" });
  });
});

async function within<T>(
  milliseconds: number,
  operation: (context: ActionContext) => Promise<T>,
): Promise<T | "still hanging"> {
  const context = {
    cluster: cluster(),
    clock: { now: () => 0 },
    signal: new AbortController().signal,
    services: createFakeServices([], false),
  };
  const pending = operation(context);
  const late = new Promise<"still hanging">((resolve) => {
    setTimeout(() => resolve("still hanging"), milliseconds);
  });
  const first = Promise.race([pending, late]);
  await jest.advanceTimersByTimeAsync(milliseconds);
  return await first;
}

function effect(partial: {
  readonly type: "read" | "preconditions";
  readonly call: { name: string; with: object };
}): Effect {
  return { ...partial, key: "k", step: "s" } as Effect;
}

function deps(context: ActionContext): EffectDeps {
  const nobody = async () => await Promise.reject(new Error("reading takes no lock and changes nothing"));
  const run = { id: "run-1", epoch: 1, cluster: "prod" };
  return { checks, actions, context, holder: "host:1:x", run, locks: { acquire: nobody }, authorizeCall: nobody };
}

function cluster(): VaultCluster {
  const nodes = NAMES.map((name) => ({ name, address: `https://${name}.example:8200` }));
  return createVaultCluster(
    { name: "prod", product: "auto", clusterId: "id-1", nodes, tls: {}, operatorToken: { env: "OPERATOR" } },
    {
      env: { OPERATOR: "a token that these transports do not send" },
      identityMemory: { load: () => undefined, save: () => {} },
      transportFor: ({ name, address }) => transport(name, address),
    },
  );
}

function transport(nodeName: string, address: string): VaultTransport {
  return {
    nodeName,
    address,
    close: async () => {},
    stream: async (request) => {
      if (nodeName === FROZEN) await hang({ ...request, method: "GET" });
      return { headers: {}, body: fakeStream(request.path) };
    },
    probeListener: async () => await Promise.reject(new Error("nobody looks at the listener")),
    request: async (request) => {
      const result = nodeName === FROZEN ? await hang(request) : bodyOf(nodeName, request);
      return { statusCode: 200, headers: {}, text: "", body: result } satisfies VaultResponse;
    },
  };
}

async function hang({ timeoutMs = 5000, signal }: VaultRequest): Promise<never> {
  return await new Promise((_resolve, reject) => {
    const end = (): void => reject(new FailureError({ reason: "timeout", retryable: true, message: "no answer" }));
    setTimeout(end, timeoutMs);
    signal?.addEventListener("abort", end);
  });
}

function bodyOf(name: string, { path, body }: VaultRequest): unknown {
  const active = name === "vault-0";
  switch (path) {
    case "sys/seal-status":
      return { type: "shamir", initialized: true, sealed: false, t: 2, n: 3, progress: 0, nonce: "", migration: false };
    case "sys/health":
      return {
        initialized: true,
        sealed: false,
        standby: !active,
        server_time_utc: 0,
        version: "2.7.2",
        cluster_id: "id-1",
        cluster_name: "c",
      };
    case "sys/leader":
      return { ha_enabled: true, is_self: active, raft_committed_index: 9, raft_applied_index: 9 };
    case "sys/storage/raft/configuration":
      return {
        data: {
          config: {
            index: 0,
            servers: NAMES.map((id) => ({ node_id: id, address: `${id}:8201`, voter: true, leader: id === name })),
          },
        },
      };
    case "sys/storage/raft/autopilot/state":
      return {
        data: {
          healthy: false,
          failure_tolerance: 0,
          leader: "vault-0",
          servers: Object.fromEntries(NAMES.map(serverOf)),
        },
      };
    case "sys/leases/count":
      return { data: { lease_count: 0, counts: {} } };
    case "sys/capabilities-self":
      return {
        data: Object.fromEntries((body as { paths: string[] }).paths.map((requested) => [requested, ["update"]])),
      };
    default:
      return fakeResponse(path, body);
  }
}

function serverOf(id: string): [string, object] {
  const healthy = id !== FROZEN;
  return [
    id,
    {
      id,
      name: id,
      address: `${id}:8201`,
      node_status: "alive",
      last_contact: healthy ? "0s" : "1m0s",
      last_term: 2,
      last_index: 9,
      healthy,
      stable_since: "2026-01-01T00:00:00Z",
      status: "voter",
    },
  ];
}
