import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, it } from "@jest/globals";
import { stringify } from "yaml";
import { sealCluster } from "../../../src/actions/changes/seal-cluster.ts";
import { sealNode } from "../../../src/actions/changes/seal-node.ts";
import { stepDown } from "../../../src/actions/changes/step-down.ts";
import { clusterNodes } from "../../../src/actions/checks/cluster-nodes.ts";
import { raftPeers } from "../../../src/actions/checks/raft-peers.ts";
import { upgradeOrder } from "../../../src/actions/checks/upgrade-order.ts";
import { diagnosisServices } from "../../../src/app/diagnose.ts";
import { createDiagnosis } from "../../../src/diagnosis/diagnosis.ts";
import { createRaftCollector } from "../../../src/exporter/collectors/raft.ts";
import { collect } from "../../../src/exporter/scrape.ts";
import { startSimulatedCluster } from "../../../src/sandbox/vault/simulated-cluster.ts";
import { createVaultCluster } from "../../../src/vault/create-cluster.ts";
import { call } from "../../cli/captured-io.ts";
import { copyRunbooks } from "../../support/copy-runbooks.ts";
import { createDice } from "../../support/dice.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";

const SEEDS = Array.from({ length: 80 }, (_, seed) => seed);

/** A cluster and the state of its nodes, with what follows from them by raft's definition alone. */
function generateCluster(seed: number) {
  const dice = createDice(seed);
  const storage = dice.pick(["raft", "raft", "raft", "raft", "postgresql", "consul"] as const);
  const voters = dice.between(1, 5);
  const names = Array.from(
    { length: voters + (storage === "raft" ? dice.below(3) : 0) },
    (_, index) => `vault-${index}`,
  );
  const states = names.map(() => dice.pick(["unsealed", "unsealed", "sealed", "stopped"]));
  const that = (state: string, among = names.length) =>
    names.slice(0, among).filter((_, index) => states[index] === state);
  const needed = storage === "raft" ? Math.floor(voters / 2) + 1 : 1;
  const tolerance = that("unsealed", voters).length - needed;
  return {
    setting: {
      product: dice.pick(["vault", "openbao"] as const),
      storage,
      nodes: names.length,
      nonVoters: names.slice(voters),
    },
    sealed: that("sealed"),
    stopped: that("stopped"),
    voters,
    needed,
    tolerance,
    unsealingHelps: tolerance < 0 && tolerance + that("sealed", voters).length >= 0,
  };
}

async function startEnvironment(
  { setting, sealed, stopped }: Pick<ReturnType<typeof generateCluster>, "setting" | "sealed" | "stopped">,
  afterMs = 60_000,
) {
  let now = Date.UTC(2026, 10, 22);
  const clock = { now: () => now };
  const simulated = await startSimulatedCluster({ clock, ...setting });
  const cluster = createVaultCluster(
    { name: "prod", product: "auto", nodes: [...simulated.nodes], tls: {}, token: { env: "TOKEN" } },
    { identityMemory: { load: () => undefined, save: () => {} }, env: { TOKEN: simulated.rootToken } },
  );
  const { signal } = new AbortController();
  const services = diagnosisServices(createDiagnosis(), clock);
  await services.diagnose(cluster, { signal });
  for (const name of sealed) simulated.seal(name);
  for (const name of stopped) await simulated.stop(name);
  now += afterMs;
  const evaluation = await services.diagnose(cluster, { signal });
  return {
    simulated,
    context: { cluster, services, signal, clock },
    topology: evaluation.topology,
    found: [...evaluation.problems, ...evaluation.consequences].map(({ name }) => name),
    [Symbol.asyncDispose]: async () => {
      await Promise.all([cluster.close(), simulated.close()]);
    },
  };
}

it.each(SEEDS.filter((seed) => generateCluster(seed).tolerance >= 0))(
  "seed %i: metric, status, checks and gates agree on what a cluster can lose",
  async (seed) => {
    const { setting, voters, needed, tolerance } = generateCluster(seed);
    await using fixture = await startEnvironment(generateCluster(seed));
    const { context, simulated } = fixture;
    const node = simulated.leader() ?? "";
    const [outcome] = await collect({
      ...context,
      clusters: [context.cluster],
      collectors: [createRaftCollector()],
      timeoutMs: 10_000,
    });
    const metric = outcome?.families.find(({ name }) => name === "sealwatch_raft_margin")?.samples[0]?.value;
    const counts = { voters, quorum: needed, margin: tolerance };
    const gates = [
      ...(await stepDown.preconditions(context, { node })),
      ...(await sealNode.preconditions(context, { node })),
    ];

    expect(metric).toBe(setting.storage === "raft" ? tolerance : undefined);
    expect(fixture.topology).toMatchObject({ voters, needed, tolerance });
    expect(fixture.found.some((name) => ["quorum-at-risk", "no-standby"].includes(name))).toBe(
      tolerance === 0 && voters > needed,
    );
    expect(await clusterNodes.read(context, {})).toMatchObject({ ...counts, majority: true });
    expect(await raftPeers.read(context, {})).toMatchObject(counts);
    expect(await upgradeOrder.read(context, { target: "9.0.0" })).toMatchObject(counts);
    simulated.seal(node);
    const survives = simulated.leader() !== undefined;
    expect(gates.find(({ name }) => name === "tolerance")?.ok).toBe(survives);
    expect(gates.find(({ name }) => name === "left")?.value).toMatchObject({ needed, serves_after: survives });
  },
);

const LEADERLESS = SEEDS.filter((seed) => generateCluster(seed).tolerance < 0);

it.each(LEADERLESS)("seed %i: status and checks agree on what brings a leader back", async (seed) => {
  const { sealed, voters, needed, tolerance } = generateCluster(seed);
  await using fixture = await startEnvironment(generateCluster(seed));
  const nodes = await clusterNodes.read(fixture.context, {});
  for (const name of sealed) fixture.simulated.unseal(name);
  const wasEnough = fixture.simulated.leader() !== undefined;

  expect(nodes).toMatchObject({
    voters,
    quorum: needed,
    margin: tolerance,
    majority: false,
    recovery: wasEnough ? "unseal" : "start",
  });
  expect(fixture.found.filter((name) => name.startsWith("majority-"))).toEqual([
    wasEnough ? "majority-sealed" : "majority-lost",
  ]);
});

/**
 * The test uses OpenBao. Vault's standbys list no members without a leader, and a runbook test has no remembered
 * members. On Vault, only Enterprise has non-voters.
 */
function runbookTestOf(seed: number) {
  const { setting, sealed, stopped, unsealingHelps } = generateCluster(seed);
  const startsFirst = stopped.length > 0 && !unsealingHelps && sealed.length + stopped.length < setting.nodes;
  const back = [...stopped.map((start) => ({ start })), { unseal: [...sealed, ...stopped] }];
  const faults = [...sealed.map((seal) => ({ seal })), ...stopped.map((stop) => ({ stop }))];
  return {
    name: `seed ${seed}`,
    cluster: { ...setting, product: "openbao", faults },
    changes: [{ when: startsFirst ? "start_node" : "each[0].key_shares", do: back }],
    expect: { outcome: "resolved", neverReaches: ["copies"] },
  };
}

it("no-leader never comes to peers.json while unsealing or starting nodes restores the quorum", async () => {
  await using directory = await temporaryDirectory();
  const runbooks = await copyRunbooks(["first-look", "no-leader"], join(directory.path, "runbooks"));
  const tests = LEADERLESS.filter(
    (seed) => generateCluster(seed).stopped.length < generateCluster(seed).setting.nodes,
  ).map(runbookTestOf);
  const file = join(runbooks, "no-leader.test.yaml");
  await writeFile(
    file,
    stringify({ runbook: "no-leader", inputs: { cluster: "prod" }, tests }, { aliasDuplicateObjects: false }),
  );

  const { out, err } = await call(["runbook", "test", file]);

  expect(new Set(tests.map(({ changes }) => changes[0].when)).size).toBe(2);
  expect(out + err).toContain(`${tests.length} test(s), 0 failed`);
});

const THREE = { product: "vault" as const, nodes: 3, nonVoters: [] };

it("the gate of a seal says that a node beyond reach can serve alone on shared storage", async () => {
  await using fixture = await startEnvironment({
    setting: { ...THREE, storage: "consul" },
    sealed: [],
    stopped: ["vault-2"],
  });
  const facts = await sealCluster.preconditions(fixture.context, { cluster: "prod" });

  expect(facts.find(({ name }) => name === "stops")).toMatchObject({
    ok: true,
    value: { needed: 1, beyond_reach: ["vault-2"] },
    text: expect.stringContaining("Warning: one unsealed node can serve alone"),
  });
});
