import { describe, expect, it } from "@jest/globals";
import { advanceRecovery } from "../../../src/diagnosis/recovery/advance.ts";
import { currentStep } from "../../../src/diagnosis/recovery/current-step.ts";
import { NO_HISTORY } from "../../../src/diagnosis/recovery/history.ts";
import { recoveryStateOf } from "../../../src/diagnosis/recovery/state.ts";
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

  it("does not restart an empty node that is sealed while it joins", () => {
    const joining = (state): Sketch => ({ nodes: { "vault-0": transit, "vault-2": { state, ...transit } } });

    expect(follow([joining("uninitialized"), "yes"], [joining("sealed"), "yes"])).toBe("wait");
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
});
