import { describe, expect, it } from "@jest/globals";
import { objectToInstruction } from "../../../src/diagnosis/guards/instructions.ts";
import { advanceRecovery } from "../../../src/diagnosis/recovery/advance.ts";
import { currentStep } from "../../../src/diagnosis/recovery/current-step.ts";
import { buildContext } from "../../../src/diagnosis/recovery/context.ts";
import { describeStep } from "../../../src/diagnosis/recovery/describe.ts";
import { hasEffect } from "../../../src/diagnosis/recovery/effects.ts";
import { NO_HISTORY } from "../../../src/diagnosis/recovery/history.ts";
import { nextStep } from "../../../src/diagnosis/recovery/next-step.ts";
import { recoveryStateOf } from "../../../src/diagnosis/recovery/state.ts";
import { isQuestion } from "../../../src/diagnosis/recovery/step.ts";
import { evaluateSketch, member, NOW, type Sketch } from "../cluster-state.ts";

const members = ["vault-0", "vault-1", "vault-2"].map((name) => member(name));
const last = { members: { value: members, at: NOW - 60_000 } };
const operations = { seals: [], lifted: [], readAt: NOW };
const transit = { seal: { type: "transit", recoverySeal: true } };
const ONE_LEFT = { "vault-0": { state: "standby" }, "vault-1": "closed", "vault-2": "closed" } as const;
const ALL_STOPPED = { ...ONE_LEFT, "vault-0": "closed" } as const;
const seal = { run: "r", by: "bob", at: NOW - 1000, until: NOW };

const stepOf = (sketch: Sketch) => currentStep(evaluateSketch({ last, ...sketch }));

it.each<[string, Sketch, string, string[]]>([
  ["a healthy cluster", { facts: { members } }, "done", []],
  ["a stopped standby", { nodes: { "vault-2": "closed" } }, "start", ["vault-2"]],
  ["two stopped nodes", { nodes: ONE_LEFT }, "start", ["vault-1", "vault-2"]],
  [
    "a sealed node that restores the quorum",
    { nodes: { ...ONE_LEFT, "vault-2": { state: "sealed" } } },
    "unseal",
    ["vault-2"],
  ],
  [
    "a sealed node with auto-unseal",
    { nodes: { "vault-0": transit, "vault-2": { state: "sealed", ...transit } } },
    "test-kms",
    ["vault-2"],
  ],
  [
    "a seal migration",
    { nodes: { "vault-2": { state: "sealed", seal: { migration: true } } } },
    "migrate",
    ["vault-2"],
  ],
  ["a node that times out", { nodes: { "vault-2": "silent" } }, "fix", ["vault-2"]],
  [
    "a node that only sealwatch cannot reach",
    { nodes: { "vault-2": "unreached" }, facts: { members } },
    "wait",
    ["vault-2"],
  ],
  [
    "a stopped node outside raft",
    { nodes: { "vault-2": "closed" }, facts: { members: members.slice(0, 2) } },
    "ask-rejoin",
    ["vault-2"],
  ],
  ["an unsealed node outside raft", { facts: { members: members.slice(0, 2) } }, "stop", ["vault-2"]],
  [
    "a leader without a majority or a list of members",
    { nodes: { "vault-1": "closed", "vault-2": "closed" } },
    "wait",
    ["vault-1", "vault-2"],
  ],
  ["two leaders", { nodes: { "vault-1": { state: "active" }, "vault-2": "closed" } }, "fix", []],
  [
    "a seal on purpose",
    { nodes: ALL_STOPPED, facts: { operations: { ...operations, seals: [seal] } } },
    "stay-sealed",
    [],
  ],
  [
    "one node that was sealed on purpose",
    { nodes: ONE_LEFT, facts: { operations: { ...operations, seals: [{ ...seal, node: "vault-1" }] } } },
    "start",
    ["vault-2"],
  ],
])("gives the step for %s", (_name, sketch, kind, nodes) => {
  expect(stepOf(sketch)).toMatchObject({ kind, nodes });
});

it.each([
  ["2.2.2", "2.2.2"],
  ["2.3.0", undefined],
])("installs an upgrade's version %s before a start only if it has been active", (version, installed) => {
  const upgrade = { run: "r", by: "bob", at: NOW, version };

  expect(stepOf({ nodes: { "vault-2": "closed" }, facts: { operations: { ...operations, upgrade } } }).version).toBe(
    installed,
  );
});

describe("after a step", () => {
  const follow = (...sketches: readonly [Sketch, "yes" | "skipped"][]) =>
    sketches.reduce(
      (history, [sketch, outcome]) =>
        advanceRecovery(recoveryStateOf(evaluateSketch({ last, ...sketch })), {}, history, outcome).history,
      NO_HISTORY,
    ).pending?.kind;

  it("waits once for the leader to list the members", () => {
    expect(follow([{ nodes: ONE_LEFT }, "yes"], [{}, "yes"])).toBe("wait");
    expect(follow([{ nodes: ONE_LEFT }, "yes"], [{}, "yes"], [{}, "skipped"])).toBe("done");
  });

  it("waits for a node that autopilot still calls lost only if it was just repaired", () => {
    const lost = {
      nodes: { "vault-2": { health: { haConnectionHealthy: false } } },
      facts: { members: [...members.slice(0, 2), member("vault-2", { healthy: false, lastContactMs: 60_000 })] },
    };

    expect(follow([lost, "yes"])).toBe("fix");
    expect(follow([{ nodes: { "vault-2": "closed" } }, "yes"], [lost, "yes"])).toBe("wait");
  });

  it.each([
    ["the others have a quorum", members[1], "retry"],
    ["the quorum may need it", member("vault-1", { voter: false, staysNonVoter: true }), undefined],
  ])("offers to replace an unsealed node that nobody can fix only if it may stop: %s", (_name, other, subject) => {
    const state = recoveryStateOf(
      evaluateSketch({
        nodes: { "vault-2": { health: { haConnectionHealthy: false } } },
        facts: { members: [members[0], other, member("vault-2", { healthy: false, lastContactMs: 60_000 })] },
      }),
    );
    const { history } = advanceRecovery(state, {}, NO_HISTORY, "withdrawn");

    expect(history.pending?.kind).toBe("fix");
    expect(advanceRecovery(state, {}, history, "skipped").step).toEqual({
      kind: "ask-continue",
      nodes: ["vault-2"],
      subject,
    });
  });

  it("gives a problem's advice instead of a wait once the problem has lasted, unless something was just repaired", () => {
    const fresh = evaluateSketch({ last, nodes: { "vault-2": { health: { haConnectionHealthy: false } } } });
    const lasting = { ...fresh, problems: fresh.problems.map((each) => ({ ...each, since: NOW - 30_000 })) };
    const repaired = { ...NO_HISTORY, attempts: [{ kind: "start", node: "vault-1", hasFailed: false }] };
    const kindOf = (evaluation, history) => advanceRecovery(recoveryStateOf(evaluation), {}, history, "yes").step.kind;

    expect([kindOf(fresh, NO_HISTORY), kindOf(lasting, NO_HISTORY), kindOf(lasting, repaired)]).toEqual([
      "wait",
      "fix",
      "wait",
    ]);
  });

  it.each([
    ["looked healthy for a moment", { state: "unsealed", isHealthy: false }],
    ["is empty", { state: "uninitialized", isHealthy: false }],
  ])("restarts a reconfigured node that %s, until its log shows a new process", (_name, trouble) => {
    const healthy = recoveryStateOf(evaluateSketch({ last, facts: { members } }));
    const troubled = (startedAt: number) => ({
      ...healthy,
      nodes: healthy.nodes.map((node) => (node.name === "vault-2" ? { ...node, ...trouble, startedAt } : node)),
    });
    const reconfigured = { ...NO_HISTORY, errors: [{ node: "vault-2", since: 1, verdict: "reconfigured" }] };
    const calm = advanceRecovery(healthy, {}, reconfigured, "withdrawn");
    const { step, history } = advanceRecovery(troubled(1), {}, calm.history, "withdrawn");

    expect([calm.step.kind, step.kind]).toEqual(["done", "restart"]);
    expect([1, 2].map((startedAt) => hasEffect(troubled(startedAt), history.pending))).toEqual([false, true]);
  });

  it("does not restart an empty node that is sealed while it joins", () => {
    const joining = (state): Sketch => ({ nodes: { "vault-0": transit, "vault-2": { state, ...transit } } });

    expect(follow([joining("uninitialized"), "yes"], [joining("sealed"), "yes"])).toBe("wait");
  });
});

describe("when steps have no effect", () => {
  /** Skips every task, and says yes to every question. */
  const stepsOf = (sketch: Sketch, count: number, from = NO_HISTORY) => {
    const state = recoveryStateOf(evaluateSketch({ last, ...sketch }));
    let history = from;
    return Array.from({ length: count }, () => {
      const outcome = history.pending !== undefined && isQuestion(history.pending) ? "yes" : "skipped";
      ({ history } = advanceRecovery(state, {}, history, outcome));
      return history.pending?.kind;
    }).filter((kind) => kind !== "ask-continue");
  };
  const LEADER_DEAD = { "vault-0": "closed" } as const;
  const joining = { facts: { members: [...members.slice(0, 2), member("vault-2", { voter: false, healthy: false })] } };

  it("leads from an election that cannot be fixed to the voter that is down", () => {
    expect(stepsOf({ leaderStatus: { by: "nobody" }, nodes: LEADER_DEAD }, 6)).toEqual([
      "start",
      "wait",
      "fix",
      "ask-lost",
      "copy-data",
    ]);
  });

  it("unseals a non-voter before peers.json if a failed election has disproved the list of members", () => {
    const value = [...members, member("vault-3", { voter: false, staysNonVoter: true })];
    const sketch: Sketch = {
      leaderStatus: { by: "nobody" },
      nodes: { ...LEADER_DEAD, "vault-3": { state: "sealed" } },
      last: { members: { ...last.members, value } },
    };
    const history = { ...NO_HISTORY, deadlocked: ["vault-1", "vault-2"], gone: ["vault-0"] };

    expect(stepsOf(sketch, 1, history)).toEqual(["unseal"]);
  });

  it("gives up no data while every voter is unsealed", () => {
    const steps = stepsOf({ nodes: { "vault-0": { state: "standby" } }, leaderStatus: { by: "nobody" } }, 9);

    expect(new Set(steps)).toEqual(new Set(["wait", "fix"]));
  });

  it("awaits no election from a standby that raft does not list", () => {
    const layout = { storage: "raft", members: [members[0], members[2]] };

    expect(stepsOf({ leaderStatus: { by: "nobody" }, nodes: LEADER_DEAD, facts: { layout } }, 3)).toEqual([
      "start",
      "ask-lost",
      "copy-data",
    ]);
  });

  it.each([{ state: "sealed" }, "silent"] as const)(
    "checks a node that joined in vain and is %j, then rejoins it",
    (node) => {
      const history = { ...NO_HISTORY, attempts: [{ kind: "rejoin", node: "vault-2", hasFailed: true }] } as const;

      expect(stepsOf({ nodes: { "vault-2": node }, ...joining }, 5, history)).toEqual(["fix", "rejoin", "fix"]);
    },
  );

  it("rejoins a non-voter that no restart unseals, but never a voter", () => {
    const nodes = { "vault-2": { state: "sealed" } } as const;

    expect(stepsOf({ nodes, ...joining }, 5)).toEqual(["unseal", "restart", "rejoin"]);
    expect(stepsOf({ nodes, facts: { members } }, 12)).not.toContain("rejoin");
  });

  it.each([
    [LEADER_DEAD, ["no-leader"], true],
    [LEADER_DEAD, [], false],
    [{ "vault-0": { state: "standby" } }, ["no-leader"], false],
  ] as const)("guards peers.json beside a quorum, with %j and despite %j", (nodes, despite, isAllowed) => {
    const evaluation = evaluateSketch({ last, nodes, leaderStatus: { by: "nobody" } });
    const query = { kind: "peers.json", nodes: ["vault-1", "vault-2"], outage: false, despite, begun: false } as const;

    expect(objectToInstruction(evaluation, query) === undefined).toBe(isAllowed);
  });

  it("allows wiping a node that times out only if it has no vote", () => {
    const query = { kind: "wipe", nodes: ["vault-2"], outage: false, begun: false } as const;
    const objectTo = (sketch: Sketch) =>
      objectToInstruction(evaluateSketch({ nodes: { "vault-2": "silent" }, ...sketch }), query);

    expect(objectTo(joining)).toBeUndefined();
    expect(objectTo({ facts: { members } })).toBeDefined();
  });
});

it("keeps naming survivors that have stopped, until the run has seen that", () => {
  const state = recoveryStateOf(evaluateSketch({ nodes: ONE_LEFT, last }));
  const history = (["withdrawn", "skipped", "yes", "yes"] as const).reduce(
    (before, outcome) => advanceRecovery(state, {}, before, outcome).history,
    NO_HISTORY,
  );
  const recovery = { run: "r", session: JSON.stringify({ intent: {}, history }), status: "open" } as const;

  expect(stepOf({ nodes: ALL_STOPPED, facts: { operations: { ...operations, recovery } } })).toMatchObject({
    kind: "stop-survivors",
    nodes: ["vault-0"],
  });
});

describe("between the stop for peers.json and the first leader", () => {
  const state = recoveryStateOf(evaluateSketch({ nodes: ONE_LEFT, last }));
  const history = (["withdrawn", "skipped", "yes", "yes", "yes"] as const).reduce(
    (before, outcome) => advanceRecovery(state, {}, before, outcome).history,
    NO_HISTORY,
  );

  it.each([
    ["open", "peers-json"],
    ["ended", "ask-recovery"],
  ] as const)("starts no lost node if the run is %s", (status, kind) => {
    const recovery = { run: "r", session: JSON.stringify({ intent: {}, history }), status };
    const step = stepOf({ nodes: ALL_STOPPED, facts: { operations: { ...operations, recovery } } });

    expect(step).toMatchObject({ kind, nodes: ["vault-0"], warning: expect.stringContaining("vault-1, vault-2") });
  });

  it("asks before it goes on when a lost node has returned", () => {
    const recovery = { run: "r", session: JSON.stringify({ intent: {}, history }), status: "open" } as const;
    const nodes = { ...ALL_STOPPED, "vault-1": { state: "sealed" } } as const;

    expect(stepOf({ nodes, facts: { operations: { ...operations, recovery } } })).toMatchObject({
      kind: "ask-recovery",
      nodes: ["vault-0"],
    });
  });
});

it("has people make an empty member join before it asks for its data", () => {
  const state = recoveryStateOf(
    evaluateSketch({ last, nodes: { "vault-2": { state: "uninitialized" } }, facts: { members } }),
  );
  const waited = { ...NO_HISTORY, attempts: [{ kind: "wait", node: "vault-2", hasFailed: true }] };

  expect(nextStep(state, {}, waited)).toEqual({ kind: "ask-lost", subject: "empty", nodes: ["vault-2"] });
});

it("names a missing peers.json first if the survivors elect no leader", () => {
  const standby = { state: "standby", leader: { leaderAddress: "" } } as const;
  const evaluation = evaluateSketch({ last, nodes: { "vault-0": standby, "vault-1": standby, "vault-2": "closed" } });
  const peers = { survivors: ["vault-0", "vault-1"], lost: ["vault-2"], stage: "started" } as const;
  const [state, history] = [recoveryStateOf(evaluation), { ...NO_HISTORY, peers, excluded: peers.lost }];

  const { advice } = describeStep(evaluation, buildContext(state, {}, history), nextStep(state, {}, history));

  expect(advice).toMatch(/^[^.]*vault-0, vault-1[^.]*peers\.json/u);
});
