import { expect, it } from "@jest/globals";
import { requestsFail } from "../../../src/diagnosis/problems/requests-fail.ts";
import { found, NOW } from "../cluster-state.ts";

it.each([
  { name: "many of few", all: 40, failed: 20, told: [["vault-0", "50 % of the last 40"]] },
  { name: "a small part of many", all: 10_000, failed: 150, told: [] },
  { name: "one client's mistakes", all: 40, failed: 9, told: [] },
  { name: "none, when nothing was asked", all: 0, failed: 0, told: [] },
])("reports $name", ({ all, failed, told }) => {
  const from = { at: NOW - 60_000, all: 1000, failed: 5 };
  const now = { at: NOW, all: 1000 + all, failed: 5 + failed };

  expect(found(requestsFail, { facts: { answers: { leader: "vault-0", now, from, next: from } } })).toEqual(told);
});
