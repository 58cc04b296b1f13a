import { FailureError } from "../lib/failure.ts";
import type { VaultNode } from "../vault/cluster.ts";
import type { ActionContext } from "./action.ts";
import { nodeRead } from "./node-read.ts";
import { pause } from "./pause.ts";

const PAUSE_MS = 500;

/** Waits so long for a node to lead; undefined when none does by then. An ended signal is thrown. */
export async function waitForLeader(context: ActionContext, withinMs: number): Promise<VaultNode | undefined> {
  const end = context.clock.now() + withinMs;
  // By the clock, because a look at a frozen node takes 2 s; and by the count, because a clock may be set back.
  for (let look = 0; look * PAUSE_MS < withinMs && context.clock.now() < end; look++) {
    try {
      return await context.cluster.activeNode(nodeRead(context));
    } catch (error) {
      if (context.signal.aborted || !(error instanceof FailureError) || error.reason !== "no-leader") throw error;
    }
    await pause(context, PAUSE_MS);
  }
  return undefined;
}
