import { describe, expect, it } from "@jest/globals";
import type { ActionContext } from "../../../src/actions/action.ts";
import { keyCeremonies } from "../../../src/actions/checks/key-ceremonies.ts";
import { contextOf } from "../../support/contracts/action.contract.ts";
import { createFakeCluster } from "../fake-cluster.ts";

const STARTED = { started: true, progress: 1, required: 3 };
const NONE = { started: false, progress: 0, required: 3 };

function fakeOf(root: unknown, shares: unknown, recovery?: unknown) {
  const fake = createFakeCluster(["active", "standby", "standby"]);
  fake.answers.set("sys/generate-root-token/attempt", root);
  fake.answers.set("sys/rotate/root/init", shares);
  fake.answers.set("sys/generate-root/attempt", undefined);
  fake.answers.set("sys/rotate/recovery/init", recovery);
  fake.answers.set("sys/rekey-recovery-key/init", undefined);
  return contextOf(fake);
}

describe("vault.key-ceremonies", () => {
  it.each([
    { name: "nothing", root: NONE, shares: NONE, under_way: false, says: "no key ceremony is under way" },
    { name: "a root token", root: STARTED, shares: NONE, under_way: true, says: "making a root token now" },
    { name: "key shares", root: NONE, shares: STARTED, under_way: true, says: "making key shares now" },
    { name: "what cannot be seen", root: undefined, shares: NONE, under_way: false, says: "ask the key holders" },
  ])("reports $name", async ({ root, shares, under_way, says }) => {
    const result = await keyCeremonies.read(fakeOf(root, shares), {});
    expect(result).toMatchObject({ under_way, migrating_names: [] });
    expect(result["summary"]).toContain(says);
  });

  it.each([
    { name: "that are being made", recovery: STARTED, under_way: true, says: "making recovery keys now" },
    { name: "that are not", recovery: NONE, under_way: false, says: "no key ceremony is under way" },
    { name: "that it may not see", recovery: undefined, under_way: false, says: "ask the key holders" },
  ])("reports, under auto-unseal, recovery keys $name", async ({ recovery, under_way, says }) => {
    const context: ActionContext = fakeOf(NONE, NONE, recovery);
    const active = context.cluster.node("vault-0");
    const sealStatus: typeof active.sealStatus = async (options) => ({
      ...(await active.sealStatus(options)),
      recoverySeal: true,
    });
    const cluster = { ...context.cluster, activeNode: async () => ({ ...active, sealStatus }) };

    const result = await keyCeremonies.read({ ...context, cluster }, {});

    expect(result).toMatchObject({ under_way, summary: expect.stringContaining(says) });
  });

  it("reports a seal migration on any node", async () => {
    const context: ActionContext = fakeOf(NONE, NONE);
    const nodes = context.cluster.nodes.map((node) => ({
      ...node,
      sealStatus: async (options: Parameters<typeof node.sealStatus>[0]) => ({
        ...(await node.sealStatus(options)),
        migration: node.name === "vault-2",
      }),
    }));
    expect(await keyCeremonies.read({ ...context, cluster: { ...context.cluster, nodes } }, {})).toEqual({
      under_way: true,
      summary: expect.stringMatching(/no key ceremony\D*seal migration\D*vault-2$/u),
      migrating_names: ["vault-2"],
    });
  });
});
