import { expect, it } from "@jest/globals";
import * as fc from "fast-check";
import { countSince, LogSummary, mergeSummaries } from "../../src/server-log/summary.ts";
import { logged, PANIC, summarize, T0 } from "./samples.ts";

const NOW = T0 + 3_600_000;
const errorAt = (seconds: number, text = "dial tcp 10.0.0.1:8201") =>
  logged(T0 + seconds * 1000, "ERROR", `core: ${text}`);

it("groups lines that differ in ids, and begins a burst after a pause", () => {
  const lines = [0, 10, 200, 210].map((seconds) => errorAt(seconds, `dial tcp 10.0.0.${seconds}:8201`));
  const { groups } = summarize(lines, NOW);

  expect(groups).toMatchObject([{ text: "core: dial tcp 10.0.0.200:8201", episodeAt: T0, burstAt: T0 + 200_000 }]);
  expect(countSince(groups[0], T0 + 100_000)).toBe(2);
});

it("stays small under a flood of distinct errors, and keeps the panic", () => {
  const word = (number: number) => String(number).replaceAll(/\d/gu, (digit) => "abcdefghij"[digit]);
  const flood = Array.from({ length: 1500 }, (_, index) => errorAt(index, `${word(index)} ${"long ".repeat(80)}`));
  const summary = summarize([...PANIC, ...flood], NOW);

  expect(JSON.stringify(summary).length).toBeLessThan(16_000);
  expect(summary.groups.filter(({ kind }) => kind === "crash")).toHaveLength(1);
});

it("merges what replicas have seen in any order, and any number of times", async () => {
  const Log = fc
    .array(fc.tuple(fc.nat(3000), fc.constantFrom("a", "b 1", "b 2")), { minLength: 1, maxLength: 20 })
    .map((lines) =>
      summarize(
        lines.toSorted(([left], [right]) => left - right).map(([at, text]) => errorAt(at, text)),
        NOW,
      ),
    );

  await fc.assert(
    fc.property(Log, Log, (left, right) => {
      const merged = mergeSummaries(left, right);
      expect(mergeSummaries(right, left)).toEqual(merged);
      expect(mergeSummaries(mergeSummaries(merged, left), right)).toEqual(merged);
    }),
    { seed: 84, numRuns: 300 },
  );
});

it("opens a summary that was stored without the time of unreadable lines", () => {
  const summary = summarize([errorAt(0), ...PANIC], NOW);
  const { unreadableAt: _newer, ...stored } = summary;

  expect(LogSummary.parse(stored)).toEqual(summary);
});

it("keeps the peer of raft's errors in text and JSON, and no such field of another message", () => {
  const json = { "@level": "error", "@module": "storage.raft", "@message": "failed", "@timestamp": new Date(T0) };
  const lines = [
    logged(T0, "ERROR", 'storage.raft: failed: peer="{Voter vault-1 vault-1.internal:8201}" error=EOF'),
    JSON.stringify({ ...json, peer: { Suffrage: 0, ID: "vault-2", Address: "[fd00::2]:8201" }, error: "EOF" }),
    logged(T0, "ERROR", "secrets.ssh.a: failed: target=alice:12345 error=EOF"),
  ];

  expect(new Set(summarize(lines, NOW).groups.map(({ peer }) => peer))).toEqual(
    new Set(["vault-1.internal:8201", "[fd00::2]:8201", undefined]),
  );
});
