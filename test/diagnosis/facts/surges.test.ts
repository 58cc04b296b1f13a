import { expect, it } from "@jest/globals";
import type { FactReads } from "../../../src/diagnosis/facts/fact.ts";
import { limits, revocations } from "../../../src/diagnosis/facts/requests.ts";

const GAP_MS = 600_000;

function readsAt(at: number, count: number): FactReads {
  return {
    timeoutMs: 10_000,
    observation: { at },
    active: async () => ({ name: "vault-0", read: async () => ["global"] }),
    native: async () => [
      { name: "expire_revoke_by_token_count", labels: {}, value: count },
      { name: "quota_rate_limit_violation", labels: { name: "global" }, value: count },
    ],
  } as unknown as FactReads;
}

it("counts revocations only since a recent poll, and otherwise waits for the next", async () => {
  const before = { at: 0, value: await revocations.read(readsAt(0, 0), undefined) };
  const recent = await revocations.read(readsAt(GAP_MS, 1500), before);
  const late = await revocations.read(readsAt(GAP_MS + 1, 1500), before);

  expect(recent.lately).toMatchObject({ count: 1500 });
  expect(late.lately).toBeUndefined();
  expect(revocations.isFirst?.(late)).toBe(true);
});

it("counts what a limit refused only since a recent poll", async () => {
  const before = { at: 0, value: await limits.read(readsAt(0, 0), undefined) };

  expect((await limits.read(readsAt(GAP_MS, 40), before)).lately).toMatchObject({ global: { count: 40 } });
  expect((await limits.read(readsAt(GAP_MS + 1, 40), before)).lately).toEqual({});
});
