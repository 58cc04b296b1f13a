import { describe, expect, it } from "@jest/globals";
import {
  createPodRoster,
  podsToNodes,
  type Expectation,
  type Pod,
  type PodAddressing,
} from "../../../src/vault/discovery/pod-roster.ts";

const ADDRESSING: PodAddressing = { scheme: "https", port: 8200, namespace: "vault" };

describe("podsToNodes", () => {
  it.each([
    {
      name: "reaches pods by their own IPs when there is no headless service",
      addressing: ADDRESSING,
      pods: [{ name: "vault-0", ip: "10.0.0.7" }],
      expected: [{ name: "vault-0", pod: "vault-0", address: "https://10.0.0.7:8200" }],
    },
    {
      name: "reaches them by their names in the headless service, even before they have an IP",
      addressing: { ...ADDRESSING, service: "vault-internal" },
      pods: [{ name: "vault-0", ip: undefined }],
      expected: [{ name: "vault-0", pod: "vault-0", address: "https://vault-0.vault-internal.vault.svc:8200" }],
    },
    {
      name: "writes IPv6 in brackets, and passes on scheme, port and the name to expect",
      addressing: { ...ADDRESSING, scheme: "http" as const, port: 8210, serverName: "vault.example" },
      pods: [{ name: "vault-0", ip: "fd00::7" }],
      expected: [{ name: "vault-0", pod: "vault-0", address: "http://[fd00::7]:8210", serverName: "vault.example" }],
    },
    {
      name: "leaves out a pod without an address, and sorts by the number in the name",
      addressing: ADDRESSING,
      pods: [
        { name: "vault-10", ip: "10.0.0.10" },
        { name: "vault-1", ip: undefined },
        { name: "vault-2", ip: "10.0.0.2" },
      ],
      expected: [
        { name: "vault-2", pod: "vault-2", address: "https://10.0.0.2:8200" },
        { name: "vault-10", pod: "vault-10", address: "https://10.0.0.10:8200" },
      ],
    },
    {
      name: "puts the pod's name into the name to expect",
      addressing: { ...ADDRESSING, serverName: "{pod}.vault-internal" },
      pods: [{ name: "vault-0", ip: "10.0.0.7" }],
      expected: [
        { name: "vault-0", pod: "vault-0", address: "https://10.0.0.7:8200", serverName: "vault-0.vault-internal" },
      ],
    },
    {
      name: "gives an IP that several pods show to the newest that has not ended",
      addressing: ADDRESSING,
      pods: [
        { name: "vault-0", ip: "10.0.0.7", createdAt: 1 },
        { name: "vault-1", ip: "10.0.0.7", createdAt: 2 },
        { name: "vault-2", ip: "10.0.0.7", createdAt: 3, hasEnded: true },
      ],
      expected: [{ name: "vault-1", pod: "vault-1", address: "https://10.0.0.7:8200" }],
    },
  ])("$name", ({ addressing, pods, expected }) => {
    expect(podsToNodes(pods, addressing)).toEqual(expected);
  });
});

const member = (ordinal: number): Pod => ({ name: `vault-${ordinal}`, ip: `10.0.0.${ordinal}`, statefulSet: "vault" });
const members = (...ordinals: number[]): readonly Pod[] => ordinals.map(member);

/** The nodes after the last of these states; a missing one is in brackets. */
function after(states: readonly (readonly Pod[])[], expectation: Expectation = {}): string | undefined {
  const { nodesOf } = createPodRoster(ADDRESSING, expectation);
  const nodes = states.map(nodesOf).at(-1);
  return nodes?.map(({ name, missing }) => (missing === undefined ? name : `(${name})`)).join(" ");
}

describe("the roster of pods", () => {
  it("keeps the node of a StatefulSet's pod that is deleted, has terminated or has no address", () => {
    const unusable = [
      { ...member(1), hasEnded: true },
      { ...member(2), ip: undefined },
    ];

    expect(after([members(0, 1, 2), unusable])).toBe("(vault-0) (vault-1) (vault-2)");
    expect(after([members(0, 1, 2), [], members(1)])).toBe("(vault-0) vault-1 (vault-2)");
  });

  it("forgets a pod that nothing brings back under its name", () => {
    expect(after([[{ name: "vault-5d8f-x2", ip: "10.0.0.1" }], []])).toBe("");
  });

  it("lets the cluster shrink to expectedNodes, and then misses the pod that was there last", () => {
    const shrinking = [members(0, 1, 2, 3, 4), members(0, 1, 2)];

    expect(after(shrinking)).toBe("vault-0 vault-1 vault-2 (vault-3) (vault-4)");
    expect(after(shrinking, { expectedNodes: 3 })).toBe("vault-0 vault-1 vault-2");
    expect(after([...shrinking, members(0, 1)], { expectedNodes: 3 })).toBe("vault-0 vault-1 (vault-2)");
  });

  it("knows the pods of a configured StatefulSet that it never saw, besides the listed nodes", () => {
    expect(after([members(2)], { statefulSet: "vault" })).toBe("(vault-0) (vault-1) vault-2");
    expect(after([[]], { statefulSet: "vault", expectedNodes: 3 })).toBe("(vault-0) (vault-1) (vault-2)");
    expect(after([members(0)], { statefulSet: "vault", expectedNodes: 3, listed: ["vm"] })).toBe("vault-0 (vault-1)");
  });

  it("recalls any pod of the configured StatefulSet, and no other name", () => {
    const { recall } = createPodRoster(ADDRESSING, { statefulSet: "vault" });

    const recalled = ["vault-2", "vault-02", "vault-b-2", "vault"].map((name) => recall(name)?.name);

    expect(recalled).toEqual(["vault-2", undefined, undefined, undefined]);
  });

  it("never gives a missing node its old IP, but its name in the headless service", () => {
    const [byIp, byName] = [ADDRESSING, { ...ADDRESSING, service: "vault-internal" }].map((addressing) => {
      const { nodesOf } = createPodRoster(addressing, {});
      nodesOf(members(1));
      return nodesOf([])[0];
    });

    expect(byIp).toMatchObject({ address: "https://vault-1:8200", missing: { hasAddress: false } });
    expect(byName).toMatchObject({
      address: "https://vault-1.vault-internal.vault.svc:8200",
      missing: { hasAddress: true },
    });
  });
});
