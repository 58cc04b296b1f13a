import { z } from "zod";
import { isUnsealed } from "../observation/node-state.ts";
import type { NodeView, Observation } from "../observation/observation.ts";
import { Sighting } from "../advice/recorded-run.ts";

/** Which nodes a seal of the cluster has closed, as far as anyone has seen. */
export const SealCoverage = z.object({
  /** The latest sighting of each node. */
  sightings: z.array(Sighting),
  unsealed: z.array(z.string()),
  /** The nodes that do not respond, and that nobody has seen sealed or stopped. */
  unverified: z.array(z.string()),
  /** Some nodes have no address that sealwatch can use, and nobody has confirmed that they are closed. */
  hasHiddenNodes: z.boolean(),
});

export type SealCoverage = z.infer<typeof SealCoverage>;

/** `known` has the sightings of earlier polls and of runs, in any order. */
export function updateCoverage(observation: Observation, known: readonly Sighting[]): SealCoverage {
  const { at, entry, pods, expectedNodes } = observation;
  const nodes = observation.nodes.filter(({ membership }) => membership !== "stranger");
  const before = [...Map.groupBy(known, ({ node }) => node).keys()].flatMap((node) => lastSighting(known, node) ?? []);
  const fresh = nodes.flatMap((view): readonly Sighting[] => {
    const state = stateOf(view, lastSighting(known, view.name)?.state, pods?.existing);
    return state === undefined ? [] : [{ node: view.name, state, at }];
  });
  const sightings = [...before.filter(({ node }) => fresh.every((each) => each.node !== node)), ...fresh];
  const hidesNodes = entry?.hidesNodes === true || observation.nodes.length < expectedNodes;
  return {
    sightings,
    unsealed: nodes.filter(({ status }) => isUnsealed(status?.state)).map(({ name }) => name),
    unverified: nodes
      .filter(({ name, status }) => status === undefined && !isSeenClosed(sightings, name))
      .map(({ name }) => name)
      .filter((name) => !(entry?.kind === "balancer" && entry.name === name)),
    hasHiddenNodes: hidesNodes && pods?.existing === undefined && !isSeenClosed(sightings, undefined),
  };
}

/** Whether the node was sealed or stopped when it was last seen. Without a name, this asks about the hidden nodes. */
export function isSeenClosed(sightings: readonly Sighting[], node: string | undefined): boolean {
  return (lastSighting(sightings, node)?.state ?? "running") !== "running";
}

function lastSighting(sightings: readonly Sighting[], node: string | undefined): Sighting | undefined {
  const last = sightings
    .filter((each) => each.node === undefined || each.node === node)
    .toSorted((left, right) => left.at - right.at)
    .at(-1);
  return last && { ...last, node };
}

/** Undefined if this poll shows nothing new about the node. */
function stateOf(
  { name, status, contact }: NodeView,
  last: Sighting["state"] | undefined,
  existingPods: readonly string[] | undefined,
): Sighting["state"] | undefined {
  if (status !== undefined) return isUnsealed(status.state) ? "running" : "sealed";
  // A process that accepts connections runs, whatever a person has confirmed. One that froze while sealed is sealed.
  if (contact === "silent") return last === "sealed" ? undefined : "running";
  if (existingPods?.includes(name) === false) return "stopped";
  // A firewall refuses connections too, so a closed port counts only if it was open before.
  return contact === "closed" && last === "running" ? "stopped" : undefined;
}
