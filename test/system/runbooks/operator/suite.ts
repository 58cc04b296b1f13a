import { expect, it } from "@jest/globals";
import { waitFor } from "../../../../src/demo/wait-for.ts";
import { describeWith } from "../../../support/real.ts";
import { readPeers } from "../drills/raft-of.ts";
import { SNAPSHOT, startEnvironment, type Environment } from "./environment.ts";
import { operate } from "./operator.ts";
import type { Outage } from "./outage.ts";
import { describeScenario, parseScenarios, type Scenario } from "./scenario.ts";
import { startTranscript, type Transcript } from "./transcript.ts";

const RUN_TIMEOUT_MS = 420_000;

/** One test for each seed or name in the list. */
export function describeScenarios(list: string): void {
  describeWith(
    [
      "vault",
      "vault-previous",
      "openbao",
      "openbao-previous",
      "openssl",
      ...parseScenarios(list).flatMap(({ outage }) => outage?.needs ?? []),
    ],
    "an operator who does only what the screens say reaches full strength",
    () => {
      for (const listed of parseScenarios(list)) {
        const scenario = { ...listed, runbook: process.env["SEALWATCH_OPERATOR_RUNBOOK"] ?? listed.runbook };
        it(
          `${scenario.name}: ${describeScenario(scenario)}`,
          async () => {
            const transcript = startTranscript(scenario);
            try {
              transcript.finish("pass", await runScenario(scenario, transcript));
            } catch (error) {
              transcript.finish("fail", error instanceof Error ? error.message : String(error));
              throw new Error(`scenario ${scenario.name} failed; see ${transcript.file}`, { cause: error });
            }
          },
          2 * RUN_TIMEOUT_MS,
        );
      }
    },
  );
}

async function runScenario(scenario: Scenario, transcript: Transcript): Promise<string> {
  await using environment = await startEnvironment(scenario, transcript);
  const { faults, phone, writer } = environment;
  await faults.inject("before");
  if (scenario.outage !== undefined) await waitForAdvice(environment, scenario.outage);
  await phone.start([scenario.runbook, "prod", ...inputsOf(scenario, environment)].join(" "));
  try {
    await operate(environment, AbortSignal.timeout(RUN_TIMEOUT_MS));
    await waitFor("full strength after the run", async () => await checkCluster(environment), {
      timeoutMs: 5000,
      everyMs: 500,
    });
  } catch (error) {
    await phone.status().catch(() => undefined);
    throw error;
  }
  const checkStatus = async (): Promise<true> => {
    const status = await phone.status();
    if (/^.*\bHealthy\b/u.test(status)) return true;
    // The older OpenBao of a rollback has no setting for its KMS test, and first makes it 10 minutes after an election.
    const isKmsUntested = /^.*\bUnknown \(up.*\)\W*\n[^]*Not checked: key-service-away, because/u.test(status);
    if (isKmsUntested && scenario.runbook === "rollback-upgrade") return true;
    throw new Error(status.replaceAll(/\n(?:→.*)?/gu, " ").slice(0, 300));
  };
  // The status comes first, because reading the writes back changes the cluster's error rate.
  const [status] = await Promise.allSettled([
    waitFor("the status Healthy", checkStatus, { timeoutMs: 20_000, everyMs: 4000 }),
  ]);
  const writes = await writer.verify();
  if (writes.lostWithoutConsent.length > 0)
    throw new Error(`writes were lost without consent: ${writes.lostWithoutConsent.join(", ")}`);
  if (status.status === "rejected") throw status.reason;
  expect(writes.acknowledged).toBeGreaterThan(2);
  return `${writes.acknowledged} writes, ${writes.lostWithConsent} lost with consent`;
}

/**
 * Waits until the status names the cause. In practice, an error has repeated by the time that people respond to a page.
 */
async function waitForAdvice({ phone }: Environment, { advice }: Outage): Promise<void> {
  const check = async (): Promise<true> => {
    const status = await phone.status();
    if (advice.test(status)) return true;
    throw new Error(status);
  };
  await waitFor("the cause and its fix in the status", check, { timeoutMs: 60_000, everyMs: 5000 });
}

function inputsOf({ runbook, faults }: Scenario, { faults: { nodes }, target }: Environment): readonly string[] {
  if (runbook === "upgrade") return [`version=${target.version}`, "stable=1s"];
  if (runbook === "rollback-upgrade")
    return [`node=${nodes[0]?.name}`, `version=${target.version}`, `snapshot=${SNAPSHOT}`];
  const latest = faults.findLast(({ kind, task }) => task === 0 && kind !== "seal-kms");
  return ["sealed-node", "lost-peer"].includes(runbook) ? [`node=${nodes[Number(latest?.node ?? 0)]?.name}`] : [];
}

/** By the servers' own word: all are healthy voters on the right version, and follow one leader. */
async function checkCluster({ cluster, target, isRaft }: Environment): Promise<true> {
  const leaders = new Set<unknown>();
  for (const node of cluster.nodes) {
    if (node.pid === undefined) throw new Error(`${node.name} is stopped`);
    const read = async (path: string) =>
      (await cluster.call(node, "GET", path, undefined, "")).body as Record<string, unknown>;
    const { sealed, version } = await read("sys/seal-status");
    if (sealed !== false || version !== target.version)
      throw new Error(`${node.name} has ${JSON.stringify({ sealed, version })}`);
    leaders.add((await read("sys/leader"))["leader_address"] || `none on ${node.name}`);
  }
  if (leaders.size !== 1) throw new Error(`the nodes follow ${JSON.stringify([...leaders])}`);
  if (!isRaft) return true;
  const peers = await readPeers(cluster);
  if (peers.length !== cluster.nodes.length || !peers.every(({ voter, healthy }) => voter && healthy))
    throw new Error(`raft has ${JSON.stringify(peers)}`);
  return true;
}
