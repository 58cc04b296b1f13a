import { describe, expect, it } from "@jest/globals";
import { objectToInstruction } from "../../../src/diagnosis/guards/instructions.ts";
import { evaluateCluster } from "../../../src/diagnosis/evaluation/evaluate.ts";
import { keepsData } from "../../../src/vocabulary/remedy.ts";
import { fill } from "../../../src/diagnosis/evaluation/problem.ts";
import { PROBLEMS } from "../../../src/diagnosis/problems/index.ts";
import { createStoredMemory, readMemory, writeMemory } from "../../../src/diagnosis/stored-memory.ts";
import { buildStatusView } from "../../../src/diagnosis/views/status-view.ts";
import { silentLogger } from "../../../src/lib/logger.ts";
import { member, NOW, buildClusterState } from "../cluster-state.ts";

const ALL = ["vault-0", "vault-1", "vault-2"];
const OLD = ALL.slice(1);
const SEALED = { state: "sealed" };
const HOUR_MS = 3_600_000;

const following = (name, index, state = "standby") => ({
  state,
  leader: {
    leaderAddress: name && `https://${name}:8200`,
    leaderClusterAddress: name && `https://${name}:8201`,
    raftCommittedIndex: index,
    raftAppliedIndex: index,
  },
});
const leading = (name, index) => following(name, index, "active");
const state = (nodes, members) => ({
  nodes: Object.fromEntries(ALL.map((name, index) => [name, nodes[index]])),
  facts: members === undefined ? {} : { members: members.map((name) => member(name)) },
});

const HEALTHY = state([{}, {}, {}], ALL);
const RECOVERED = state([leading("vault-0", 120), "closed", "closed"], ["vault-0"]);
const takenOver = (survivor, index = 105, members = ALL) =>
  state([survivor, leading("vault-1", index), following("vault-1", index)], members);
const TAKEN_OVER = takenOver(following("", 120));
const MERGED = takenOver(following("vault-1", 200), 200);

/** Evaluates the states in turn. Between them the memory passes through the store, and through an upgrade of sealwatch. */
function observe(...states) {
  return states.reduce((last, { afterMs = 15_000, ...sketch }) => {
    const before = last && readMemory(writeMemory(last.memory, "older"), "newer");
    return evaluateCluster(
      PROBLEMS,
      buildClusterState({ ...sketch, at: (before?.at ?? NOW) + afterMs, last: before?.last }),
      before,
    );
  }, undefined);
}

const after = (...states) => observe(...states).evaluation;
const nodesWith = (problem, { problems }) => problems.filter(({ name }) => name === problem).map(({ node }) => node);
const allows = (evaluation, kind, nodes, more = {}) =>
  objectToInstruction(evaluation, { kind, nodes, outage: false, begun: false, ...more }) === undefined;

/** Returns the problems whose advice is to bring this node back with its existing data. */
function bringingBack(node, { problems, consequences }) {
  return [...problems, ...consequences]
    .filter((found) => (found.node ?? node) === node)
    .filter((found) =>
      PROBLEMS.find(({ name }) => name === found.name)
        .orders.filter(({ orders }) => keepsData(orders))
        .some(({ text }) => found.helps.includes(fill(text, { cluster: "prod", node }))),
    )
    .filter(({ helps }) => /Only ([^:]*):/u.exec(helps)?.[1].includes(node) ?? true)
    .map(({ name }) => name);
}

describe("a node that a recovery left out", () => {
  it.each([
    ["sealwatch saw the cluster before", [HEALTHY, RECOVERED]],
    ["sealwatch never saw the cluster before", [RECOVERED]],
    ["the token stops working", [RECOVERED, { ...RECOVERED, facts: {} }]],
    [
      "raft's ids match no node",
      [{ ...RECOVERED, facts: { members: [member("vault-0", { id: "a1", node: undefined })] } }],
    ],
    [
      "a machine that is not configured has joined",
      [HEALTHY, { ...RECOVERED, facts: { members: [member("vault-0"), member("new", { node: undefined })] } }],
    ],
  ])("may only rejoin empty when %s", (_, states) => {
    const evaluation = after(...states);

    expect(nodesWith("non-member", evaluation)).toEqual(OLD);
    expect(bringingBack("vault-1", evaluation)).toEqual([]);
    expect(evaluation.problems.flatMap(({ exempt = [] }) => exempt)).toEqual([]);
    expect(buildStatusView(evaluation).hasOldData).toBe(true);
    expect(["wipe", "unseal", "restart"].filter((kind) => allows(evaluation, kind, ["vault-1"]))).toEqual(["wipe"]);
  });

  it("is brought back by no advice and no instruction, whatever happens next", () => {
    const down = ["closed", "unreached", "silent", "refuses-us", SEALED];
    for (const survivor of [leading("vault-0", 130), following("", 120), ...down])
      for (const first of down)
        for (const second of [...down, following("vault-0", 100), { state: "uninitialized" }]) {
          const next = state([survivor, first, second], survivor.state === "active" ? ["vault-0"] : undefined);
          const evaluation = after(HEALTHY, RECOVERED, next);
          const allowed = ["unseal", "restart", "peers.json"].filter((kind) => allows(evaluation, kind, ["vault-1"]));
          const advised = OLD.flatMap((node) => bringingBack(node, evaluation));

          expect({ next, allowed, advised }).toEqual({ next, allowed: [], advised: [] });
        }
  });

  it("is not counted on by a screen that forbids unsealing it", () => {
    const peers = { survivors: ["vault-0"], lost: OLD, stage: "started" };
    const session = JSON.stringify({ intent: {}, history: { peers, excluded: OLD } });
    const operations = { seals: [], lifted: [], readAt: NOW, recovery: { run: "r", session, status: "ended" } };
    const view = buildStatusView(after(HEALTHY, { ...state([SEALED, SEALED, "closed"]), facts: { operations } }));

    expect(view.next.warning).toContain("vault-1");
    expect(view.problems.filter(({ detail = "" }) => /unsealed.*vault-1/u.test(detail))).toEqual([]);
  });

  it("keeps its data while the survivor is down, which is started instead", () => {
    const evaluation = after(RECOVERED, state(["closed", "closed", "closed"]));

    expect(bringingBack("vault-0", evaluation)).toContain("majority-lost");
    expect(allows(evaluation, "unseal", ["vault-0"])).toBe(true);
    expect(allows(evaluation, "wipe", ["vault-1"])).toBe(false);
  });

  it("is suspected without a token, when a node leads without a majority", () => {
    const evaluation = after({ ...RECOVERED, facts: {} });

    expect(bringingBack("vault-1", evaluation)).toEqual([]);
    expect(allows(evaluation, "unseal", ["vault-1"])).toBe(false);
  });

  it("is reported although Vault runs it as a healthy standby", () => {
    expect(nodesWith("non-member", after(state([{}, {}, {}], ["vault-0", "vault-1"])))).toEqual(["vault-2"]);
  });

  it("may be unsealed once it was emptied, or if no other node has old data", () => {
    const both = after(HEALTHY, state([{}, SEALED, "closed"], ["vault-0"]));
    const alone = after(HEALTHY, state([{}, SEALED, {}], ["vault-0", "vault-2"]));

    expect(allows(both, "unseal", ["vault-1"], { despite: ["non-member"] })).toBe(true);
    expect(allows(alone, "unseal", ["vault-1"])).toBe(true);
  });

  it.each([
    ["has rejoined", [HEALTHY, RECOVERED, HEALTHY, state([{}, "closed", {}], ALL)]],
    ["is only stopped, and there is no token", [state([{}, "closed", {}])]],
    ["is needed again, because the recovery was undone", [RECOVERED, state([following("", 100), "closed", "closed"])]],
    ["has no raft", [state([{}, "closed", {}], [])]],
  ])("is told apart from one that %s", (_, states) => {
    expect(bringingBack("vault-1", after(...states))).toContain("stopped-node");
  });
});

describe("a takeover by nodes with old data", () => {
  const holders = (...states) => nodesWith("data-rolled-back", after(...states));

  it.each([
    ["sealwatch watched", [HEALTHY, RECOVERED, TAKEN_OVER]],
    ["sealwatch was down for hours", [RECOVERED, { ...TAKEN_OVER, afterMs: 5 * HOUR_MS }]],
    ["sealwatch has no history", [TAKEN_OVER]],
    ["sealwatch has neither history nor token", [{ ...TAKEN_OVER, facts: {} }]],
    ["the survivor is down", [RECOVERED, takenOver("closed")]],
    ["the survivor still leads", [RECOVERED, takenOver(leading("vault-0", 125))]],
    ["their index has already passed the survivor's", [RECOVERED, takenOver("closed", 130)]],
    ["their snapshot has overwritten the survivor", [RECOVERED, TAKEN_OVER, takenOver(following("vault-1", 110), 110)]],
    ["the survivor follows them by now", [RECOVERED, TAKEN_OVER, MERGED, MERGED]],
    [
      "the survivor wins an election among them",
      [RECOVERED, TAKEN_OVER, state([leading("vault-0", 200), {}, {}], ALL)],
    ],
  ])("names the copy to protect when %s", (_, states) => {
    const evaluation = after(...states);

    expect(nodesWith("data-rolled-back", evaluation)).toEqual(["vault-0"]);
    expect(buildStatusView(evaluation).serves).toBe(false);
    expect(["wipe", "unseal"].filter((kind) => allows(evaluation, kind, ["vault-0"]))).toEqual([]);
    expect(bringingBack("vault-0", evaluation)).toEqual([]);
  });

  const keyService = { leader: "vault-1", isUsable: false, lastUsedAt: NOW };

  it.each([
    ["nothing else is wrong", TAKEN_OVER, true],
    ["that costs the quorum", state([following("", 120), leading("vault-1", 105), "closed"], ALL), true],
    ["it could not be unsealed again", { ...TAKEN_OVER, facts: { ...TAKEN_OVER.facts, keyService } }, false],
  ])("gives a step, advice and a guard that agree on stopping the survivor when %s", (_, now, isStopped) => {
    const evaluation = after(HEALTHY, RECOVERED, TAKEN_OVER, now);
    const { next } = buildStatusView(evaluation);

    expect(next).toMatchObject({ problem: "data-rolled-back", step: isStopped ? "stop" : "fix" });
    expect(evaluation.problems[0].isWithheld !== true).toBe(isStopped);
    expect(allows(evaluation, "stop", ["vault-0"], { outage: true })).toBe(isStopped);
  });

  it("lets only the survivor start once all are stopped", () => {
    const evaluation = after(TAKEN_OVER, state(["closed", "closed", "closed"]));

    expect(ALL.filter((node) => allows(evaluation, "unseal", [node]))).toEqual(["vault-0"]);
    expect(ALL.filter((node) => bringingBack(node, evaluation).length > 0)).toEqual(["vault-0"]);
  });

  it.each([
    ["the recovery is repeated", [RECOVERED], OLD],
    ["the survivor is removed", [takenOver("closed", 110, OLD)], ["vault-0"]],
    ["the survivor has rejoined empty", [takenOver(SEALED), takenOver(following("vault-1", 110), 110)], []],
    ["the survivor has followed them for a day", [MERGED, { ...MERGED, afterMs: 25 * HOUR_MS }], []],
  ])("ends when %s", (_, states, nonMembers) => {
    const evaluation = after(HEALTHY, RECOVERED, TAKEN_OVER, ...states);

    expect(nodesWith("data-rolled-back", evaluation)).toEqual([]);
    expect(evaluation.topology.nonMembers).toEqual(nonMembers);
  });

  it.each([
    ["nodes that rejoined unobserved", [RECOVERED, MERGED]],
    ["the same, with the survivor retired", [RECOVERED, { ...takenOver("closed", 200), afterMs: HOUR_MS }]],
    ["a standby that was asked a moment later", [takenOver(following("vault-1", 120))]],
    ["a deposed leader", [state([leading("vault-0", 100), following("", 102), following("vault-0", 102)], ALL)]],
    ["a survivor that lagged", [HEALTHY, state([leading("vault-0", 90), following("", 100), "closed"], ["vault-0"])]],
  ])("is not seen in %s", (_, states) => {
    expect(holders(...states)).toEqual([]);
  });

  it("is told apart from one removed node that leads only itself, whether or not its removal was seen", () => {
    const removed = state([leading("vault-0", 120), following("vault-0", 120), "closed"], ["vault-0", "vault-1"]);
    const split = { ...removed, nodes: { ...removed.nodes, "vault-2": leading("vault-2", 105) } };

    for (const { problems } of [after(HEALTHY, removed, split), after(HEALTHY, split)]) {
      expect(problems.map(({ name }) => name)).toContain("two-leaders");
      expect(problems.map(({ name }) => name)).not.toContain("data-rolled-back");
    }
  });

  it("survives a scrape that comes before the store is read", async () => {
    const stored = observe(RECOVERED, TAKEN_OVER).memory;
    const store = { list: async () => [{ cluster: "prod", memory: writeMemory(stored, "1") }] };
    const memory = createStoredMemory({ store, version: "1", logger: silentLogger });

    memory.save("prod", observe({ ...MERGED, afterMs: HOUR_MS }).memory);
    await memory.recall();

    expect(memory.load("prod").last.raftHistory.value.rollback.staleNodes).toEqual(OLD);
  });
});
