import { describe, expect, it } from "@jest/globals";
import { evaluateCluster } from "../../../src/diagnosis/evaluation/evaluate.ts";
import { toProcessStart } from "../../../src/diagnosis/facts/process-start.ts";
import { diskCheckOf } from "../../../src/diagnosis/guards/disk-check.ts";
import { objectToInstruction } from "../../../src/diagnosis/guards/instructions.ts";
import { unreadRestarts } from "../../../src/diagnosis/observation/raft-disks.ts";
import { PROBLEMS } from "../../../src/diagnosis/problems/index.ts";
import { readMemory, writeMemory } from "../../../src/diagnosis/stored-memory.ts";
import { buildStatusView } from "../../../src/diagnosis/views/status-view.ts";
import { buildClusterState, member, NOW } from "../cluster-state.ts";

const ALL = ["vault-0", "vault-1", "vault-2"];
const [A, B, C] = ALL;
const SEALED = { state: "sealed" };
const EMPTY = { state: "uninitialized" };
const POLL_MS = 15_000;
const DAY_MS = 86_400_000;

const at = (index, leader = "", more = {}) => ({
  state: "standby",
  leader: {
    leaderAddress: leader && `https://${leader}:8200`,
    leaderClusterAddress: leader && `https://${leader}:8201`,
    raftCommittedIndex: index,
    raftAppliedIndex: index,
    ...more,
  },
});

/** `nodes` has an index for each node that follows the leader. `election` counts the elections of all histories. */
function led(leader, { election, term, members = ALL, ...facts }, ...nodes) {
  const activeTime = new Date(NOW + election * 1000).toISOString();
  const sketch = (node, name) => {
    if (typeof node !== "number") return node;
    return name === leader ? { ...at(node, leader, { activeTime }), state: "active" } : at(node, leader);
  };
  const listed = members?.map((name) => member(name, { leader: name === leader, ...(name === leader && { term }) }));
  return {
    nodes: Object.fromEntries(ALL.map((name, index) => [name, sketch(nodes[index], name)])),
    facts: { ...facts, ...(listed && { members: listed }) },
  };
}

const leaderless = (...nodes) => ({ nodes: Object.fromEntries(ALL.map((name, index) => [name, nodes[index]])) });
const later = (state, afterMs) => ({ ...state, afterMs });

/** Evaluates the states in turn. Between them the memory passes through the store, and through an upgrade of sealwatch. */
function after(...states) {
  return states.reduce((last, { afterMs = POLL_MS, ...sketch }) => {
    const before = last && readMemory(writeMemory(last.memory, "older"), "newer");
    const state = buildClusterState({ ...sketch, at: (before?.at ?? NOW) + afterMs, last: before?.last });
    return evaluateCluster(PROBLEMS, state, before);
  }, undefined).evaluation;
}

const findings = (...states) =>
  after(...states)
    .problems.filter(({ name }) => name === "old-data" || name === "data-rolled-back")
    .map(({ name, node }) => `${name} ${node}`);

const OLD = led(A, { election: 1, term: 7 }, 150, 150, 150);
const ALONE = led(A, { election: 2, term: 4, members: [A] }, 60, "closed", "closed");
const NEW = { election: 2, term: 4 };
const rebuilt = (index) => [OLD, ALONE, led(A, NEW, index, index, index)];
const bothSealed = (index) => [...rebuilt(index), leaderless(at(index), SEALED, SEALED)];
const bothAhead = led(A, { election: 3, term: 5 }, 105, 150, 150);
const BOTH = [`old-data ${B}`, `old-data ${C}`];

/** B's counters, as they are read at this index. Its process started after so many polls. */
function countersOfB({
  state,
  polls,
  index,
  indexBefore = index,
  applied,
  stored = applied + 1,
  leaderships = 1,
  more = {},
}) {
  const values = {
    start_time_seconds: (NOW + polls * POLL_MS) / 1000,
    raft_fsm_applyBatchNum_sum: applied,
    raft_boltdb_logsPerBatch_sum: stored,
    raft_state_leader: leaderships,
    ...more,
  };
  const samples = Object.entries(values).map(([name, value]) => ({ name, value, labels: {} }));
  const start = toProcessStart(B, samples, { before: indexBefore, after: index }, { status: { state } });
  const starts = state === "active" ? { leaderStart: start } : { standbyStarts: [start] };
  return { processes: { leader: B, byNode: {}, restarts: [], ...starts } };
}

const ledByB = (index, counters) =>
  led(
    B,
    { election: 4, term: 6, ...countersOfB({ state: "active", polls: 3.5, index, ...counters }) },
    index,
    index,
    index,
  );
const followedByB = (index, counters) =>
  led(
    A,
    { election: 3, term: 5, ...countersOfB({ state: "standby", polls: 3.5, index, ...counters }) },
    index,
    index,
    index,
  );
const caughtUp = (index) => led(A, { election: 3, term: 5 }, index, index, index);

describe("an old disk of a member", () => {
  it.each([
    ["it is behind what the node had", [...bothSealed(200), leaderless(at(200), at(150), SEALED)], [BOTH[0]]],
    ["it is ahead of the rebuilt leader", [...bothSealed(100), bothAhead], BOTH],
    ["its restart was not seen", [...rebuilt(100), bothAhead, bothAhead], BOTH],
    ["it has caught up since", [...bothSealed(100), bothAhead, led(A, { election: 3, term: 5 }, 300, 300, 300)], BOTH],
    ["its counters show that it started behind", [...bothSealed(200), followedByB(210, { applied: 58 })], [BOTH[0]]],
    ["its counters show that it started ahead", [...bothSealed(100), followedByB(300, { applied: 148 })], [BOTH[0]]],
    ["it was stopped since", [...bothSealed(100), bothAhead, leaderless(at(105), "closed", SEALED)], BOTH],
    ["sealwatch missed the rebuild", [OLD, later(led(A, NEW, 100, 100, 100), DAY_MS), bothAhead, bothAhead], BOTH],
  ])("pages, and is never brought back or counted on, when %s", (_, states, expected) => {
    const evaluation = after(...states);
    const { next, problems } = buildStatusView(evaluation);
    const query = { nodes: [B], outage: false, begun: false };

    expect(findings(...states)).toEqual(expected);
    expect(["unseal", "restart"].filter((kind) => !objectToInstruction(evaluation, { ...query, kind }))).toEqual([]);
    expect(next.step).toBe("stop");
    expect(problems.filter(({ name }) => name === "cut-off-standby" || name === "stalled-standby")).toEqual([]);
    expect(problems.find(({ name }) => name === "majority-sealed")?.detail ?? "").not.toContain(B);
  });

  it("is neither blamed on the firewall nor kept in raft when it cannot forward", () => {
    const cutOff = led(A, { election: 3, term: 5, notForwarding: [B, C] }, 300, 300, 300);
    const { problems, prohibitions, nodes } = buildStatusView(after(...bothSealed(100), bothAhead, cutOff));

    expect(nodes.filter(({ isFailing }) => isFailing).map(({ name }) => name)).toEqual([B, C]);
    expect(problems.map(({ name }) => name)).not.toContain("forwarding-fails");
    expect(prohibitions.flatMap(({ remedies }) => remedies)).not.toContain("remove");
    expect(new Set(problems.map(({ says, detail }) => says + detail)).size).toBe(problems.length);
  });

  it("leads to its removal while the others have a quorum, and to a recovery without it otherwise", () => {
    const one = [...rebuilt(200), led(A, NEW, 200, 150, 200), led(A, NEW, 200, "closed", 200)];
    const both = [...bothSealed(100), bothAhead, leaderless(at(105), "closed", "closed")];

    expect(buildStatusView(after(...one)).next).toMatchObject({ step: "remove", nodes: [B] });
    expect(buildStatusView(after(...both)).next).toMatchObject({ step: "copy-data", nodes: [A] });
    expect(findings(...one, led(A, { ...NEW, members: [A, C] }, 201, "closed", 201))).toEqual([]);
  });

  const replaced = [OLD, led(A, { election: 2, term: 8, members: [A] }, 160, "closed", "closed")];
  it.each([
    ["the index falls", [...bothSealed(200), led(B, { election: 3, term: 8 }, at(200), 155, 155)]],
    [
      "their snapshot has overwritten the others",
      [...bothSealed(200), led(B, { election: 3, term: 8 }, 155, 155, 155)],
    ],
    ["index and term jump", [...bothSealed(100), led(B, { election: 3, term: 8 }, 155, 155, 155)]],
    ["sealwatch was down", [...rebuilt(100), later(led(B, { election: 3, term: 8 }, 900, 900, 900), DAY_MS)]],
    ["it was known to be old", [...bothSealed(100), bothAhead, led(B, { election: 4, term: 6 }, 155, 155, 155)]],
    ["its counters show that it started behind", [...bothSealed(200), ledByB(210, { applied: 58 })]],
    ["its counters show that it started ahead", [...bothSealed(100), caughtUp(300), ledByB(400, { applied: 248 })]],
    ["its start seems a second early", [...bothSealed(200), ledByB(210, { applied: 58, polls: 3 - 1 / 15 })]],
    ["it has skipped entries, and no restart was seen", [...rebuilt(200), ledByB(210, { applied: 58, stored: 155 })]],
    [
      "it dates from before peers.json",
      [
        ...replaced,
        led(A, { election: 2, term: 8 }, 200, 200, 200),
        led(B, { election: 3, term: 8 }, "closed", 155, 155),
      ],
    ],
    [
      "VMs were reverted without any recovery",
      [OLD, led(B, { election: 2, term: 8, members: null }, "closed", 90, 90)],
    ],
  ])("is a rollback once it leads, when %s", (_, states) => {
    expect(findings(...states)).toEqual([`data-rolled-back ${A}`]);
    expect(findings(...states, states.at(-1))).toEqual([`data-rolled-back ${A}`]);
  });

  it("has the node with the lost writes stopped first, and no guard objects", () => {
    const takenOver = (holder) => after(...rebuilt(200), led(B, { election: 3, term: 8 }, holder, 155, 155));
    const stop = { kind: "stop", nodes: [A], outage: true, begun: false };

    expect(buildStatusView(takenOver(200)).next).toMatchObject({ nodes: [A], command: "systemctl stop vault" });
    expect(objectToInstruction(takenOver(200), stop)).toBeUndefined();
    expect(buildStatusView(takenOver("closed")).next.step).toBe("fix");
  });

  it.each([
    ["a rebuild", rebuilt(100)],
    ["a rebuild without a token", [OLD, led(A, { election: 2, members: null }, 60, "unreached", "unreached")]],
    ["a rebuild on another node", [OLD, led(B, { election: 2, term: 4, members: [B] }, "closed", 60, "closed")]],
    ["a rebuild that sealwatch missed", [OLD, later(led(B, NEW, 100, 100, 100), DAY_MS)]],
    [
      "a second rebuild",
      [
        ...rebuilt(200),
        leaderless(at(55), "closed", "closed"),
        led(A, { election: 3, term: 4, members: [A] }, 60, "closed", "closed"),
      ],
    ],
    ["a restore in place", [...rebuilt(100), led(A, NEW, 400, 100, 400), led(A, NEW, 400, 400, 400)]],
    ["a restart", [...bothSealed(100), ledByB(105, { applied: 4 })]],
    ["a restart as the index passes the old one", [...bothSealed(148), ledByB(300, { applied: 149 })]],
    ["a seal without a restart", [...bothSealed(100), ledByB(105, { applied: 45, polls: 2.5 })]],
    ["counters that have expired", [...bothSealed(100), caughtUp(160), ledByB(400, { applied: 20 })]],
    [
      "a node that got a snapshot",
      [...bothSealed(100), ledByB(300, { applied: 20, more: { raft_rpc_installSnapshot_count: 1 } })],
    ],
    [
      "writes that no poll saw before all nodes stopped",
      [...rebuilt(100), leaderless(SEALED, SEALED, SEALED), ledByB(210, { applied: 8 })],
    ],
    ["writes in progress", [...rebuilt(100), ledByB(410, { indexBefore: 400, applied: 340, stored: 440 })]],
    [
      "a leader that once lost its quorum",
      [...rebuilt(100), ledByB(400, { applied: 340, stored: 440, leaderships: 2 })],
    ],
    ["a follower that is catching up", [...bothSealed(100), followedByB(200, { applied: 99, stored: 900 })]],
    [
      "an election as the index passes the old one",
      [...bothSealed(148), led(B, { election: 3, term: 5 }, 153, 153, 153)],
    ],
    ["a lagging follower", [...rebuilt(100), led(A, NEW, 500, 100, 500), led(A, NEW, 900, 101, 900)]],
    ["followers that are queried later", [...rebuilt(100), led(A, NEW, 140, 160, 160), led(A, NEW, 200, 220, 220)]],
    [
      "a deposed leader",
      [...rebuilt(100), led(B, { election: 3, term: 5 }, "silent", 120, 120), led(A, NEW, 100, "silent", "silent")],
    ],
  ])("is not seen in %s", (_, states) => {
    expect(findings(...states)).toEqual([]);
  });
});

describe("the counters of the nodes", () => {
  const unread = (...states) => {
    const { raftHistory, at: now } = after(...states);
    return unreadRestarts(raftHistory, now);
  };

  it("are read only after a restore, and on a standby only once after its restart", () => {
    const answered = followedByB(105, { applied: 4 });

    expect(unread(OLD, leaderless(at(150), SEALED, SEALED))).toBeUndefined();
    expect(unread(...rebuilt(100))).toEqual([]);
    expect(unread(...bothSealed(100))).toEqual([B, C]);
    expect(unread(...bothSealed(100), answered)).toEqual([C]);
    expect(unread(...bothSealed(100), answered, later(caughtUp(110), DAY_MS))).toEqual([]);
  });
});

describe("a check of the disks", () => {
  const checked = (...states) => diskCheckOf(after(...states), ALL)?.nodes ?? [];
  const rejoined = [
    OLD,
    led(A, { election: 1, term: 7, members: [A, C] }, 160, "closed", 160),
    led(A, { election: 1, term: 7 }, 170, 170, 170),
  ];
  const recovered = [
    OLD,
    led(A, { election: 2, term: 8, members: [A] }, 160, "closed", "closed"),
    led(A, { election: 2, term: 8 }, 170, 170, 170),
  ];

  it.each([
    ["both sealed nodes of a rebuilt cluster", bothSealed(100), [B, C]],
    ["the node that got the snapshot", [...rebuilt(100), led(B, { election: 3, term: 5 }, "closed", 105, 105)], [A]],
    [
      "a rebuild that lost no entry",
      [
        OLD,
        leaderless(EMPTY, "closed", "closed"),
        led(A, { election: 2, term: 9, members: [A] }, 160, "closed", "closed"),
        led(A, NEW, 170, 170, 170),
        led(A, NEW, 170, SEALED, 170),
      ],
      [B],
    ],
    ["a quorum of replaced nodes", [...recovered, leaderless(SEALED, SEALED, SEALED)], [B, C]],
    ["no node of an ordinary outage", [OLD, leaderless(SEALED, SEALED, SEALED)], []],
    [
      "no node whose volume was only missing",
      [
        OLD,
        leaderless(EMPTY, EMPTY, EMPTY),
        led(B, { election: 2, term: 8 }, 155, 155, 155),
        leaderless(SEALED, SEALED, SEALED),
      ],
      [],
    ],
    ["no single replaced peer", [...rejoined, leaderless(SEALED, SEALED, SEALED)], []],
    ["no node that joins for the first time", [OLD, ALONE, led(A, { ...NEW, members: [A] }, 60, SEALED, "closed")], []],
    ["no node a week later", [...rebuilt(100), later(leaderless(at(100), SEALED, SEALED), 8 * DAY_MS)], []],
  ])("is needed for %s", (_, states, nodes) => {
    expect(checked(...states)).toEqual(nodes);
  });

  it("comes before the unseal in the status, and in the advice of each problem", () => {
    const evaluation = after(...bothSealed(100));
    const { command, reason } = diskCheckOf(evaluation, ALL);
    const { next } = buildStatusView(evaluation);

    expect(next).toMatchObject({ step: "unseal", command });
    expect(evaluation.problems.find(({ name }) => name === "majority-sealed").helps).toContain(reason);
  });
});
