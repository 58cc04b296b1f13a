import { describe, expect, it } from "@jest/globals";
import { evaluateCluster, type ClusterMemory, type Evaluation } from "../../../src/diagnosis/evaluation/evaluate.ts";
import { objectToInstruction } from "../../../src/diagnosis/guards/instructions.ts";
import { objectionsTo } from "../../../src/diagnosis/guards/objections.ts";
import { PROBLEMS } from "../../../src/diagnosis/problems/index.ts";
import { advanceRecovery } from "../../../src/diagnosis/recovery/advance.ts";
import { currentStep } from "../../../src/diagnosis/recovery/current-step.ts";
import { NO_HISTORY } from "../../../src/diagnosis/recovery/history.ts";
import { recoveryStateOf } from "../../../src/diagnosis/recovery/state.ts";
import { readMemory, writeMemory } from "../../../src/diagnosis/stored-memory.ts";
import { buildStatusView } from "../../../src/diagnosis/views/status-view.ts";
import { buildClusterState, member, NOW, type NodeSketch, type Sketch } from "../cluster-state.ts";

const [OLD, NEW] = ["2.2.2", "2.3.0"];
const NAMES = ["vault-0", "vault-1", "vault-2"];

/** Evaluates the polls in turn. Between two polls, another release of sealwatch takes over the stored memory. */
function after(...polls: readonly Sketch[]): Evaluation {
  let memory: ClusterMemory | undefined;
  const [last] = polls
    .map((sketch, index) => {
      const state = buildClusterState({ at: NOW + index * 15_000, ...sketch, last: memory?.last });
      const result = evaluateCluster(PROBLEMS, state, memory);
      memory = readMemory(writeMemory(result.memory, "one"), "another");
      return result.evaluation;
    })
    .toReversed();
  return last;
}

/** The first active node lists these members, and every node that runs follows it. */
function poll(nodes: readonly NodeSketch[], facts: Sketch["facts"] = {}, listed = NAMES): Sketch {
  const stateOf = (node: NodeSketch) => (typeof node === "object" && "state" in node ? node.state : undefined);
  const leader = NAMES.find((_name, index) => stateOf(nodes[index]) === "active");
  const members = listed.map((name) => {
    const healthy = ["active", "standby"].includes(stateOf(nodes[NAMES.indexOf(name)]) ?? "");
    return member(name, { leader: name === leader, healthy, lastContactMs: healthy ? 1000 : 60_000 });
  });
  const following = {
    leader: { leaderAddress: `https://${leader}:8200`, leaderClusterAddress: `https://${leader}:8201` },
  };
  const sketches = nodes.map((node) => (typeof node === "object" && leader ? { ...node, ...following } : node));
  return {
    nodes: Object.fromEntries(NAMES.map((name, index) => [name, sketches[index]])),
    ...(leader === undefined ? { leaderStatus: { by: "nobody" }, facts } : { facts: { members, ...facts } }),
  };
}

const running = (state) => (version: string) => ({ state, version });
const [active, standby, sealed, empty] = ["active", "standby", "sealed", "uninitialized"].map(running);
const during = (upgrade: object) => ({
  operations: { seals: [], lifted: [], readAt: NOW, upgrade: { run: "r", by: "bob", at: NOW, ...upgrade } },
});
const NO_RUN = { operations: { seals: [], lifted: [], readAt: NOW } };

const nodesWith = ({ problems, consequences }: Evaluation, problem: string) =>
  [...problems, ...consequences].filter(({ name }) => name === problem).map(({ node }) => node);
const mayUnseal = (evaluation: Evaluation, node: string) =>
  objectToInstruction(evaluation, { kind: "unseal", nodes: [node], outage: false, begun: false }) === undefined;
const keepsLeader = (evaluation: Evaluation, leader: string) =>
  (["step-down", "restart"] as const).every((remedy) => objectionsTo(evaluation, remedy, leader).length > 0);

describe("the version that the data requires", () => {
  const PREPARED = poll([active(OLD), standby(NEW), standby(NEW)]);
  const TAKEN_OVER = poll(["closed", active(NEW), standby(NEW)]);
  const UPGRADED = poll([standby(NEW), active(NEW), standby(NEW)]);
  const ALL_DOWN = poll(["closed", "closed", "closed"]);

  it.each<[string, readonly Sketch[], string, string | undefined]>([
    ["the old leader after a takeover", [PREPARED, TAKEN_OVER], "start", NEW],
    ["an unreachable old leader", [PREPARED, poll(["unreached", active(NEW), standby(NEW)])], "start", NEW],
    ["the old leader during the election", [PREPARED, poll(["closed", standby(NEW), standby(NEW)])], "start", NEW],
    [
      "the old leader, if the upgraded nodes cannot lead",
      [PREPARED, { ...poll(["closed", standby(NEW), standby(NEW)]), at: NOW + 120_000 }],
      "start",
      undefined,
    ],
    ["every node after an outage", [PREPARED, TAKEN_OVER, ALL_DOWN], "start", NEW],
    ["a sealed old node at first sight", [poll([sealed(OLD), active(NEW), standby(NEW)])], "update", NEW],
    ["an unsealed old node at first sight", [poll([standby(OLD), active(NEW), standby(NEW)])], "update", NEW],
    ["an old node that took over again", [TAKEN_OVER, PREPARED], "update", NEW],
    ["nodes that all came back old", [UPGRADED, poll([sealed(OLD), sealed(OLD), sealed(OLD)])], "update", NEW],
    [
      "an old node that raft has removed",
      [PREPARED, poll(["closed", active(NEW), standby(NEW)], {}, NAMES.slice(1))],
      "ask-rejoin",
      undefined,
    ],
    ["an upgraded node", [UPGRADED, TAKEN_OVER], "start", undefined],
    [
      "a standby while the old version is active",
      [poll([active(OLD), standby(NEW), sealed(OLD)])],
      "unseal",
      undefined,
    ],
    [
      "an upgraded standby of an old leader",
      [PREPARED, poll([active(OLD), standby(NEW), "closed"])],
      "start",
      undefined,
    ],
    ["a node that hides its version", [poll([sealed(""), active(NEW), standby(NEW)])], "unseal", undefined],
  ])("decides the step for %s", (_name, polls, kind, version) => {
    expect(currentStep(after(...polls))).toMatchObject({ kind, version });
  });

  it("lets no problem's advice start or unseal the old node", () => {
    for (const node of ["closed", "unreached", sealed(OLD)] as const) {
      const evaluation = after(PREPARED, poll([node, active(NEW), standby(NEW)]));
      const bringing = [...evaluation.problems, ...evaluation.consequences].filter(({ name }) =>
        PROBLEMS.find((each) => each.name === name)?.orders.some(({ orders }) => ["start", "unseal"].includes(orders)),
      );

      expect(new Set(bringing.map(({ isWithheld }) => isWithheld))).toEqual(new Set([true]));
      expect(mayUnseal(evaluation, "vault-0")).toBe(false);
      expect(buildStatusView(evaluation).next?.command).toMatch(/2\.3\.0.* && install .* && systemctl start vault$/u);
    }
  });

  it("names the version for a node that sealwatch has never seen", () => {
    expect(buildStatusView(after(TAKEN_OVER)).next?.advice).toContain(NEW);
  });

  it("keeps the leader in place while an old node could take over, and lets that node restart", () => {
    const evaluation = after(poll([standby(OLD), active(NEW), standby(OLD)]));

    expect(keepsLeader(evaluation, "vault-1")).toBe(true);
    expect(recoveryStateOf(evaluation).nodes.map(({ mayStop }) => mayStop)).toEqual([true, false, true]);
    expect(buildStatusView(evaluation).condition).toBe("Degraded");
  });

  it("updates an old active node after the standbys, and no node that the quorum needs", () => {
    expect(currentStep(after(UPGRADED, poll([active(OLD), standby(NEW), standby(OLD)]))).nodes).toEqual(["vault-2"]);
    expect(currentStep(after(poll([standby(OLD), active(NEW), sealed(NEW)])))).toMatchObject({
      kind: "unseal",
      nodes: ["vault-2"],
    });
  });

  it("updates an unsealed old node before an election that it could win", () => {
    const evaluation = after(UPGRADED, poll([standby(OLD), sealed(NEW), sealed(NEW)]));

    expect(currentStep(evaluation)).toMatchObject({ kind: "update", nodes: ["vault-0"] });
  });

  it("never unseals the old node, however often people skip the update", () => {
    const state = recoveryStateOf(after(poll([sealed(OLD), active(NEW), standby(NEW)])));
    let history = NO_HISTORY;
    const kinds = Array.from({ length: 8 }, () => {
      ({ history } = advanceRecovery(state, {}, history, history.pending?.kind === "update" ? "skipped" : "yes"));
      return history.pending?.kind;
    });

    expect(new Set(kinds)).toEqual(new Set(["update", "ask-continue"]));
  });

  it("leaves running and stopped nodes to an open upgrade, but not a sealed one", () => {
    const found = (node: NodeSketch) =>
      nodesWith(after(PREPARED, poll([node, active(NEW), standby(NEW)], during({ version: NEW }))), "outdated-version");

    expect([found("closed"), found(standby(OLD)), found(sealed(OLD))]).toEqual([[], [], ["vault-0"]]);
  });

  it.each<[string, readonly Sketch[]]>([
    ["every node runs the old version again", [poll([standby(OLD), active(OLD), standby(OLD)])]],
    [
      "a node was restored while sealwatch watched",
      [poll([empty(OLD), "closed", "closed"]), poll([sealed(OLD), "closed", "closed"])],
    ],
    ["the restored node is active", [poll([empty(OLD), "closed", "closed"]), poll([active(OLD), "closed", "closed"])]],
    ["an old node leads without the newer members", [poll([active(OLD), "closed", "closed"], {}, ["vault-0"])]],
    ["a rollback is open", [poll([sealed(OLD), "closed", "closed"], during({ version: OLD, isRollback: true }))]],
  ])("does not stand in the way once %s", (_name, polls) => {
    const evaluation = after(UPGRADED, ...polls);

    expect(nodesWith(evaluation, "outdated-version")).toEqual([]);
    expect(mayUnseal(evaluation, "vault-0")).toBe(true);
  });

  it("is installed again on the nodes that an aborted rollback has stopped", () => {
    const stopped = poll(["closed", "closed", "closed"], during({ version: OLD, isRollback: true }));

    expect(currentStep(after(UPGRADED, stopped, { ...ALL_DOWN, facts: NO_RUN }))).toMatchObject({
      kind: "start",
      version: NEW,
    });
  });

  it("is the old one for nodes that join a restored cluster empty", () => {
    const evaluation = after(UPGRADED, poll([active(OLD), "closed", "closed"], {}, ["vault-0"]));
    const session = { intent: {}, history: { ...NO_HISTORY, wantsRejoin: true } };
    const { history } = advanceRecovery(recoveryStateOf(evaluation), {}, session.history, "withdrawn");
    const recovery = { run: "r", status: "open", session: JSON.stringify({ intent: {}, history }) } as const;

    expect(currentStep({ ...evaluation, operations: { ...NO_RUN.operations, recovery } })).toMatchObject({
      kind: "rejoin",
      version: OLD,
    });
  });

  it.each([
    [OLD, `"image":"hashicorp/vault:${NEW}"`],
    [NEW, "kubectl get pods"],
  ])("decides the command for a StatefulSet with the image of %s", (tag, command) => {
    const kubernetes = { namespace: "n", statefulSet: "vault", dataVolume: "data", image: `hashicorp/vault:${tag}` };
    const site = { placement: { nodes: [], kubernetes } };
    const upgradedStandby = after(PREPARED, poll([active(OLD), standby(NEW), "closed"]));

    for (const evaluation of [after(PREPARED, TAKEN_OVER), upgradedStandby])
      expect(buildStatusView({ ...evaluation, site }).next?.command).toContain(command);
  });
});

describe("a restore that was given up halfway", () => {
  const alone = (node: NodeSketch): Sketch => ({
    nodes: { "vault-0": node, "vault-1": "closed", "vault-2": "closed" },
  });
  const TEMPORARY = alone({ state: "active", view: { membership: "stranger" } });
  const BEGUN = [{}, alone(empty(OLD)), TEMPORARY];

  it.each([
    ["is the temporary cluster", TEMPORARY],
    ["has sealed itself with the snapshot", alone(sealed(OLD))],
  ])("lets no other node start while the node %s", (_name, now) => {
    const evaluation = after(...BEGUN, now);

    expect(currentStep(evaluation)).toMatchObject({ kind: "fix", problem: "unfinished-restore" });
    expect([mayUnseal(evaluation, "vault-0"), mayUnseal(evaluation, "vault-1")]).toEqual([true, false]);
  });

  it.each<[string, readonly Sketch[]]>([
    ["the restored node is active", [...BEGUN, alone(active(OLD)), alone(sealed(OLD))]],
    ["the node is stopped", [...BEGUN, alone("closed")]],
    ["the node only lacked its volume", [{}, alone(empty(OLD)), alone(sealed(OLD))]],
    ["the node's address leads to another cluster", [{}, TEMPORARY]],
  ])("is no obstacle if %s", (_name, polls) => {
    expect(nodesWith(after(...polls), "unfinished-restore")).toEqual([]);
  });
});

describe("the seal that the storage has", () => {
  const SHAMIR = { type: "shamir", recoverySeal: false };
  const TRANSIT = { type: "transit", recoverySeal: true };
  const node = (state, seal: object, migration = false) => ({ state, seal: { ...seal, migration } });
  const PREPARED = poll([node("active", TRANSIT), node("standby", SHAMIR, true), node("standby", SHAMIR, true)]);
  const migrated = (former: NodeSketch) => poll([former, node("active", SHAMIR), node("standby", SHAMIR)]);

  it("keeps the leader in place while a migration is half done", () => {
    const evaluation = after(PREPARED);

    expect(nodesWith(evaluation, "unfinished-seal-migration")).toEqual(["vault-1", "vault-2"]);
    expect(keepsLeader(evaluation, "vault-0")).toBe(true);
    expect(buildStatusView(evaluation).next?.runbook?.id).toBe("seal-migration");
  });

  it.each<[string, NodeSketch, string]>([
    ["is stopped", "closed", "start"],
    ["waits to migrate it back", node("sealed", TRANSIT, true), "update"],
  ])("is configured first on a former leader that %s", (_name, former, kind) => {
    const evaluation = after(PREPARED, migrated(former));

    expect(currentStep(evaluation)).toMatchObject({ kind, sealChange: expect.stringContaining("vault-0") });
    expect(mayUnseal(evaluation, "vault-0")).toBe(false);
  });

  it("keeps the leader in place while the former leader could take over", () => {
    expect(keepsLeader(after(PREPARED, migrated(node("standby", TRANSIT, true))), "vault-1")).toBe(true);
  });

  it("may be migrated back once the node has had it", () => {
    const evaluation = after(PREPARED, migrated(node("standby", SHAMIR)), migrated(node("sealed", TRANSIT, true)));

    expect([currentStep(evaluation).kind, mayUnseal(evaluation, "vault-0")]).toEqual(["migrate", true]);
  });
});
