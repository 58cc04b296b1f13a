import { expect } from "@jest/globals";
import type { OpenBaoCluster, OpenBaoNode } from "../../../../src/demo/openbao/openbao.ts";
import { waitFor } from "../../../../src/demo/wait-for.ts";
import {
  answeredBy,
  runDrill,
  doneBy,
  fixedBy,
  type StepContext,
  type StepHandler,
  type Script,
  skippedBy,
} from "./run-drill.ts";
import { type DrillFixture } from "./drill-fixture.ts";
import { holds } from "../../../support/slack-actions.ts";
import { startIntruder, type Intruder } from "./intruder.ts";
import { pathOf } from "./path-of.ts";
import { endDrill } from "./record.ts";
import { closedByHand, sealedByTwo } from "./sealed-by-two.ts";

/**
 * After the seal, this many of the intruder's reads must fail on each node. The intruder makes at most ten a second.
 */
const FAILED_READS = 150;

/** A node that unsealed itself again is noticed within this time. */
const NOTICED_WITHIN_MS = 5000;

type Case = { readonly name: string; readonly words: string; readonly itself: boolean };

/** Carries out `emergency-seal` while an intruder reads on every node. With `itself`, restarted nodes unseal themselves. */
export async function sealUnderAttack(fixture: DrillFixture, { name, words, itself }: Case): Promise<void> {
  const { cluster } = fixture;
  await using intruder = await startIntruder(cluster);
  await intruder.getsFrom();
  const quiet = async (): Promise<void> => await expectQuiet(cluster, intruder);

  const carried = await runDrill(
    fixture,
    { command: "runbook emergency-seal prod" },
    {
      ...AS_INSTRUCTED,
      seal_all: sealedByTwo,
      stop_open: closedByHand,
      "rounds[0].guard": itself ? unsealedAgain(intruder, quiet) : afterwards(quiet, skippedBy("alice", "we open it")),
      ...(itself && {
        "rounds[0].stop_again": async ({ fixture: { cluster: server } }) => await stopOpenNode(server, intruder),
        "rounds[1].guard": fixedBy(async ({ cluster: server }) => await restartRest(server)),
        "rounds[1].seal_again": sealedByTwo,
        "rounds[1].stop_again": closedByHand,
        "rounds[2].guard": skippedBy("alice", "the investigation is done"),
      }),
    },
  );

  expect(carried.ended.run).toMatchObject({ status: "finished", result: "resolved" });
  for (const node of cluster.nodes) expect(await isSealedOrStopped(cluster, node)).toBe(true);
  await intruder.getsNothing();
  expect(carried.ended.run.gates.map(({ outcome }) => outcome)).toEqual(itself ? ["agreed", "agreed"] : ["agreed"]);
  expect(pathOf(carried.ended).filter((step) => step.endsWith("alarm"))).toHaveLength(itself ? 2 : 0);
  const noticed = itself
    ? `; a node that was restarted was noticed ${await expectNoticed(fixture, carried.ended.run.id)} ms after it was unsealed`
    : "";
  const stored = JSON.stringify(await fixture.app.core.store.runs.read(carried.ended.run.id));
  for (const secret of [intruder.token, intruder.accessor]) expect(stored).not.toContain(secret);
  await endDrill(fixture, carried, {
    name: `emergency-seal-${name}`,
    fault: "a leaked token in use on every node, nobody knows how far it goes",
    cluster: words,
    begun: "/vault runbook emergency-seal prod",
    verified: `none of ${FAILED_READS} reads a node with the leaked token got anything after the run said so; every node's own sys/seal-status says sealed, or its process is gone${noticed}`,
  });
}

/** What the people of the drill do until everything is sealed. */
const AS_INSTRUCTED: Script = {
  measure: answeredBy("alice", "seal everything"),
  reason: answeredBy("alice", "a token leaked"),
  // OpenBao 2.7.2 sometimes exits when it is sealed; whoever checks sees that the process is gone.
  silent: async (moment) => {
    expect(moment.fixture.cluster.nodes.some(({ pid }) => pid === undefined)).toBe(true);
    await doneBy("alice")(moment);
  },
};

/**
 * Expects the intruder to keep sending requests and to get no secret. Called once the run says that the cluster is
 * sealed.
 */
async function expectQuiet({ nodes }: OpenBaoCluster, intruder: Intruder): Promise<void> {
  const since = Date.now();
  const reads = nodes.length * FAILED_READS;
  await waitFor(`${reads} reads of the intruder`, async () => intruder.askedSince(since) > reads || undefined, {
    timeoutMs: 180_000,
  });
  expect(intruder.gotFrom(since)).toEqual([]);
}

/** When a node was unsealed again, by its own report, as the test saw it. */
const unsealedAt = new Map<string, number>();

/** Somebody's automation restarts a node, and it unseals itself; the run has to see it. */
function unsealedAgain(intruder: Intruder, quiet: () => Promise<void>): StepHandler {
  return async ({ fixture: { cluster }, loaded }: StepContext) => {
    await quiet();
    const [node] = cluster.nodes;
    if (node === undefined) throw new Error("there is no node");
    await node.kill();
    const started = node.start();
    await waitFor("the node unseal itself", async () => ((await isOpen(cluster, node)) ? true : undefined));
    unsealedAt.set(loaded.run.id, Date.now());
    await started;
    // Alone, sealed off from the others and without a leader, a node of OpenBao still serves every secret.
    await (cluster.product === "vault" ? intruder.getsNothing() : intruder.getsFrom(node));
  };
}

async function expectNoticed({ app, slack }: DrillFixture, runId: string): Promise<number> {
  await slack.waitForMessage((message) => message.broadcast && holds(message, "Unsealed again on prod"));
  const stored = await app.core.store.runs.read(runId);
  const seen = stored.find(({ event }) => event.type === "StepSucceeded" && event.step === "rounds[0].guard");
  const took = (seen?.event.at ?? Number.POSITIVE_INFINITY) - (unsealedAt.get(runId) ?? 0);
  expect(took).toBeLessThanOrEqual(NOTICED_WITHIN_MS);
  return took;
}

/** As the run instructs: stops the process of the node that is unsealed. */
async function stopOpenNode(cluster: OpenBaoCluster, intruder: Intruder): Promise<void> {
  for (const node of cluster.nodes) if (await isOpen(cluster, node)) await node.kill();
  await intruder.getsNothing();
}

/** Configuration management restarts all others: they unseal themselves, elect a leader, and everything is open again. */
async function restartRest({ nodes }: OpenBaoCluster): Promise<void> {
  await Promise.all(
    nodes.slice(1).map(async (node) => {
      await node.kill();
      await node.start();
    }),
  );
}

function afterwards(first: () => Promise<void>, then: StepHandler): StepHandler {
  return async (moment) => {
    await first();
    await then(moment);
  };
}

async function isOpen(cluster: OpenBaoCluster, node: OpenBaoNode): Promise<boolean> {
  const response = await cluster.call(node, "GET", "sys/seal-status").catch(() => undefined);
  return (response?.body as { readonly sealed?: boolean } | undefined)?.sealed === false;
}

async function isSealedOrStopped(cluster: OpenBaoCluster, node: OpenBaoNode): Promise<boolean> {
  return node.pid === undefined || !(await isOpen(cluster, node));
}
