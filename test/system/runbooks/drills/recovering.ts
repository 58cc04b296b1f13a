import type { OpenBaoNode } from "../../../../src/demo/openbao/openbao.ts";
import { answeredBy, approvedBy, doneBy, type Script, type StepContext } from "./run-drill.ts";

/** The nodes that the title of the waiting step names. */
export function nodesOf({ fixture, loaded: { run } }: StepContext): readonly OpenBaoNode[] {
  const step = run.status === "open" && "step" in run.phase ? run.phase.step : "";
  const title = run.steps.find(({ id }) => id === step)?.title ?? "";
  return fixture.cluster.nodes.filter(({ name }) => title.includes(name));
}

async function start(moment: StepContext): Promise<void> {
  await Promise.all(nodesOf(moment).map(async (node) => await node.start()));
}

async function unseal(moment: StepContext): Promise<void> {
  for (const node of nodesOf(moment)) await node.unseal();
}

/** People do the recovery loop's tasks on a Shamir cluster. */
export const RECOVERING: Script = {
  start_node: start,
  bring_back: async (moment) => {
    await start(moment);
    await unseal(moment);
  },
  "each.key_shares": unseal,
  replace: answeredBy("alice", "replace"),
  joined: async (moment) => {
    for (const node of nodesOf(moment)) await node.removeData();
    await start(moment);
    await unseal(moment);
  },
  new_snapshot: approvedBy("bob"),
  saved_by_hand: doneBy("alice"),
};
