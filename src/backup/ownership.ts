import type { SnapshotMetadata } from "./snapshot-metadata.ts";

/** The cluster whose backups are wanted. The id is undefined if it is not configured, stored or reported by a node. */
export type Owner = { readonly cluster: string; readonly clusterId: string | undefined };

/**
 * A `namesake` has this cluster's name and another id. It is this cluster before it was initialised again, or another
 * cluster that someone gave the same name. Only `own` snapshots hold this cluster's data.
 */
export type Ownership = "own" | "namesake" | "foreign";

/** The ids decide, because a cluster may be renamed. The names decide only if an id is unknown. */
export function ownershipOf(taken: Pick<SnapshotMetadata, "cluster" | "clusterId">, owner: Owner): Ownership {
  const hasSameName = taken.cluster === owner.cluster;
  if (taken.clusterId === undefined || owner.clusterId === undefined) return hasSameName ? "own" : "foreign";
  if (taken.clusterId === owner.clusterId) return "own";
  return hasSameName ? "namesake" : "foreign";
}
