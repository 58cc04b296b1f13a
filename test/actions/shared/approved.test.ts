import { describe, expect, it } from "@jest/globals";
import { raftRemovePeer } from "../../../src/actions/changes/raft-remove-peer.ts";
import { actions } from "../../../src/actions/registry.ts";
import { exampleOf } from "../../support/contracts/action-examples.ts";
import { contextOf } from "../../support/contracts/action.contract.ts";
import { createFakeCluster } from "../fake-cluster.ts";

const newContext = () => contextOf(createFakeCluster(["active", "standby", "unreachable"]));

describe("a call that looks its target up again", () => {
  it.each([
    ["vault.raft-remove-peer", "member", { id: "other" }],
    ["vault.revoke-list", "list", { digest: "other" }],
    ["vault.revoke-prefix", "scope", { mount: "other/" }],
    ["vault.revoke-irrevocable", "irrevocable", "other"],
    ["kubernetes.scale-to-zero", "replicas", { uid: "other" }],
  ])("is made by %s only for the approved one", async (name, fact, value) => {
    const [action = raftRemovePeer, context] = [actions.get(name), newContext()];
    const input = exampleOf(action);
    const approved = await action.preconditions(context, input);
    const earlier = approved.map((each) => (each.name === fact ? { ...each, value } : each));

    await expect(action.perform({ ...context, approved: earlier }, input)).rejects.toThrow(
      "not the one that was approved",
    );
    await expect(action.perform({ ...context, approved }, input)).resolves.toBeDefined();
  });

  it("is not proven by a name that nothing has any more", async () => {
    const facts = await raftRemovePeer.preconditions(newContext(), { node: "vault-2" });
    const probe = await raftRemovePeer.probe(newContext(), { node: "its-former-name" }, { at: 0, facts });
    expect(probe.verdict).toBe("not-done");
  });
});
