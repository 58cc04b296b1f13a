import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { connect } from "node:net";
import { setTimeout as delay } from "node:timers/promises";
import { connect as connectWithTls } from "node:tls";
import type { OpenBaoCluster, OpenBaoNode } from "../../../src/demo/openbao/openbao.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { termAt } from "../runbooks/drills/inspect.ts";
import { isStopped } from "../../support/is-running.ts";
import { waitUntilSettled } from "../../support/settled.ts";
import { restart, write } from "./operator.ts";

/** Twice this time must stay below half a second, after which a leader without a majority steps down. */
const HOLD_MS = 100;
/** Status codes of `sys/health`. */
const [ACTIVE, SEALED] = [200, 503];

/**
 * Interrupts a keyring rotation and changes the leader. Repeats that until the new leader has a key that the old leader
 * lacked.
 */
export async function leaveStandbysWithoutKey(cluster: OpenBaoCluster): Promise<void> {
  const tryOnce = async (): Promise<true | undefined> => {
    await waitUntilSettled(cluster);
    const leader = await cluster.activeNode();
    const term = await waitForTerm(cluster, leader);
    await rotateAndHangUp(cluster, leader);
    const isKept = (await waitForTerm(cluster, leader)) === term;
    const next = await stepDown(cluster, leader);
    if (isKept && next !== undefined && (await waitForTerm(cluster, next)) > term) return true;
    // The hang-up missed the right moment. Restarting makes each node load the whole keyring for the next try.
    for (const node of cluster.nodes) await restart(node);
    return undefined;
  };
  await waitFor("a key that is half stored", tryOnce);
}

/** Makes the leader step down, and gives the next one; undefined if a node seals itself instead. */
export async function stepDown(cluster: OpenBaoCluster, leader: OpenBaoNode): Promise<OpenBaoNode | undefined> {
  await write(cluster, "sys/step-down");
  const others = cluster.nodes.filter((node) => node !== leader);
  const { next } = await waitFor("a node that takes over or seals itself", async () => {
    const responses = await Promise.all(others.map(async (node) => await cluster.call(node, "GET", "sys/health")));
    const codes = responses.map(({ statusCode }) => statusCode);
    if (codes.includes(SEALED)) return { next: undefined };
    return codes.includes(ACTIVE) ? { next: others[codes.indexOf(ACTIVE)] } : undefined;
  });
  return next;
}

/** The nodes that cannot decrypt the leader's entry in storage. */
export async function nodesWithoutKey(cluster: OpenBaoCluster): Promise<readonly OpenBaoNode[]> {
  const responses = await Promise.all(cluster.nodes.map(async (node) => await cluster.call(node, "GET", "sys/leader")));
  return cluster.nodes.filter((_, index) => JSON.stringify(responses[index]?.body).includes("no decryption key"));
}

/**
 * The caller must hang up between two writes of the leader, which on a fast disk are less than a millisecond apart.
 * So the standbys are frozen meanwhile: the first write waits for them.
 */
async function rotateAndHangUp({ caFile, rootToken, nodes }: OpenBaoCluster, leader: OpenBaoNode): Promise<void> {
  const { hostname: host, port } = new URL(leader.address);
  const address = { host, port: Number(port) };
  const socket = caFile === "" ? connect(address) : connectWithTls({ ...address, ca: await readFile(caFile) });
  await once(socket, caFile === "" ? "connect" : "secureConnect");
  const hangUp = async (): Promise<void> => {
    const standbys = nodes.filter((node) => node !== leader);
    for (const node of standbys) node.suspend();
    await waitFor("frozen standbys", async () => standbys.every(({ pid }) => isStopped(pid)) || undefined, {
      everyMs: 1,
    });
    socket.write(`PUT /v1/sys/rotate HTTP/1.1\r\nHost: ${host}\r\nX-Vault-Token: ${rootToken}\r\n\r\n`);
    await delay(HOLD_MS);
    socket.end();
    await delay(HOLD_MS);
    for (const node of standbys) node.resume();
  };
  await Promise.all([once(socket.resume(), "close"), hangUp()]);
}

async function waitForTerm(cluster: OpenBaoCluster, node: OpenBaoNode): Promise<number> {
  return await waitFor(`the key's term at ${node.name}`, async () => await termAt(cluster, node));
}
