import type { Clock } from "../../lib/clock.ts";
import { FailureError, toFailure, type Failure } from "../../lib/failure.ts";
import type { VaultNode } from "../../vault/cluster.ts";
import { tokenLookupSelf } from "../../vault/endpoints/token-lookup-self.ts";
import type { CallOptions } from "../../vault/transport.ts";
import { callBudget } from "../call-budget.ts";
import { defineFact } from "../fact.ts";

/** Auditing is how the leader answers a small read that it must audit first. */
export type Auditing = {
  readonly leader: string;
  /**
   * - `answered`: as soon as it can.
   * - `slow`: after a second or more.
   * - `waits`: it did not within this look, and it is not known yet what comes of it.
   * - `late`: only after a device had its whole time, as HashiCorp's Vault does beside a good one.
   * - `never`: not within 45 s, as OpenBao does.
   * - `refused`: no device could write the request.
   */
  readonly answer: "answered" | "slow" | "waits" | "late" | "never" | "refused";
};

const SHARE = 0.4;

/** A healthy node answers in milliseconds; what waits this long waits for a disk or a socket. */
export const SLOW_AUDIT_MS = 1000;

/** HashiCorp's Vault gives a device 10 s for the request, and 10 s for the answer. A busy node takes less. */
const DEVICE_MS = 8000;

const RECENT_MS = 60_000;

/** Whether the leader can write down what is asked of it: it answers nothing before. */
export const auditing = defineFact<Auditing>({
  policy: [{ path: "auth/token/lookup-self", capabilities: ["read"] }],
  read: async (reads, before) => {
    const { cluster, clock, slowly } = reads;
    const active = await reads.active();
    const { name: leader } = active;
    const ended = await readAudited(active, clock, callBudget(reads, SHARE));
    if (ended.failure?.reason !== "timeout") return { leader, answer: answerOf(ended) };
    const told = slowly("audited read", async (call) => await readAudited(cluster.node(leader), clock, call));
    if (told !== undefined && "value" in told) return { leader, answer: answerOf(told.value) };
    // A terminal does not live to see its read end, and says what the server's came to.
    const isRecent = before?.value.leader === leader && reads.look.at - before.at < RECENT_MS;
    return isRecent && before.value.answer !== "answered" ? before.value : { leader, answer: "waits" };
  },
});

/** Whether the read waits as it does for a device that takes nothing. */
export function isBlocked({ answer }: Auditing): boolean {
  return answer === "waits" || answer === "late" || answer === "never";
}

type Ended = { readonly failure: Failure | undefined; readonly ms: number };

async function readAudited(node: VaultNode, clock: Clock, call: Required<CallOptions>): Promise<Ended> {
  const begunAt = clock.now();
  const failure = await node.read(tokenLookupSelf, call).then(() => undefined, toFailure);
  return { failure, ms: clock.now() - begunAt };
}

function answerOf({ failure, ms }: Ended): Auditing["answer"] {
  if (failure === undefined) return ms >= DEVICE_MS ? "late" : ms >= SLOW_AUDIT_MS ? "slow" : "answered";
  if (failure.reason === "server-error") return "refused";
  if (failure.reason === "timeout") return "never";
  throw new FailureError(failure);
}
