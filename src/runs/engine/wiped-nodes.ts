import { NON_MEMBER } from "../../vocabulary/raft.ts";
import { briefingOf } from "./briefing.ts";
import type { Guard, OpenRun } from "./run.ts";

/** The diagnosis cannot distinguish a sealed node that is joining empty from one with old data. The run that wiped it can. */
export function allowWipedNodes(remedy: Guard["remedy"], run: OpenRun): Guard["remedy"] {
  if (remedy.kind !== "unseal" && remedy.kind !== "restart") return remedy;
  const wipes = run.steps
    .flatMap(({ id, status }) => (status === "done" && briefingOf(run, id).guard?.remedy) || [])
    .filter(({ kind }) => kind === "wipe");
  const isWiped = (node: string): boolean => wipes.some(({ nodes }) => nodes.length === 0 || nodes.includes(node));
  if (wipes.length === 0 || !remedy.nodes.every(isWiped)) return remedy;
  return { ...remedy, despite: [...(remedy.despite ?? []), NON_MEMBER] };
}
