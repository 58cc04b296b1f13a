import { describe, expect, it } from "@jest/globals";
import { openNodes } from "../../../src/actions/checks/open-nodes.ts";
import { contextOf } from "../../support/contracts/action.contract.ts";
import { createFakeCluster, FAKE_STATES, type FakeState } from "../fake-cluster.ts";

describe("vault.open-nodes", () => {
  it.each<{ readonly name: string; readonly states: readonly FakeState[]; readonly gives: object }>([
    {
      name: "a standby that nobody leads",
      states: ["standby", "sealed", "sealed"],
      gives: {
        open: true,
        open_nodes: ["vault-0"],
        shut: 2,
        shut_nodes: ["vault-1", "vault-2"],
        silent: 0,
        silent_nodes: [],
        expected: 3,
      },
    },
    {
      name: "an open node beside one that gives no answer",
      states: ["frozen", "unreachable", "active"],
      gives: {
        open: true,
        open_nodes: ["vault-2"],
        shut: 0,
        shut_nodes: [],
        silent: 2,
        silent_nodes: ["vault-0", "vault-1"],
        expected: 3,
      },
    },
    {
      name: "nothing open where all are sealed or empty",
      states: ["sealed", "uninitialized", "sealed"],
      gives: {
        open: false,
        open_nodes: [],
        shut: 3,
        shut_nodes: ["vault-0", "vault-1", "vault-2"],
        silent: 0,
        silent_nodes: [],
        expected: 3,
      },
    },
    {
      name: "nothing proven where nobody answers with sense",
      states: ["unreachable", "garbage"],
      gives: {
        open: false,
        open_nodes: [],
        shut: 0,
        shut_nodes: [],
        silent: 2,
        silent_nodes: ["vault-0", "vault-1"],
        expected: 2,
      },
    },
  ])("sees $name", async ({ states, gives }) => {
    expect(await openNodes.read(contextOf(createFakeCluster([...states])), {})).toEqual({
      ...gives,
      scaled_up: false,
      scale_unknown: false,
    });
  });

  it("names an open node also when Kubernetes cannot be reached, and says that the scale is unknown", async () => {
    const context = contextOf(createFakeCluster(["standby", "sealed"]));
    expect(await openNodes.read({ ...context, services: {} }, { scaled_to_zero: true })).toMatchObject({
      open_nodes: ["vault-0"],
      scaled_up: false,
      scale_unknown: true,
    });
  });

  it("works without a token, whatever the nodes do", async () => {
    const fake = createFakeCluster(FAKE_STATES.filter((state) => state !== "hanging"));
    await openNodes.read(contextOf(fake), {});
    expect(fake.calls.filter(({ reads, operates }) => (reads ?? operates) !== undefined)).toEqual([]);
  });

  it("gives no node more than a second and a half, so that a frozen one hides nobody for long", async () => {
    const fake = createFakeCluster(["frozen", "standby"]);
    await openNodes.read(contextOf(fake), {});
    expect(fake.calls.map(({ timeoutMs }) => timeoutMs)).toEqual([1500, 1500]);
  });
});
