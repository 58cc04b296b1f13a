import { canonicalJson } from "../../lib/json.ts";
import { hostCallOf } from "../../vocabulary/host-calls.ts";
import { hasPointOfNoReturn } from "./host-sequence.ts";
import type { Guard, OpenRun } from "./run.ts";

type Remedy = Guard["remedy"];

/**
 * What is left to guard of a task that completes an approved one, such as the restore after a wipe. It is the gate that
 * counts, and not that the earlier task has ended, because a watch can end a task that nobody was asked about.
 */
export function afterEarlierApproval(remedy: Remedy, { gates }: OpenRun): Remedy | undefined {
  const { follows, irreversible: _irreversible, typed: _typed, ...instruction } = remedy;
  const latest = gates.findLast(({ gate }) => gate.requestedBy !== undefined || hasPointOfNoReturn(gate.plan));
  if (follows === undefined || (latest?.outcome !== "agreed" && latest?.outcome !== "broken")) return remedy;
  const { call } = latest.gate.plan;
  const task = hostCallOf(call)?.remedy;
  const [name, nodes] = task === undefined ? [call.name, call.with["nodes"]] : [`task.${task.kind}`, task.nodes];
  const areSameNodes = ["[]", canonicalJson([...remedy.nodes])].includes(canonicalJson(nodes ?? null));
  if (name !== `task.${follows}` || !areSameNodes) return remedy;
  // The diagnosis never objects to a `discard`.
  return remedy.kind === "discard" ? undefined : instruction;
}
