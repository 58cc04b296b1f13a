import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { connect } from "node:net";
import { setTimeout as delay } from "node:timers/promises";
import { connect as connectWithTls } from "node:tls";
import type { OpenBaoCluster, OpenBaoNode } from "../../src/sandbox/openbao/openbao.ts";
import { waitFor } from "../../src/sandbox/wait-for.ts";
import { termAt } from "../runbooks/drills/seen.ts";
import { write } from "./operator.ts";

/** The caller must hang up while the leader stores the keyring, which takes a few milliseconds. */
const HANG_UP_AFTER_MS = [1, 2, 0, 4];

/** Cuts off a rotation of the keyring and changes the leader, until the new one has a key that the old one had not. */
export async function leaveStandbysWithoutKey(cluster: OpenBaoCluster): Promise<void> {
  let tries = 0;
  const tryOnce = async (): Promise<true | undefined> => {
    const leader = await cluster.activeNode();
    const earlier = (await leader.log()).length;
    await rotateAndHangUp(cluster, leader, HANG_UP_AFTER_MS[tries++ % HANG_UP_AFTER_MS.length]);
    const term = await waitForTerm(cluster, leader);
    if (!(await leader.log()).slice(earlier).includes("failed to create new encryption key")) return undefined;
    await write(cluster, "sys/step-down");
    const next = await waitFor("another leader", async () => {
      const active = await cluster.activeNode();
      return active === leader ? undefined : active;
    });
    return (await waitForTerm(cluster, next)) > term || undefined;
  };
  await waitFor("a key that is half stored", tryOnce, { timeoutMs: 120_000, everyMs: 200 });
}

/** The nodes that cannot decrypt the leader's entry in storage. */
export async function nodesWithoutKey(cluster: OpenBaoCluster): Promise<readonly OpenBaoNode[]> {
  const answers = await Promise.all(cluster.nodes.map(async (node) => await cluster.call(node, "GET", "sys/leader")));
  return cluster.nodes.filter((_, index) => JSON.stringify(answers[index]?.body).includes("no decryption key"));
}

async function rotateAndHangUp({ caFile, rootToken }: OpenBaoCluster, node: OpenBaoNode, afterMs = 0): Promise<void> {
  const { hostname: host, port } = new URL(node.address);
  const address = { host, port: Number(port) };
  const socket = caFile === "" ? connect(address) : connectWithTls({ ...address, ca: await readFile(caFile) });
  await once(socket, caFile === "" ? "connect" : "secureConnect");
  socket.write(`PUT /v1/sys/rotate HTTP/1.1\r\nHost: ${host}\r\nX-Vault-Token: ${rootToken}\r\n\r\n`);
  await delay(afterMs);
  await once(socket.resume().end(), "close");
}

async function waitForTerm(cluster: OpenBaoCluster, node: OpenBaoNode): Promise<number> {
  return await waitFor(`the key's term at ${node.name}`, async () => await termAt(cluster, node));
}
