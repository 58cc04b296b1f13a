import type { Observation, NodeView } from "./observation.ts";

type WaitingPods = { readonly sealed: string; readonly waiting: readonly string[] };

/**
 * A StatefulSet with `OrderedReady` creates a pod only when all earlier pods are ready, and a sealed pod is not ready.
 * Finds that pattern among `names`: a sealed pod, with later pods that do not exist.
 */
export function findWaitingPods(
  { nodes, pods }: Pick<Observation, "nodes" | "pods">,
  names: readonly string[],
): WaitingPods | undefined {
  if (pods === undefined) return undefined;
  const ordered = names
    .map((name) => {
      const node = nodes.find((each) => each.name === name);
      // A member that discovery has never seen may have a random id without an ordinal. It is sorted last.
      return { name, node, ordinal: Number(/-(\d{1,3})$/u.exec(node?.pod ?? name)?.[1] ?? Number.MAX_SAFE_INTEGER) };
    })
    .toSorted((left, right) => left.ordinal - right.ordinal);
  const last = ordered.findLastIndex(({ name, node }) => pods.existing?.includes(name) ?? showsLife(node));
  const sealed = ordered.slice(0, last + 1).find(({ node }) => node?.status?.state === "sealed");
  const waiting = ordered.slice(last + 1).map(({ name }) => name);
  return sealed === undefined || waiting.length === 0 ? undefined : { sealed: sealed.name, waiting };
}

function showsLife(node: NodeView | undefined): boolean {
  return node !== undefined && node.contact !== "unreached" && node.contact !== "closed";
}
