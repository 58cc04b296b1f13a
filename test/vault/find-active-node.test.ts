import { describe, expect, it } from "@jest/globals";
import { FailureError, type FailureReason } from "../../src/lib/failure.ts";
import { findActiveNode } from "../../src/vault/active-node.ts";
import type { CallOptions } from "../../src/vault/call.ts";
import type { VaultNode } from "../../src/vault/node.ts";
import { textWith } from "../support/text-matchers.ts";
import { fakeNode, health, leader } from "./fake-node.ts";

describe("findActiveNode", () => {
  it("believes the node that says it of itself, not the address that others name", async () => {
    const standby = says("vault-0", { leaderAddress: "http://vault-2:8200" });
    const active = says("vault-1", { isSelf: true, activeTime: "2026-11-22T05:00:00Z" });
    const third = says("vault-2", { leaderAddress: "http://vault-2:8200" });

    expect(await findActiveNode("prod", [standby, active, third])).toBe(active);
  });

  it("takes the later of two that say so, whatever their order and however exact their clocks", async () => {
    const cutOff = says("vault-0", { isSelf: true, activeTime: "2026-11-22T05:00:00.367289614Z" });
    const later = says("vault-1", { isSelf: true, activeTime: "2026-11-22T06:00:00.5+01:00" });

    expect(await findActiveNode("prod", [cutOff, later])).toBe(later);
    expect(await findActiveNode("prod", [later, cutOff])).toBe(later);
  });

  it("does not wait for a node that hangs once another leads, and gives that call up", async () => {
    const active = says("vault-0", { isSelf: true, activeTime: "2026-11-22T05:00:00Z" });
    const hung = hangs("vault-1");

    expect(await findActiveNode("prod", [hung.node, active])).toBe(active);
    expect(hung.wasAborted()).toBe(true);
  });

  it("says what each node said when none leads", async () => {
    const nodes = [
      fails("vault-0", "sealed"),
      fails("vault-1", "unreachable"),
      says("vault-2", {}),
      says("vault-3", { leaderAddress: "http://vault-0:8200" }),
    ];

    await expect(findActiveNode("prod", nodes)).rejects.toMatchObject({
      reason: "no-leader",
      retryable: true,
      message: textWith(
        "prod",
        "vault-0: sealed",
        "vault-1: unreachable",
        "vault-2: standby",
        "no leader",
        "vault-3: standby",
        "http://vault-0:8200",
        "sealwatch status",
      ),
    });
  });

  it("is a server without high availability when nothing else serves", async () => {
    const alone = says("vault-0", { haEnabled: false, isSelf: true });

    expect(await findActiveNode("dev", [alone])).toBe(alone);
    expect(await findActiveNode("dev", [fails("vault-1", "sealed"), alone])).toBe(alone);
    await expect(findActiveNode("dev", [alone, says("vault-1", { isSelf: true })])).rejects.toMatchObject({
      reason: "no-leader",
      message: textWith("dev", "several", "vault-0 without high availability"),
    });
  });

  const knownIdentity = () => ({ clusterId: "ours", clusterName: "prod" });
  const since = (time: string) => ({ isSelf: true, activeTime: `2026-11-22T${time}:00Z` });

  it("leaves out a node of another cluster, though it became active last", async () => {
    const active = says("vault-0", since("05:00"), { clusterId: "ours" });
    const standby = says("vault-1", {}, { clusterId: "ours" });
    const stranger = says("vault-2", since("06:00"), { clusterId: "theirs" });

    expect(await findActiveNode("prod", [stranger, active], { knownIdentity })).toBe(active);
    expect(await findActiveNode("prod", [stranger, active, standby])).toBe(active);
  });

  it("says whose node it is when only one of another cluster leads", async () => {
    const nodes = [fails("vault-0", "unreachable"), says("vault-2", since("06:00"), { clusterId: "theirs" })];

    await expect(findActiveNode("prod", nodes, { knownIdentity })).rejects.toMatchObject({
      reason: "wrong-cluster",
      message: textWith("cannot count", "vault-2", "http://vault-2:8200", "prod"),
    });
  });

  it("believes sys/health where a request limit refuses sys/leader", async () => {
    const active = fails("vault-0", "rate-limited", { statusCode: 200, standby: false });
    const standby = fails("vault-1", "rate-limited", {});

    expect(await findActiveNode("prod", [standby, active])).toBe(active);
    await expect(findActiveNode("prod", [standby])).rejects.toMatchObject({ reason: "no-leader" });
  });

  it("is no verdict on the cluster when the caller gave up first", async () => {
    const hung = hangs("vault-0").node;

    await expect(findActiveNode("prod", [hung], { signal: AbortSignal.abort() })).rejects.toMatchObject({
      reason: "aborted",
    });
    await expect(findActiveNode("prod", [hung], { signal: AbortSignal.timeout(5) })).rejects.toMatchObject({
      reason: "timeout",
    });
  });
});

type Health = Parameters<typeof health>[0];

function says(name: string, changes: Parameters<typeof leader>[0], reported?: Health): VaultNode {
  return fakeNode(name, { leader: async () => await Promise.resolve(leader(changes)), ...healthOf(reported) });
}

function healthOf(reported: Health): Partial<VaultNode> {
  return reported === undefined ? {} : { health: async () => await Promise.resolve(health(reported)) };
}

function fails(name: string, reason: FailureReason, reported?: Health): VaultNode {
  const error = new FailureError({ reason, retryable: true, message: "cannot" });
  return fakeNode(name, { leader: async () => await Promise.reject(error), ...healthOf(reported) });
}

function hangs(name: string): { readonly node: VaultNode; readonly wasAborted: () => boolean } {
  let aborted = false;
  const call = async ({ signal }: CallOptions = {}): Promise<never> =>
    await new Promise((_resolve, reject) => {
      const end = (): void => {
        aborted = true;
        reject(new FailureError({ reason: "aborted", retryable: true, message: "gave up" }));
      };
      if (signal?.aborted === true) end();
      signal?.addEventListener("abort", end);
    });
  return { node: fakeNode(name, { leader: call }), wasAborted: () => aborted };
}
