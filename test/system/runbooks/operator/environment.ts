import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { OpenBaoCluster } from "../../../../src/demo/openbao/openbao.ts";
import { post } from "../../../support/seals.ts";
import { requireBinary } from "../../../support/binaries.ts";
import { waitUntilSettled } from "../../../support/settled.ts";
import { startDrill, type DrillFixture } from "../drills/drill-fixture.ts";
import { reconfigureFromInit } from "../drills/from-init.ts";
import { othersThan } from "../drills/raft-of.ts";
import { startKms } from "../drills/auto-unsealed.ts";
import { answeredBy, doneBy, runDrill, skippedBy } from "../drills/run-drill.ts";
import { closedByHand, sealedByTwo } from "../drills/sealed-by-two.ts";
import { startedNew, VERSIONS } from "../drills/upgrade-steps.ts";
import { prepareFaults, type Faults } from "./faults.ts";
import { raftDirectoryOf, startHosts, type Hosts } from "./hosts.ts";
import type { Repair } from "./outage.ts";
import { openPhone, type Phone } from "./phone.ts";
import type { Scenario } from "./scenario.ts";
import type { Transcript } from "./transcript.ts";
import { startWriter, type Writer } from "./writer.ts";

/** The operator's environment. Its only access to sealwatch is `phone`. */
export type Environment = AsyncDisposable & {
  readonly cluster: OpenBaoCluster;
  readonly kms: OpenBaoCluster | undefined;
  readonly hosts: Hosts;
  readonly phone: Phone;
  readonly faults: Faults;
  readonly isRaft: boolean;
  readonly repair: Repair | undefined;
  readonly writer: Writer;
  readonly transcript: Transcript;
  /** What every node must run at the end. */
  readonly target: { readonly version: string; readonly binary: string };
};

export const SNAPSHOT = "before-upgrade.snap";

const SCRAPE_INTERVAL_MS = 15_000;

/** The state before the scenario's first fault. */
export async function startEnvironment(scenario: Scenario, transcript: Transcript): Promise<Environment> {
  const { product, nodes, runbook } = scenario;
  const previous = { version: VERSIONS[product].OLD, binary: requireBinary(`${product}-previous`) };
  const current = { version: VERSIONS[product].NEW, binary: requireBinary(product) };
  await using stack = new AsyncDisposableStack();
  const kms = scenario.seal === "transit" ? stack.use(await startKms(product)) : undefined;
  const outage = await scenario.outage?.prepare(stack);
  const isRaft = outage?.options?.storageStanza === undefined;
  const fixture = stack.use(
    await startDrill({
      binary: (runbook.endsWith("upgrade") ? previous : current).binary,
      nodes,
      // Until OpenBao has tested its KMS, by default after 10 minutes, the status is Unknown.
      seal:
        kms === undefined
          ? { type: "shamir" }
          : { type: "transit", from: kms, ...(product === "openbao" && { checkEvery: "5s" }) },
      // Most faults cause an election, so elections should be fast. With 1, the links would cause elections too,
      // because they run in this process and stall while it is busy.
      multiplier: 2,
      links: scenario.faults.some(({ kind }) => kind === "cut" || kind === "break"),
      ...outage?.options,
    }),
  );
  const { cluster } = fixture;
  stack.defer(async () => await saveLogs(fixture, transcript));
  transcript.add("the cluster is up", cluster.nodes.map(({ name, address }) => `${name} ${address}`).join("\n"));
  if (isRaft) await post(cluster, "sys/storage/raft/autopilot/configuration", { server_stabilization_time: "1s" });
  await outage?.setUp?.(cluster, stack);
  const writer = stack.use(await startWriter(cluster));
  await reconfigureFromInit(fixture, (config) => ({
    ...config,

    clusters: config.clusters.map((entry) => ({ ...entry, raftPath: raftDirectoryOf(fixture) })),
  }));
  const hosts = stack.use(await startHosts(fixture, kms));
  await hosts.logIn();
  if (isRaft) await waitUntilSettled(cluster);
  if (runbook === "rollback-upgrade") await upgradeOneStandby(cluster, hosts);
  await fixture.scrape();
  stack.use(setInterval(() => void fixture.scrape().catch(() => undefined), SCRAPE_INTERVAL_MS));
  const faults = await prepareFaults(scenario, cluster, kms, transcript);
  if (runbook === "reopen-after-seal") await sealOnPurpose(fixture);
  const repair = await outage?.inject({ cluster, kms, resources: stack, markBroken: faults.markBroken });
  const phone = stack.use(
    await openPhone(fixture.slack, transcript, process.env["SEALWATCH_OPERATOR_SCREENSHOTS"] === "1"),
  );
  const held = stack.move();
  const target = runbook === "rollback-upgrade" ? previous : current;
  return {
    cluster,
    kms,
    hosts,
    phone,
    faults,
    isRaft,
    repair,
    writer,
    transcript,
    target,
    [Symbol.asyncDispose]: async () => await held.disposeAsync(),
  };
}

async function upgradeOneStandby(cluster: OpenBaoCluster, hosts: Hosts): Promise<void> {
  const leader = await cluster.activeNode();
  const save = `${cluster.product === "vault" ? "vault" : "bao"} operator raft snapshot save -address=${leader.address} ${SNAPSHOT}`;
  for (const node of cluster.nodes) {
    const { code, printed } = await hosts.run(node, save);
    if (code !== 0) throw new Error(`cannot save the snapshot: ${printed}`);
  }
  const [standby = leader] = othersThan(cluster, leader);
  await standby.kill("SIGTERM");
  await startedNew(cluster.product, standby, []);
  await standby.unseal();
  await waitUntilSettled(cluster);
}

async function sealOnPurpose(fixture: DrillFixture): Promise<void> {
  await runDrill(
    fixture,
    { command: "runbook emergency-seal prod" },
    {
      measure: answeredBy("alice", "seal everything"),
      reason: answeredBy("alice", "a false alarm"),
      seal_all: sealedByTwo,
      stop_open: closedByHand,
      silent: doneBy("alice"),
      "rounds[0].guard": skippedBy("alice", "it was a false alarm"),
    },
  );
}

async function saveLogs({ cluster, log }: DrillFixture, { directory }: Transcript): Promise<void> {
  await writeFile(join(directory, "sealwatch.log"), log());
  for (const node of cluster.nodes) await writeFile(join(directory, `${node.name}.log`), await node.log());
}
