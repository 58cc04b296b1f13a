import { readFile, stat, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, it, jest } from "@jest/globals";
import { parse, stringify } from "yaml";
import type { OpenBaoCluster, OpenBaoNode, ServerProduct } from "../../../../src/demo/openbao/openbao.ts";
import { waitFor } from "../../../../src/demo/wait-for.ts";
import { viewRun } from "../../../../src/runs/engine/view.ts";
import { damaged } from "../../../backup/dated-snapshot.ts";
import { call } from "../../../cli/captured-io.ts";
import { describeOnBoth } from "../../../support/real.ts";
import { waitUntilSettled } from "../../../support/settled.ts";
import { recoveryTitle, shippedPhrase } from "../../../support/shipped-wording.ts";
import { pattern } from "../../../support/text-matchers.ts";
import { oldDisk, putDiskAside, startOnOldDisks } from "../../outages/old-disks.ts";
import { write } from "../../outages/operator.ts";
import { AUTO_UNSEALED, startAutoUnsealed, startKms } from "./auto-unsealed.ts";
import {
  answeredBy,
  approvedBy,
  runDrill,
  doneBy,
  inSequence,
  type StepContext,
  type StepHandler,
  type Script,
} from "./run-drill.ts";
import { startDrill, type DrillFixture } from "./drill-fixture.ts";
import { commandsOf, openShell, type OperatorShell } from "./operator-shell.ts";
import { endDrill } from "./record.ts";
import { lowestIndex } from "./rollback-steps.ts";
import { saidIn } from "./upgrade-steps.ts";

jest.setTimeout(400_000);

const command = "runbook rebuild-from-snapshot prod vault-0";
const begun = "command /vault runbook rebuild-from-snapshot";
const SHAMIR = "3 nodes, Shamir 2 of 3";
const REBUILT =
  "all three nodes are voters with the cluster id from before; a client's token reads its secret of the snapshot, what was written or issued later is gone, and a token that was revoked later works again";

describeOnBoth(["vault", "openbao", "openssl"], "rebuild-from-snapshot on a real cluster", (product) => {
  it("with key shares: stops while a node has data, passes over a damaged snapshot, and survives the wrong share", async () => {
    await rebuildWithShares(product);
  });

  it("with a transit key: rebuilds a cluster that this sealwatch has never seen", async () => {
    await rebuildWithKey(product);
  });

  it("with a transit key: is in charge of the cluster, and begins again after other nodes have joined", async () => {
    await rebuildDespiteJoins(product);
  });
});

async function rebuildWithShares(product: ServerProduct): Promise<void> {
  await using fixture = await startDrill(
    { product, nodes: 3, seal: { type: "shamir", shares: 3, threshold: 2 } },
    // `first-look` must not report a listing from before the snapshots were taken.
    {
      entry: ({ directory }) => ({
        backups: [{ name: "local", directory: join(directory, "backups"), refresh: "1s" }],
      }),
    },
  );
  const { cluster } = fixture;
  const shell = await openShell(fixture);
  const save = async (name: string): Promise<string> => {
    const file = join(fixture.directory, "backups", name);
    const { address } = await cluster.activeNode();
    await succeeds(shell, `${programOf(cluster)} login -no-print -address=${address}`, cluster.rootToken);
    await succeeds(shell, `${programOf(cluster)} operator raft snapshot save -address=${address} ${file}`);
    return file;
  };
  const past = await live(cluster, async () => await save("monday.snap"));
  const newest = await save("tuesday.snap");
  await writeFile(newest, damaged(await readFile(newest)));
  await fixture.scrape();

  for (const node of cluster.nodes.slice(0, 2)) await putDiskAside(node);
  await waitFor("no leader", async () => ((await healthOf(cluster, "vault-2")).standby ? true : undefined));
  const refused = await runDrill(fixture, { command }, {});
  expect(refused.ended.run).toMatchObject({ status: "finished", result: "stopped" });
  expect(await saidIn(fixture, refused)).toMatch(
    /The data on vault-2 is probably newer.*Start the runbook recover-cluster/u,
  );
  await endDrill(fixture, refused, {
    name: "rebuild-from-snapshot-a-node-lives",
    fault: "two nodes killed and their data deleted; the third still runs",
    cluster: SHAMIR,
    begun,
    verified: "the run stops before it asks anything, and names recover-cluster",
  });

  await destroy(cluster.nodes.slice(2));
  const hands = createHands(fixture, shell);
  const fence = fenceOldDisks(fixture, shell);
  const script = { ...hands.script, ...wrongSharesFirst(fixture, shell, hands), ...fence.script };
  const carried = await runDrill(fixture, { command }, script);

  expect(carried.ended.run).toMatchObject({ status: "finished", result: "resolved" });
  const said = await saidIn(fixture, carried);
  expect(said).toMatch(/`monday.snap` in \S+ is intact.*Skipped:\* local: tuesday.snap is damaged/u);
  expect(said).toContain("*2 of the 3 key shares*");
  expect(said).toMatch(/last seen up at \S+, so at least \d+ raft entries are gone/u);
  expect(said).toContain("The snapshot brought back 3 leases.");
  await expectRebuilt(cluster, past);
  await endDrill({ ...fixture, secrets: () => [...fixture.secrets(), ...hands.throwAway()] }, carried, {
    name: "rebuild-from-snapshot-with-key-shares",
    fault:
      "all nodes killed and their data deleted; one bit of the newest snapshot flipped; the throw-away share tried",
    cluster: SHAMIR,
    begun,
    verified: REBUILT,
  });
  await fence.expectHarmless();
}

/** Moves the data aside on the old disk of vault-1, leaves that of vault-0 as it is, and replaces the key shares. */
function fenceOldDisks({ cluster }: DrillFixture, shell: OperatorShell) {
  const [untouched, emptied] = [cluster.node("vault-0"), cluster.node("vault-1")];
  let shares: readonly string[] = [];
  const script: Script = {
    old_disks: async (moment) => {
      await succeeds(shell, commandsOf(moment).join("").replace("OLD_RAFT_PATH", oldDisk(emptied)));
      await doneBy("alice")(moment);
    },
    rekey: async (moment) => {
      const [init = "", enter = "", verify = ""] = commandsOf(moment);
      await succeeds(shell, init);
      await succeeds(shell, enter, cluster.unsealKeys[0]);
      const printed = await succeeds(shell, enter, cluster.unsealKeys[1]);
      shares = [...printed.matchAll(/Key \d: ([\w+/=]+)/gu)].slice(0, 2).map(([, share = ""]) => share);
      for (const share of shares) await succeeds(shell, verify, share);
      await doneBy("alice")(moment);
    },
  };
  const unseals = async (node: OpenBaoNode): Promise<boolean> => {
    await waitFor(`${node.name} has a seal`, async () => (await sealOf(cluster, node)).initialized || undefined);
    const codes = [];
    for (const key of shares) codes.push((await cluster.call(node, "PUT", "sys/unseal", { key }, "")).statusCode);
    return codes.join() === "200,200";
  };
  const expectHarmless = async (): Promise<void> => {
    await write(cluster, "kept/rebuilt", { value: 3 });
    await startOnOldDisks([emptied]);
    expect(await unseals(emptied)).toBe(true);
    await waitUntilSettled(cluster);
    await startOnOldDisks([untouched]);
    expect(await unseals(untouched)).toBe(false);
    const read = async () => (await cluster.call(await cluster.activeNode(), "GET", "kept/rebuilt")).statusCode;
    expect(await read()).toBe(200);
  };
  return { script, expectHarmless };
}

async function rebuildWithKey(product: ServerProduct): Promise<void> {
  await using kms = await startKms(product);
  await using fixture = await startAutoUnsealed(kms);
  const { cluster } = fixture;
  const past = await live(cluster, async () => await saveByLostSealwatch(fixture));
  await destroy(cluster.nodes);
  // As in Kubernetes, where a pod starts again on a new volume.
  await cluster.node("vault-2").start();
  const hands = createHands(fixture, await openShell(fixture));

  const carried = await runDrill(fixture, { command }, { ...hands.script, pin: pinId });

  expect(carried.ended.run).toMatchObject({ status: "finished", result: "resolved" });
  const said = await saidIn(fixture, carried);
  expect(said).toContain("*The key of the `transit` seal*");
  expect(said).toContain(`The \`${product}\` binary, ideally ${past.version}`);
  expect(said).toContain("How much was written since then is unknown");
  expect(said).toContain(`It has the old cluster ID, ${past.clusterId}.`);
  await expectRebuilt(cluster, past);
  await endDrill({ ...fixture, secrets: () => [...fixture.secrets(), ...hands.throwAway()] }, carried, {
    name: "rebuild-from-snapshot-with-a-transit-key",
    fault: "all nodes killed and their data deleted, one started again empty; sealwatch has never seen the cluster",
    cluster: AUTO_UNSEALED,
    begun,
    verified: REBUILT,
  });
}

async function rebuildDespiteJoins(product: ServerProduct): Promise<void> {
  await using kms = await startKms(product);
  await using fixture = await startAutoUnsealed(kms);
  const { cluster } = fixture;
  const past = await live(cluster, async () => await saveByLostSealwatch(fixture));
  await destroy(cluster.nodes);
  const { script } = createHands(fixture, await openShell(fixture));
  const others = cluster.nodes.slice(1);
  const afterAsking =
    (step: string): StepHandler =>
    async (moment) => {
      await expectOnlyTheRun(moment);
      await script[step]?.(moment);
    };
  const startOthers: StepHandler = async (moment) => {
    await expectOnlyTheRun(moment);
    for (const node of others) await node.start();
  };

  const { ended } = await runDrill(
    fixture,
    { command },
    {
      ...script,
      pin: pinId,
      throw_away: afterAsking("throw_away"),
      restore: inSequence(startOthers, afterAsking("restore")),
      origin: answeredBy("alice", "empty"),
      stop_all: async (moment) => {
        for (const node of others)
          await waitFor(`${node.name} joins`, async () => (await healthOf(cluster, node.name)).cluster_id || undefined);
        await expectOnlyTheRun(moment);
        for (const node of cluster.nodes) await systemctl(commandsOf(moment)[0], cluster, node);
      },
      aside: async (moment) => {
        for (const node of others) await node.removeData();
        await doneBy("alice")(moment);
      },
      first: async (moment) => {
        await cluster.node("vault-0").removeData();
        await script["first"]?.(moment);
      },
      data: afterAsking("data"),
    },
  );

  expect(ended.run).toMatchObject({ status: "finished", result: "resolved", rounds: 1 });
  await expectRebuilt(cluster, past);
}

/** Expects every source of advice to name the run and its task, and to give no advice of its own about the nodes. */
async function expectOnlyTheRun({ fixture, loaded: { run } }: StepContext): Promise<void> {
  const { steps, currentStep } = viewRun(run);
  const task = steps.findLast(({ id }) => id === currentStep)?.title.replaceAll("`", "");
  const expectToFollow = (printed: string): void => {
    expect(printed).toContain(`sealwatch follow ${run.id}`);
    expect(printed).toContain(task);
    expect(printed).not.toMatch(
      pattern`systemctl start|${recoveryTitle("start")}|Do not initialize|run recover-cluster|have their data|\bclusterId\b|empty its data`,
    );
  };
  for (const args of [["status"], ["status", "--json"], ["doctor"]]) expectToFollow(await fixture.terminal(...args));
  const second = currentStep === "restore" ? "lost-peer prod vault-1" : "recover-cluster prod";
  const recovery = await runDrill(fixture, { command: `runbook ${second}` }, {});
  expect(recovery.ended.run).toMatchObject({ result: "stopped" });
  expectToFollow(await saidIn(fixture, recovery));
}

type Hands = { readonly script: Script; readonly throwAway: () => readonly string[] };

/** People who do what the runbook says, with the commands that it prints. */
function createHands(fixture: DrillFixture, shell: OperatorShell): Hands {
  const { cluster } = fixture;
  const first = cluster.node("vault-0");
  let [root, share] = ["", ""];
  const script: Script = {
    gone: answeredBy("alice", shippedPhrase("rebuild-from-snapshot", "gone")),
    needs: doneBy("alice"),
    accept: answeredBy("alice", shippedPhrase("rebuild-from-snapshot", "accept")),
    fetch: async (moment) => {
      const [fetch = "", sum = ""] = commandsOf(moment);
      await succeeds(shell, fetch);
      expect(textOf(moment)).toContain(`sha256:${(await succeeds(shell, sum)).slice(0, 64)}.`);
      await doneBy("alice")(moment);
    },
    quiet: async (moment) => await systemctl(commandsOf(moment)[0], cluster, cluster.node("vault-2")),
    first: async (moment) => await systemctl(commandsOf(moment)[0], cluster, first),
    throw_away: async (moment) => {
      const [init = "", unseal] = commandsOf(moment);
      const printed = await succeeds(shell, init);
      root = /Initial Root Token: ([\w.-]+)/u.exec(printed)?.[1] ?? "";
      share = /Key 1: ([\w+/=]+)/u.exec(printed)?.[1] ?? "";
      if (unseal !== undefined) await succeeds(shell, unseal, share);
    },
    restore: async (moment) => {
      await expectNoTokenAt(fixture, first, root);
      await succeeds(shell, commandsOf(moment).join(" && "), root);
    },
    halt: async (moment) => await systemctl(commandsOf(moment)[0], cluster, first),
    reopen: async (moment) => await systemctl(commandsOf(moment)[0], cluster, first),
    data: async (moment) => {
      await succeeds(shell, `${programOf(cluster)} login -no-print -address=${first.address}`, cluster.rootToken);
      expect(await succeeds(shell, commandsOf(moment).join(" && "))).toMatch(/file-a\/[^]*kept\/[^]*token\//u);
      await doneBy("alice")(moment);
    },
    old_disks: doneBy("alice"),
    join: async (moment) => {
      const [start, unseal] = commandsOf(moment);
      for (const node of cluster.nodes.slice(1)) {
        await systemctl(start, cluster, node);
        if (unseal === undefined) continue;
        await waitFor(`${node.name} join`, async () => (await sealOf(cluster, node)).initialized || undefined);
        for (const key of cluster.unsealKeys.slice(0, 2))
          await succeeds(shell, unseal.replace("NODE_ADDRESS", node.address), key);
      }
    },
    backup: approvedBy("bob"),
  };
  return { script, throwAway: () => [root, share] };
}

/** Makes each mistake that the runbook warns of, and then does the step correctly. */
function wrongSharesFirst({ cluster }: DrillFixture, shell: OperatorShell, hands: Hands): Script {
  const first = cluster.node("vault-0");
  const [one = "", two = ""] = cluster.unsealKeys;
  const tryBoth = async (unseal: string): Promise<readonly boolean[]> => {
    const isInvalid = async (share?: string) => (await shell(unseal, share)).printed.includes("invalid key");
    return [await isInvalid(hands.throwAway()[1]), await isInvalid(one)];
  };
  return {
    halt: async (moment) => {
      await tryBoth(`${programOf(cluster)} operator unseal -address=${first.address}`);
      expect(await sealOf(cluster, first)).toMatchObject({ sealed: true });
      await systemctl(commandsOf(moment)[0], cluster, first);
    },
    reopen: async (moment) => {
      const [start, unseal = ""] = commandsOf(moment);
      await systemctl(start, cluster, first);
      expect(await tryBoth(unseal)).toEqual([false, true]);
      for (const share of [one, two]) await succeeds(shell, unseal, share);
    },
  };
}

async function pinId(moment: StepContext): Promise<void> {
  const { configFile, app } = moment.fixture;
  const config = parse(await readFile(configFile, "utf8"));
  config.clusters[0].clusterId = /`clusterId: (\S+)`/u.exec(textOf(moment))?.[1];
  await writeFile(configFile, stringify(config));
  await app.reload();
}

/** The throw-away cluster's own audit log has every request with a token that it does not know. */
async function expectNoTokenAt(fixture: DrillFixture, node: OpenBaoNode, root: string): Promise<void> {
  const { cluster } = fixture;
  const device = { type: "file", options: { file_path: "audit-file-a.log" } };
  if (cluster.product === "vault") await cluster.call(node, "PUT", "sys/audit/file-a", device, root);
  const log = join(node.directory, "audit-file-a.log");
  const { size } = await stat(log);
  await fixture.scrape();
  await fixture.terminal("status");
  await cluster.call(node, "GET", "sys/mounts", undefined, "a token that shows in the log");
  const paths = (await readFile(log))
    .subarray(size)
    .toString()
    .matchAll(/"path":"([^"]*)"/gu);
  expect(new Set([...paths].map(([, path]) => path))).toEqual(new Set(["sys/mounts"]));
}

/** The sandbox starts its servers itself, so the test stands in for systemd. */
async function systemctl(line: string | undefined, { product }: OpenBaoCluster, node: OpenBaoNode): Promise<void> {
  const [program, verb, unit] = line?.split(" ") ?? [];
  expect([program, unit]).toEqual(["systemctl", product]);
  await (verb === "stop" ? node.kill("SIGTERM") : node.start());
}

async function succeeds(shell: OperatorShell, line: string, secret?: string): Promise<string> {
  const { code, printed } = await shell(line, secret);
  expect({ line, code }).toEqual({ line, code: 0 });
  return printed;
}

/** A sealwatch with a store of its own, which is lost with the cluster. */
async function saveByLostSealwatch({ configFile, directory, env }: DrillFixture): Promise<void> {
  const lost = join(directory, "lost.yaml");
  const config = parse(await readFile(configFile, "utf8"));
  await writeFile(lost, stringify({ ...config, store: { path: join(directory, "lost.db") } }));
  expect(await call(["snapshot", "save", "--config", lost], env)).toMatchObject({ code: 0 });
}

type Past = Readonly<Record<"clusterId" | "version" | "client" | "revoked" | "later", string>>;

/**
 * Creates a secret and two clients before the snapshot. After it, creates another secret and client, and revokes a
 * token.
 */
async function live(cluster: OpenBaoCluster, takeSnapshot: () => Promise<unknown>): Promise<Past> {
  const active = await cluster.activeNode();
  const post = async (path: string, body: object): Promise<void> =>
    expect((await cluster.call(active, "POST", path, body)).statusCode).toBe(204);
  const newClient = async () => await cluster.createToken('path "kept/*" { capabilities = ["read"] }');
  await post("sys/mounts/kept", { type: "kv" });
  await post("kept/before", { value: 1 });
  const [client, revoked] = [await newClient(), await newClient()];
  await takeSnapshot();
  await post("kept/after", { value: 2 });
  await post("auth/token/revoke", { token: revoked });
  const { cluster_id: clusterId, version } = await healthOf(cluster, active.name);
  return { clusterId, version, client, revoked, later: await newClient() };
}

async function expectRebuilt(cluster: OpenBaoCluster, { clusterId, client, revoked, later }: Past): Promise<void> {
  const active = await cluster.activeNode();
  const read = async (name: string, token: string) =>
    await cluster.call(active, "GET", `kept/${name}`, undefined, token);
  expect(await read("before", client)).toMatchObject({ body: { data: { value: 1 } } });
  const others = [await read("after", client), await read("before", later), await read("before", revoked)];
  expect(others.map(({ statusCode }) => statusCode)).toEqual([404, 403, 200]);
  expect(await lowestIndex(cluster)).toBeGreaterThan(100_000_000);
  for (const { name } of cluster.nodes) expect((await healthOf(cluster, name)).cluster_id).toBe(clusterId);
  expect(await cluster.call(active, "GET", "sys/storage/raft/configuration")).toMatchObject({
    body: { data: { config: { servers: [{ voter: true }, { voter: true }, { voter: true }] } } },
  });
}

async function destroy(nodes: readonly OpenBaoNode[]): Promise<void> {
  for (const node of nodes) {
    await node.kill();
    await node.removeData();
  }
}

async function healthOf(cluster: OpenBaoCluster, name: string) {
  const { body } = await cluster.call(cluster.node(name), "GET", "sys/health", undefined, "");
  return body as { readonly cluster_id: string; readonly version: string; readonly standby: boolean };
}

async function sealOf(cluster: OpenBaoCluster, node: OpenBaoNode) {
  return (await cluster.call(node, "GET", "sys/seal-status", undefined, "")).body as { readonly initialized: boolean };
}

function textOf({ loaded: { run } }: StepContext): string {
  return run.status === "open" && run.phase.name === "manual" ? run.phase.text : "";
}

function programOf({ product }: OpenBaoCluster): string {
  return product === "vault" ? "vault" : "bao";
}
