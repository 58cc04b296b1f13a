import type { ToldCluster } from "../../src/diagnosis/told-cluster.ts";
import type { VaultCluster } from "../../src/vault/cluster.ts";
import { createFakeCluster } from "../actions/fake-cluster.ts";
import { SEALED, WELL } from "../slack/told.ts";

/** A cluster of which a page takes only the names. */
export function fakeCluster(name: string, nodes: readonly string[]): VaultCluster {
  const named = nodes.map((node) => ({ name: node }));
  return createFakeCluster(named, { name }).cluster;
}

/** Tells of `prod` that a node is sealed, and of every other cluster that it is well. */
export async function lookAt({ name }: VaultCluster): Promise<ToldCluster> {
  return name === "prod" ? SEALED : { ...WELL, cluster: name };
}
