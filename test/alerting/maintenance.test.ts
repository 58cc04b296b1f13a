import { describe, expect, it } from "@jest/globals";
import { downtimeOf, member, NOW, type Sketch } from "../diagnosis/cluster-state.ts";
import { ALL_SEALED, HEALTHY, membersWithout, ONE_SEALED, watchFixture } from "./watch-fixture.ts";

const STOPPED: Sketch = { ...ONE_SEALED, nodes: { "vault-2": "closed" } };
const UNHEARD = member("vault-2", { healthy: false, lastContactMs: 60_000 });
const CATCHING_UP: Sketch = { facts: { members: membersWithout().with(2, UNHEARD) } };
const LEADERLESS: Sketch = { nodes: { "vault-0": "closed" }, leaderStatus: { by: "nobody" } };
const FIVE = [0, 1, 2, 3, 4].map((index) => `vault-${index}`);

const ofFive = (...stopped: string[]): Sketch => ({
  only: FIVE,
  nodes: Object.fromEntries(stopped.map((name) => [name, "closed"])),
  facts: { members: FIVE.map((name) => member(name, { healthy: !stopped.includes(name) })) },
});

const during = (sketch: Sketch, differs = {}): Sketch => ({ ...sketch, downtimes: [downtimeOf("vault-2", differs)] });
const ofLeader = (sketch: Sketch): Sketch => during(sketch, { nodes: ["vault-0"] });
const unnamed = (sketch: Sketch): Sketch => during(sketch, { nodes: [] });
const afterwards = (sketch: Sketch): Sketch => ({ ...sketch, downtimes: [] });
const LATER = { since: NOW + 60_000, requestedAt: NOW + 60_000 };

type Phases = readonly (readonly [Sketch, seconds: number])[];

async function alertsAfter(phases: Phases): Promise<readonly string[]> {
  const { see, alerts } = watchFixture();
  for (const phase of phases) await see(...phase);
  return await alerts();
}

// prettier-ignore
describe("during maintenance, sealwatch's own alerts", () => {
  it.each<[string, Phases]>([
    ["a node that is stopped, and then sealed", [[during(STOPPED), 300], [during(ONE_SEALED), 1200]]],
    ["a node that is still catching up when the run ends", [[during(ONE_SEALED), 300], [afterwards(CATCHING_UP), 25]]],
    ["a node that timed out once before its restart", [[during({ nodes: { "vault-2": "silent" } }), 5], [during(HEALTHY), 60], [during(ONE_SEALED), 300]]],
    ["a hand-over of 50 s", [[ofLeader(HEALTHY), 5], [ofLeader(LEADERLESS), 50]]],
    ["the one node that an operator replaces", [[unnamed(HEALTHY), 5], [unnamed(ONE_SEALED), 300]]],
  ])("are quiet for %s", async (_name, phases) => {
    expect(await alertsAfter(phases)).toEqual([]);
  });

  it.each<[string, Phases, string]>([
    ["the time limit", [[during(ONE_SEALED), 1805]], "VaultNodeSealed vault-2"],
    ["the end of the run", [[during(ONE_SEALED), 60], [afterwards(ONE_SEALED), 5]], "VaultNodeSealed vault-2"],
    ["a node that never catches up", [[during(ONE_SEALED), 60], [afterwards(CATCHING_UP), 35]], "VaultQuorumAtRisk vault-2"],
    ["another node", [[ofLeader(ONE_SEALED), 25]], "VaultNodeSealed vault-2"],
    ["a lost quorum", [[during(ONE_SEALED), 60], [during(ALL_SEALED), 25]], "VaultClusterSealed prod"],
    ["a second node of five", [[during(ofFive("vault-2")), 60], [during(ofFive("vault-2", "vault-3")), 25]], "VaultQuorumAtRisk vault-3"],
    ["a second node under an operator", [[unnamed(ofFive("vault-2")), 60], [unnamed(ofFive("vault-2", "vault-3")), 25]], "VaultQuorumAtRisk vault-3"],
    ["a node that was down before the run asked", [[afterwards(STOPPED), 60], [during(ONE_SEALED, LATER), 25]], "VaultNodeSealed vault-2"],
    ["a node that fails again after it was back", [[during(STOPPED), 60], [during(HEALTHY), 60], [during(ONE_SEALED), 25]], "VaultNodeSealed vault-2"],
    ["a hand-over that does not end", [[ofLeader(HEALTHY), 5], [ofLeader(LEADERLESS), 65]], "VaultNoActiveNode prod"],
    ["an election while a standby is down", [[during(STOPPED), 60], [during({ ...STOPPED, nodes: { "vault-0": { state: "standby" }, "vault-2": "closed" }, leaderStatus: { by: "nobody" } }), 25]], "VaultNoActiveNode prod"],
    ["the only server", [[ofLeader({ only: ["vault-0"] }), 5], [ofLeader({ only: [], nodes: { "vault-0": { state: "sealed" } } }), 25]], "VaultClusterSealed prod"],
  ])("fire for %s", async (_name, phases, alert) => {
    expect(await alertsAfter(phases)).toContain(`firing ${alert}`);
  });

  it("are quiet on a replica that starts while the node is down", async () => {
    const { see, replica, alerts } = watchFixture({ posts: false });
    await see(during(ONE_SEALED), 300);
    await replica({ posts: true }).see(during(ONE_SEALED), 300);

    expect(await alerts()).toEqual([]);
  });
});
