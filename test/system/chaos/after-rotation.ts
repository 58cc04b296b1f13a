/*
 * Repairs the servers after a fault has interrupted a keyring rotation. The alerts that such a fault causes are
 * correct.
 */
import { nodesWithoutKey } from "../outages/cut-rotation.ts";
import { restart } from "../outages/operator.ts";
import type { ChaosFixture } from "./fixture.ts";

/**
 * A node that takes over after a rotation of the keyring was cut off may be unable to read the new key. It then seals
 * itself with this line.
 */
const LACKS_KEY = "error performing key upgrades";
const LAST_LINES = 50;

/** Unseals the nodes that sealed themselves for that reason, as their key holders would, and gives their names. */
export async function unsealAfterRotation({ cluster }: Pick<ChaosFixture, "cluster">): Promise<readonly string[]> {
  const names: string[] = [];
  for (const node of cluster.nodes) {
    const { body } = await cluster.call(node, "GET", "sys/seal-status");
    if (!(body as { readonly sealed: boolean }).sealed) continue;
    const lines = (await node.log()).split("\n").slice(-LAST_LINES);
    if (!lines.some((line) => line.includes(LACKS_KEY))) continue;
    await node.unseal();
    names.push(node.name);
  }
  return names;
}

/** Restarts the standbys that lack the leader's key, as the problem `missing-key` advises, and gives their names. */
export async function restartWithoutKey({ cluster }: Pick<ChaosFixture, "cluster">): Promise<readonly string[]> {
  const nodes = await nodesWithoutKey(cluster);
  for (const node of nodes) await restart(node);
  return nodes.map(({ name }) => name);
}
