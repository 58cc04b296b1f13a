import { expect, it } from "@jest/globals";
import { misplacedMember } from "../../../src/diagnosis/problems/misplaced-member.ts";
import { found, member, NOW } from "../cluster-state.ts";

const at = (address: string) => ({ facts: { members: [member("vault-0"), member("vault-1", { address })] } });
const own = (address: string) => ({
  last: { addresses: { value: { own: { "vault-1": address }, askedAt: NOW }, at: NOW } },
});

it("is reported when raft has the wrong address for a node", () => {
  expect(found(misplacedMember, { ...at("vault-1:9999"), ...own("vault-1:8201") })).toEqual([
    ["vault-1", "raft has vault-1:9999, the node itself vault-1:8201"],
  ]);
});

it("takes a name and an IP address, or two lengths of a name, for the same host", () => {
  expect(found(misplacedMember, { ...at("10.0.0.1:8201"), ...own("vault-1:8201") })).toEqual([]);
  expect(found(misplacedMember, { ...at("vault-1.internal:8201"), ...own("vault-1:8201") })).toEqual([]);
  expect(found(misplacedMember, { ...at("10.0.0.1:8201"), ...own("10.0.0.2:8201") })).toHaveLength(1);
});

it("knows the leader's own address without a further right", () => {
  const facts = { members: [member("vault-0", { address: "vault-0:9999" })] };

  expect(found(misplacedMember, { facts })).toEqual([
    ["vault-0", "raft has vault-0:9999, the node itself vault-0:8201"],
  ]);
});
