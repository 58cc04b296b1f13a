import { z } from "zod";
import type { RecordedRun } from "../advice/recorded-run.ts";
import type { NodeView, Observation } from "../observation/observation.ts";

/** The newest rotation of the encryption key whose call got no answer. */
export const CutRotation = z.object({
  run: z.string(),
  at: z.number(),
  /** The nodes that have not been seen to load the keyring since. */
  nodes: z.array(z.string()),
});

export type CutRotation = z.infer<typeof CutRotation>;

/** The record stays when no node is left, so that its run is not counted again. */
export function updateCutRotation(
  { at, nodes: views }: Observation,
  runs: readonly RecordedRun[],
  last: CutRotation | undefined,
): CutRotation | undefined {
  const recorded = runs.flatMap(({ id, cutRotationAt }) =>
    cutRotationAt === undefined ? [] : { run: id, at: cutRotationAt, nodes: views.map(({ name }) => name) },
  );
  const [newest] = [...(last ? [last] : []), ...recorded].toSorted((left, right) => right.at - left.at);
  if (newest === undefined) return undefined;
  const loaded = [
    ...runs.flatMap(({ keyringLoads = [] }) => keyringLoads).filter((load) => load.at > newest.at),
    ...(at > newest.at ? views.filter(loadsKeyring).map(({ name }) => ({ node: name })) : []),
  ];
  return { ...newest, nodes: newest.nodes.filter((name) => loaded.every(({ node }) => node !== name)) };
}

/** The active node has the key in use, and any other node reads the whole keyring when it is unsealed. */
function loadsKeyring({ contact, status }: NodeView): boolean {
  return contact === "closed" || ["active", "sealed", "uninitialized"].includes(status?.state ?? "");
}
