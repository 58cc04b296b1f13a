import { expect, it } from "@jest/globals";
import type { FactReads } from "../../../src/diagnosis/facts/fact.ts";
import { answers, updateResponseWindow, type ResponseWindow } from "../../../src/diagnosis/facts/requests.ts";

/** Polls a leader every ten seconds. The leader sends ten responses between two polls. */
function windowAfter(polls: number): ResponseWindow {
  let seen: ResponseWindow | undefined;
  for (let poll = 0; poll <= polls; poll += 1)
    seen = updateResponseWindow("vault-0", { at: poll * 10_000, all: poll * 10, failed: 0 }, seen);
  return seen as ResponseWindow;
}

it("compares with what was one to two minutes ago", () => {
  const spans = [1, 6, 11, 12, 13, 30]
    .map((polls) => windowAfter(polls))
    .map(({ now, from }) => (now.at - from.at) / 1000);

  expect(spans).toEqual([10, 60, 110, 60, 70, 60]);
});

it("begins again with another leader, and with one that was restarted", () => {
  const now = { at: 400_000, all: 3, failed: 1 };

  expect(updateResponseWindow("vault-1", { ...now, all: 900 }, windowAfter(30)).from.all).toBe(900);
  expect(updateResponseWindow("vault-0", now, windowAfter(30)).from).toEqual(now);
});

it.each([
  { ago: "ten minutes", gapMs: 600_000, errors: 500 },
  { ago: "one election", gapMs: 600_000, since: 500_000, errors: 0 },
  { ago: "three days", gapMs: 3 * 86_400_000, errors: 0 },
])("takes $errors of 500 errors since a poll $ago ago for recent", async ({ gapMs, since, errors }) => {
  const reads = {
    observation: { at: gapMs, leaderStatus: { by: "itself", since } },
    active: async () => ({ name: "vault-0" }),
    native: async () => [{ name: "core_response_status_code", labels: { type: "5xx" }, value: 500 }],
  } as unknown as FactReads;

  const { now, from } = await answers.read(reads, { at: 0, value: windowAfter(0) });

  expect(now.failed - from.failed).toBe(errors);
});
