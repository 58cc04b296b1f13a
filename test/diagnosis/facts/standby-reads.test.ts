import { expect, it } from "@jest/globals";
import type { FactReads } from "../../../src/diagnosis/facts/fact.ts";
import type { Facts } from "../../../src/diagnosis/facts/index.ts";
import { standbyReads } from "../../../src/diagnosis/facts/standby-reads.ts";
import { isUp } from "../../../src/vocabulary/node-up.ts";
import { buildStatusView } from "../../../src/diagnosis/views/status-view.ts";
import { FailureError, type FailureReason } from "../../../src/lib/failure.ts";
import { fakeClusterOf, fakeNode } from "../../vault/fake-node.ts";
import { buildClusterState, evaluateSketch, NOW, type Sketch } from "../cluster-state.ts";

/** A node answers with the term of its key, or fails. */
type Answer = number | { readonly reason: FailureReason; readonly why?: string };

type Poll = Pick<Sketch, "nodes" | "only"> & { readonly answers?: Readonly<Record<string, Answer>> };

function start() {
  const state = { at: NOW, requests: 0, value: undefined as Facts["standbyReads"] | undefined };
  /** Returns the critical problems. */
  const poll = async (afterMs: number, { answers = {}, ...sketch }: Poll = {}): Promise<readonly string[]> => {
    const at = (state.at += afterMs);
    const node = (name: string) =>
      fakeNode(name, {}, async ({ path }) => {
        if (path !== "sys/key-status") throw new Error("raft is not read");
        state.requests++;
        const answer = answers[name] ?? 2;
        if (typeof answer === "number") return { body: { data: { term: answer, install_time: "" } } };
        throw new FailureError({ reason: answer.reason, retryable: true, message: `cannot: ${answer.why}; mend` });
      });
    const reads = {
      observation: buildClusterState({ ...sketch, at }),
      cluster: fakeClusterOf("prod", [], { node }),
      clock: { now: () => at },
      timeoutMs: 9000,
      signal: new AbortController().signal,
      active: async () => node("vault-0"),
      auditedRead: async () => ({ ms: 1 }),
    } as Partial<FactReads> as FactReads;
    state.value = await standbyReads.read(reads, state.value && { value: state.value, at });
    const { problems } = evaluateSketch({ ...sketch, at, facts: { standbyReads: state.value } });
    return problems.filter(({ severity }) => severity === "critical").map(({ name, node }) => `${name} ${node}`);
  };
  return { state, poll };
}

it.each<[string, Answer, readonly string[]]>([
  ["has an older key", 1, ["missing-key vault-2"]],
  [
    "cannot decrypt the token",
    { reason: "server-error", why: "no decryption key available for term 2" },
    ["missing-key vault-2"],
  ],
  ["answers with another server error", { reason: "server-error", why: "internal error" }, ["standby-fails vault-2"]],
  ["lets the request hang", { reason: "timeout" }, ["standby-fails vault-2"]],
  ["refuses a valid token", { reason: "denied" }, ["standby-fails vault-2"]],
  ["has got a key since the leader was read", 3, []],
  ["redirects", { reason: "standby" }, []],
  ["limits the rate", { reason: "rate-limited" }, []],
])("decides at the second read about a standby that %s", async (_what, answer, expected) => {
  const { poll } = start();
  const answers = { "vault-2": answer };

  expect(await poll(0, { answers })).toEqual([]);
  expect(await poll(2000, { answers })).toEqual(expected);
  expect(await poll(15_000)).toEqual([]);
});

it("does not call a key missing while the standby is only behind", async () => {
  const { poll } = start();
  const answers = { "vault-2": 1 };
  const behind = { answers, nodes: { "vault-2": { leader: { raftAppliedIndex: 99 } } } };

  expect([await poll(0, behind), await poll(15_000, behind), await poll(15_000, behind)]).toEqual([[], [], []]);
  expect(await poll(15_000, { answers })).toEqual(["missing-key vault-2"]);
});

it("blames no standby for a read that the leader fails too", async () => {
  const { poll } = start();
  const error = { reason: "server-error" } as const;

  await expect(poll(0, { answers: { "vault-0": error, "vault-2": error } })).rejects.toMatchObject(error);
});

it("leaves a standby that is cut off to the problem that says so", async () => {
  const { poll } = start();
  const cutOff: Poll = {
    answers: { "vault-2": { reason: "timeout" } },
    nodes: { "vault-2": { health: { haConnectionHealthy: false } } },
  };

  expect([await poll(0, cutOff), await poll(15_000, cutOff)]).toEqual([[], []]);
});

it("reads a standby as soon as it is back", async () => {
  const { poll } = start();
  const answers = { "vault-2": 1 };
  await poll(0, { nodes: { "vault-2": "silent" } });
  await poll(5000, { answers });

  expect(await poll(5000, { answers })).toEqual(["missing-key vault-2"]);
});

it("does not vouch for a standby that it could not read", async () => {
  const { state, poll } = start();
  const coversAll = () => state.value && standbyReads.covers?.(state.value, buildClusterState());

  await poll(0, { nodes: { "vault-2": "silent" } });
  expect(coversAll()).toBe(false);
  await poll(5000);
  expect(coversAll()).toBe(true);
});

it("shows a failing standby as not up, and leads with its remedy", () => {
  const fault = { node: "vault-2", leaderIndex: 1, count: 2, isConfirmed: true, missingTerm: 2 };
  const before = { at: NOW, last: {}, since: { "missing-key vault-2": NOW - 120_000 } };
  const facts = { standbyReads: { faults: [fault], readAt: NOW, roles: "" } };

  const { nodes, next } = buildStatusView(evaluateSketch({ facts }, { before }));

  expect(nodes.map(isUp)).toEqual([true, true, false]);
  expect(next).toMatchObject({ step: "fix", problem: "missing-key", title: "" });
});

it.each([2, 3, 5, 7])("costs a healthy cluster of %i nodes less than a fifth of a request in 15 s", async (size) => {
  const { state, poll } = start();
  const only = Array.from({ length: size }, (_, index) => `vault-${index}`);

  for (let scrape = 0; scrape < 144; scrape++) await poll(15_000, { only });

  expect(state.requests).toBeGreaterThan(size);
  expect(state.requests / 144).toBeLessThan(0.2);
});
