import { describe, expect, it } from "@jest/globals";
import { createMatcherPredicate, type Silence } from "../../src/alerting/silence.ts";
import { Watch } from "../../src/alerting/watch.ts";
import { evaluateCluster, type ClusterMemory } from "../../src/diagnosis/evaluation/evaluate.ts";
import { PROBLEMS } from "../../src/diagnosis/problems/index.ts";
import { wait } from "../../src/lib/clock.ts";
import { silentLogger } from "../../src/lib/logger.ts";
import { createMemoryStore } from "../../src/runs/store/sqlite/open.ts";
import { NOW, buildClusterState, type Sketch } from "../diagnosis/cluster-state.ts";
import { createManualTime } from "../runs/runner/manual-time.ts";
import { ALL_SEALED, HEALTHY, membersWithout, ONE_SEALED, watchFixture } from "./watch-fixture.ts";

const ELECTION: Sketch = { nodes: { "vault-0": { state: "standby" } } };
const JUST_STOPPED: Sketch = { ...HEALTHY, nodes: { "vault-2": "closed" } };
const STOPPED: Sketch = { ...ONE_SEALED, nodes: { "vault-2": "closed" } };
const CUT_OFF: Sketch = { nodes: { "vault-0": "unreached", "vault-1": "unreached", "vault-2": "unreached" } };
const SEALED = "firing VaultNodeSealed vault-2";
const RUN = { run: "R1", by: "alice", at: NOW };

const during = (operation: object, sketch: Sketch): Sketch => ({
  ...sketch,
  facts: { ...sketch.facts, operations: { seals: [], lifted: [], readAt: NOW, ...operation } },
});

describe("the watch", () => {
  it.each([
    ["VaultNodeSealed vault-2", ONE_SEALED],
    ["VaultNoActiveNode prod", ELECTION],
    ["VaultQuorumAtRisk vault-2", STOPPED],
    ["VaultClusterUnreachable prod", CUT_OFF],
  ])("raises %s at the fifth poll, once, and resolves it", async (alert, sketch) => {
    const { see, alerts, told: notified } = watchFixture();
    await see(sketch, 20);
    expect(await alerts()).toEqual([]);
    await see(sketch, 5);
    expect(await alerts()).toEqual([`firing ${alert}`]);
    await see(sketch, 300);
    await see(HEALTHY, 60);
    expect([await alerts(), notified]).toEqual([[`resolved ${alert}`], ["firing", "resolved"]]);
  });

  it("counts from a node's stop, and then queries autopilot again", async () => {
    const { see, alerts, looks: polls } = watchFixture();
    await see(JUST_STOPPED, 20);
    await see(STOPPED, 5);
    expect([await alerts(), polls.at(-1)]).toEqual([["firing VaultQuorumAtRisk vault-2"], true]);
    await see(STOPPED, 300);
    expect(polls.filter(Boolean)).toHaveLength(2);
  });

  it("keeps one clock and one card for an outage whose cause changes", async () => {
    const { see, alerts } = watchFixture();
    await see(ELECTION, 15);
    await see(CUT_OFF, 10);
    expect(await alerts()).toEqual(["firing VaultClusterUnreachable prod"]);
    await see(ALL_SEALED, 5);
    expect(await alerts()).toEqual(["firing VaultClusterSealed prod"]);
  });

  it.each<[string, [Sketch, number][]]>([
    [
      "two elections",
      [
        [ELECTION, 20],
        [HEALTHY, 5],
        [ELECTION, 20],
      ],
    ],
    [
      "a restart with auto-unseal",
      [
        [JUST_STOPPED, 10],
        [STOPPED, 10],
        [ONE_SEALED, 10],
      ],
    ],
  ])("raises nothing for %s", async (_name, phases) => {
    const { see, alerts } = watchFixture();
    for (const phase of phases) await see(...phase);
    expect(await alerts()).toEqual([]);
  });

  it("offers only the runbook that reopens a cluster which was sealed on purpose", async () => {
    const { see, store } = watchFixture();
    await see(during({ seals: [{ ...RUN, until: NOW }] }, ALL_SEALED), 120);
    expect(await store.alerts.list()).toMatchObject([{ alerts: [{ labels: { runbook: "reopen-after-seal" } }] }]);
  });

  it.each<[string, Sketch, Sketch]>([
    ["the sealed node stops", ONE_SEALED, STOPPED],
    ["no node answers", ONE_SEALED, CUT_OFF],
    ["raft cannot be read", STOPPED, {}],
    ["a new leader's autopilot has not missed the node yet", STOPPED, JUST_STOPPED],
    ["it is unknown whether there is a leader", ELECTION, CUT_OFF],
  ])("does not resolve when %s", async (_name, fault, later) => {
    const { see, told: notified } = watchFixture();
    await see(fault, 25);
    await see(later, 300);
    expect(new Set(notified)).toEqual(new Set(["firing"]));
  });

  it("resolves for a node that was removed from raft", async () => {
    const { see, alerts } = watchFixture();
    await see(ONE_SEALED, 25);
    await see({ ...STOPPED, facts: { members: membersWithout().slice(0, 2) } }, 5);
    expect(await alerts()).toEqual(["resolved VaultNodeSealed vault-2"]);
  });

  it("raises a problem again that comes back within a minute", async () => {
    const { see, told: notified } = watchFixture();
    for (const sketch of [ONE_SEALED, HEALTHY, ONE_SEALED]) await see(sketch, 25);
    expect(notified).toEqual(["firing", "resolved", "firing"]);
  });

  it("lets one replica write, and the other when that is gone", async () => {
    const { see, replica, told: notified } = watchFixture();
    const other = replica();
    for (let poll = 0; poll < 20; poll++) {
      await see(ONE_SEALED, 5);
      await other.turn(poll < 10 ? ONE_SEALED : HEALTHY);
    }
    expect(notified).toEqual(["firing"]);
    await other.see(HEALTHY, 20);
    expect(notified).toEqual(["firing", "resolved"]);
  });
});

describe("a problem that an audited read shows", () => {
  const withFacts = (facts: Sketch["facts"], sketch = HEALTHY): Sketch => ({
    ...sketch,
    facts: { ...sketch.facts, ...facts },
  });
  const slow = { auditing: { leader: "vault-0", answer: "slow" } } as const;

  it.each<[string, Sketch["facts"]]>([
    ["VaultAuditBlocked vault-0", slow],
    ["VaultAuditBlocked vault-0", { auditing: { leader: "vault-0", answer: "refused" } }],
    ["VaultKmsUnavailable prod", { keyService: { leader: "vault-0", isUsable: false, lastUsedAt: undefined } }],
    ["VaultNamespaceSealed prod", { namespaces: { tenure: "", all: [{ path: "pay/", isSealed: true }] } }],
  ])("raises %s after two fresh polls, because the first may be 15 s late", async (alert, facts) => {
    const { see, alerts, looks: polls } = watchFixture();
    await see(HEALTHY, 60);
    await see(withFacts(facts), 10);
    expect(await alerts()).toEqual([]);
    await see(withFacts(facts), 5);
    expect([await alerts(), polls.slice(-3)]).toEqual([[`firing ${alert}`], [false, true, true]]);
    await see(withFacts(facts), 15);
    expect(polls.at(-1)).toBe(false);
  });

  it("takes five polls after an election", async () => {
    const { see, alerts } = watchFixture();
    await see(HEALTHY, 60);
    await see(ELECTION, 5);
    await see(withFacts(slow), 20);
    expect(await alerts()).toEqual([]);
    await see(withFacts(slow), 5);
    expect(await alerts()).toEqual(["firing VaultAuditBlocked vault-0"]);
  });

  it("leaves 15 minutes to replace a voter", async () => {
    const { see, alerts } = watchFixture();
    const two = withFacts({ members: membersWithout().slice(0, 2) });
    await see(two, 900);
    expect(await alerts()).toEqual([]);
    await see(two, 5);
    expect(await alerts()).toEqual(["firing VaultTooFewVoters prod"]);
  });
});

describe("a watch of several clusters", () => {
  /**
   * Watches several clusters that each have a sealed node. `pollMs` maps a cluster's name to the duration of its polls.
   */
  function start(pollMs: Map<string, number>) {
    const { clock, timers, advance, pending } = createManualTime();
    const memories = new Map<string, ClusterMemory>();
    const posted: string[] = [];
    const clusterOf = ([name, milliseconds]: [string, number]) => ({
      name,
      polledAt: async () => undefined,
      poll: async ({ signal }: { signal: AbortSignal }) => {
        const at = clock.now();
        await wait(milliseconds, timers, signal);
        const evaluated = evaluateCluster(
          PROBLEMS,
          { ...buildClusterState({ ...ONE_SEALED, at }), cluster: name },
          memories.get(name),
        );
        memories.set(name, evaluated.memory);
        return evaluated.evaluation;
      },
    });
    const watch = new Watch({
      clusters: () => [...pollMs].map(clusterOf),
      posts: true,
      store: createMemoryStore(),
      onGroup: async ({ alerts }) => void posted.push(alerts[0]?.labels["vault_cluster"] ?? ""),
      clock,
      timers,
      logger: silentLogger,
    });
    watch.start();
    return { watch, advance, pending, posted, memories };
  }

  it("posts for the others in time while one hangs, and leaves no timer when it stops", async () => {
    const { watch, advance, pending, posted } = start(new Map(Object.entries({ frozen: 60_000, prod: 10, stage: 10 })));
    await advance(25_010);
    expect(posted).toEqual(["prod", "stage"]);
    await watch.stop();
    expect(pending()).toBe(0);
  });

  it("follows a reload", async () => {
    const clusters = new Map([["old", 10]]);
    const { watch, advance, posted, memories } = start(clusters);
    await advance(6000);
    clusters.delete("old");
    clusters.set("new", 10);
    memories.clear();
    await advance(30_000);
    expect([posted, [...memories.keys()]]).toEqual([["new"], ["new"]]);
    await watch.stop();
  });
});

describe("a watch that does not post", () => {
  it("polls every 15 s, and only while nothing scrapes", async () => {
    const { see, scrape, looks: polls, alerts } = watchFixture({ posts: false });
    for (let minute = 0; minute < 5; minute++) {
      await see(ONE_SEALED, 60);
      scrape();
    }
    await see(ONE_SEALED, 75);
    expect(polls).toHaveLength(0);
    await see(ONE_SEALED, 60);
    expect([polls.length, await alerts()]).toEqual([4, []]);
  });

  it("resolves what was posted before", async () => {
    const { see, replica, told: notified } = watchFixture();
    await see(ONE_SEALED, 25);
    await replica({ posts: false }).see(HEALTHY, 30);
    expect(notified).toEqual(["firing", "resolved"]);
  });
});

describe("a silence", () => {
  it.each<[Record<string, string>, string[]]>([
    [{ vault_cluster: "prod" }, []],
    [{ severity: "critical" }, []],
    [{ alertname: "VaultNodeSealed", namespace: "vault" }, []],
    [{ vault_cluster: "prod", vault_node: "vault-1" }, [SEALED]],
    [{ severity: "critical", team: "databases" }, [SEALED]],
  ])("of %j leaves %j, until it expires", async (labels, left) => {
    const matchers = Object.entries(labels).map(([name, value]) => ({ name, value, operator: "=" as const }));
    let state: Silence["state"] = "active";
    const list = async () => [{ id: "1", state, matchers, startsAt: 0, endsAt: 0, createdBy: "", comment: "" }];
    const { see, alerts } = watchFixture({ silences: { list, accepts: createMatcherPredicate() } });
    await see(ONE_SEALED, 60);
    expect(await alerts()).toEqual(left);
    state = "expired";
    await see(ONE_SEALED, 5);
    expect(await alerts()).toEqual([SEALED]);
  });

  it("that cannot be read holds nothing back", async () => {
    const list = async () => await Promise.reject(new Error("down"));
    const { see, alerts } = watchFixture({ silences: { list, accepts: createMatcherPredicate() } });
    await see(ONE_SEALED, 25);
    expect(await alerts()).toEqual([SEALED]);
  });
});
