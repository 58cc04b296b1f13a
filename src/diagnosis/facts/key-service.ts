import type { Timestamp } from "../../lib/clock.ts";
import { FailureError } from "../../lib/failure.ts";
import type { VaultNode } from "../../vault/cluster.ts";
import { sealBackendStatus } from "../../vault/endpoints/sys-seal-backend-status.ts";
import { callBudget } from "../call-budget.ts";
import { defineFact, type FactReads } from "../fact.ts";
import { viewOf } from "../lead.ts";
import type { NativeSample } from "../reads.ts";

/** KeyService is whether the leader can use the KMS or HSM that unseals it, as it last tried: every 10 minutes, and every minute while it fails. */
export type KeyService = {
  readonly leader: string;
  readonly isUsable: boolean;
  /** When it last could, where it cannot. */
  readonly lastUsedAt: Timestamp | undefined;
};

const SHARE = 0.4;
const UNREACHABLE = "seal_unreachable_time";

/** With Shamir's key shares there is none, and nothing can be away. */
export const keyService = defineFact<KeyService>({
  policy: [{ path: "sys/metrics", capabilities: ["read"] }],
  native: [UNREACHABLE],
  read: async (reads) => {
    const active = await reads.active();
    const { name: leader } = active;
    const seal = viewOf(reads.look.nodes, leader)?.word?.seal;
    if (seal?.recoverySeal !== true) return { leader, isUsable: true, lastUsedAt: undefined };
    return { leader, ...((await readStatus(reads, active)) ?? (await readGauge(reads, leader))) };
  },
});

type Told = Omit<KeyService, "leader">;

/** Undefined from OpenBao, and from HashiCorp's Vault before 1.15. */
async function readStatus(reads: FactReads, active: VaultNode): Promise<Told | undefined> {
  const budget = callBudget(reads, SHARE);
  if ((await reads.cluster.product(budget)) !== "vault") return undefined;
  try {
    const { healthy, unhealthySinceSeconds } = await active.read(sealBackendStatus, budget);
    return { isUsable: healthy, lastUsedAt: unhealthySinceSeconds && unhealthySinceSeconds * 1000 };
  } catch (error) {
    if (error instanceof FailureError && error.reason === "not-found") return undefined;
    throw error;
  }
}

async function readGauge({ native, look }: FactReads, leader: string): Promise<Told> {
  const milliseconds = unreachableMs(await native());
  if (milliseconds === undefined)
    throw new FailureError({
      reason: "not-found",
      retryable: true,
      message: `cannot see whether ${leader} reaches its key service: it looks 10 minutes after it began to lead; wait`,
    });
  return { isUsable: milliseconds === 0, lastUsedAt: milliseconds === 0 ? undefined : look.at - milliseconds };
}

/** How long the key service has been away. The series of a single seal goes on telling an outage that is over. */
export function unreachableMs(samples: readonly NativeSample[]): number | undefined {
  return samples.find(({ name, labels }) => name === UNREACHABLE && !("seal_wrapper_name" in labels))?.value;
}
