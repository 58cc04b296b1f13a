import { expect, it } from "@jest/globals";
import type { FactReads } from "../../../src/diagnosis/facts/fact.ts";
import { canUnseal, keyService, unreachableMs } from "../../../src/diagnosis/facts/seal.ts";
import { keyServiceAway } from "../../../src/diagnosis/problems/key-service-away.ts";
import { textWith } from "../../support/text-matchers.ts";
import { found, evaluateSketch, NOW } from "../cluster-state.ts";

const unavailable = { facts: { keyService: { leader: "vault-0", isUsable: false, lastUsedAt: NOW - 95_000 } } };

it("says when the KMS could last be used, and lets no node be restarted", () => {
  expect(found(keyServiceAway, unavailable)).toEqual([["", textWith("1m 35s ago")]]);
  expect(evaluateSketch(unavailable, { problem: keyServiceAway }).problems).toMatchObject([
    { forbids: [{ remedy: "restart" }] },
  ]);
});

it("is unknown, not absent, if the leader did not report how it is unsealed", async () => {
  const reads = {
    active: async () => ({ name: "vault-0" }),
    observation: { nodes: [{ name: "vault-0", contact: "answers", status: { state: "active", seal: undefined } }] },
  } as unknown as FactReads;

  await expect(keyService.read(reads, undefined)).rejects.toThrow("it did not answer sys/seal-status");
});

it("goes by the series of all seals: that of a single one reports an outage that is over", () => {
  const name = "seal_unreachable_time";
  const single = { name, labels: { cluster: "c", seal_wrapper_name: "transit" }, value: 92_531 };

  expect(unreachableMs([single, { name, labels: { cluster: "c" }, value: 0 }])).toBe(0);
  expect(unreachableMs([single])).toBeUndefined();
});

it("counts one working seal of several as a KMS that can be used", () => {
  const backends = [true, false].map((healthy, at) => ({ name: `seal-${at}`, healthy }));

  expect(canUnseal({ healthy: false, backends })).toBe(true);
  expect(canUnseal({ healthy: false, backends: backends.slice(1) })).toBe(false);
});
