import { ownershipOf, type Owner } from "./ownership.ts";
import type { SnapshotMetadata } from "./snapshot-metadata.ts";

/** `addresses` are those of the cluster's nodes. */
export type RestoreOwner = Owner & { readonly addresses: readonly string[] };

type Candidate = { readonly key: string; readonly metadata: SnapshotMetadata | undefined };

type Origin = {
  /** Why the snapshot is not used, as text that follows its name. */
  readonly refusal?: string;
  readonly caution?: string;
  /** It has this cluster's name and came from one of its addresses, but under another id. */
  readonly isFormer?: boolean;
};

/**
 * Decides which snapshots a restore may use. One that has the cluster's name and another id is from before a rebuild
 * if it came from one of the cluster's addresses. Otherwise only a person can tell, and must name the file.
 */
export function createOriginCheck(
  newestFirst: readonly Candidate[],
  { owner: given, name }: { readonly owner?: RestoreOwner | undefined; readonly name?: string | undefined },
): (candidate: Candidate) => Origin {
  if (given === undefined) return () => ({});
  const { cluster, addresses } = given;
  const named = newestFirst.flatMap((each) =>
    each.metadata?.cluster === cluster ? [{ ...each.metadata, ...each }] : [],
  );
  const fromHere = named.filter(({ address }) => address !== undefined && addresses.includes(address));
  const owner = { cluster, clusterId: given.clusterId ?? fromHere[0]?.clusterId };
  const ids = new Set(named.flatMap(({ clusterId }) => clusterId ?? []));
  const former = fromHere.find((each) => ownershipOf(each, owner) === "namesake");
  const ofOwn = (): Origin => {
    if (owner.clusterId === undefined && ids.size > 1)
      return { caution: `Several clusters called ${cluster} have snapshots here. Set clusterId to choose one.` };
    if (former === undefined) return {};
    return { caution: `${cluster} has also had another cluster id. Its last snapshot with that id is ${former.key}.` };
  };
  return ({ key, metadata }) => {
    if (metadata === undefined || ownershipOf(metadata, owner) === "own") return ofOwn();
    const ours = owner.clusterId === undefined ? "" : `, and this one has ${owner.clusterId}`;
    const whose = `is of the cluster ${metadata.cluster} with the id ${metadata.clusterId ?? "unknown"}${ours}`;
    // With an unknown id, another name may be this cluster's earlier name.
    if (metadata.cluster !== cluster && (name === undefined || given.clusterId !== undefined))
      return { refusal: whose };
    const isFormer = fromHere.some((each) => each.key === key);
    if (!isFormer && name === undefined)
      return { refusal: `${whose}; if ${cluster} was rebuilt since, choose this snapshot by its name` };
    return { isFormer, caution: `${key} ${whose}. A restore brings back that cluster, with its keys.` };
  };
}
