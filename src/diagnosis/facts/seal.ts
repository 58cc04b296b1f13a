import type { Timestamp } from "../../lib/clock.ts";
import { FailureError } from "../../lib/failure.ts";
import { leadsSince } from "../../vocabulary/leadership.ts";
import { sealBackendStatus, type SealBackendStatus } from "../../vault/endpoints/seal.ts";
import type { VaultNode } from "../../vault/node.ts";
import { callBudget } from "../observation/call-budget.ts";
import { defineFact, type Dated, type FactReads } from "./fact.ts";
import { viewOf } from "../observation/leader-status.ts";
import type { Observation, NodeView, NodeStatus } from "../observation/observation.ts";
import type { NativeSample } from "../observation/reads.ts";

type Shares = Readonly<
  Record<
    string,
    {
      readonly given: number;
      readonly needed: number;
      /** When the count last reset to 0 with only one share missing, and the node stayed sealed. */
      readonly fellBackAt: Timestamp | undefined;
    }
  >
>;

/** The unseal progress of each sealed node, by name. Needs no token. */
export const shares = defineFact<Shares>({
  policy: [],
  read: async ({ observation }, before) => await Promise.resolve(updateShares(observation, before)),
});

/** After a longer gap between polls the node may have restarted, which also resets the count. */
const MAX_GAP_MS = 5 * 60_000;

export function updateShares({ nodes, at }: Observation, before: Dated<Shares> | undefined): Shares {
  const earlier = before !== undefined && at - before.at <= MAX_GAP_MS ? before.value : {};
  return Object.fromEntries(
    nodes.flatMap((node) => {
      const count = countOf(node, earlier[node.name], at);
      return count === undefined ? [] : [[node.name, count] as const];
    }),
  );
}

type Count = Shares[string];

function countOf({ contact, status }: NodeView, last: Count | undefined, at: Timestamp): Count | undefined {
  // A running node that misses one poll still has its shares.
  if (contact === "silent") return last;
  if (status?.state !== "sealed") return undefined;
  if (status.seal === undefined) return last;
  const { type, progress: given, threshold: needed } = status.seal;
  const fellBack = last !== undefined && given === 0 && last.given > 0 && last.given === last.needed - 1;
  return type === "shamir" ? { given, needed, fellBackAt: fellBack ? at : last?.fellBackAt } : undefined;
}

/**
 * Whether the leader can use the KMS or HSM that unseals it. Vault tests that every 10 minutes, and every minute while
 * it fails.
 */
type KmsStatus = {
  readonly leader: string;
  readonly isUsable: boolean;
  /** Only set while it is not usable. */
  readonly lastUsedAt: Timestamp | undefined;
};

const DEADLINE_SHARE = 0.4;
const UNREACHABLE = "seal_unreachable_time";

/** The status of the auto-unseal KMS. A cluster with Shamir key shares has no KMS, and counts as usable. */
export const keyService = defineFact<KmsStatus>({
  policy: [{ path: "sys/metrics", capabilities: ["read"] }],
  native: [UNREACHABLE],
  read: async (reads) => {
    const active = await reads.active();
    const { name: leader } = active;
    if (!hasRecoveryKeys(reads.observation, leader)) return { leader, isUsable: true, lastUsedAt: undefined };
    return { leader, ...((await readStatus(reads, active)) ?? (await readGauge(reads, leader))) };
  },
});

/** Whether a KMS or HSM unseals the node. Throws if the node did not report its seal type. */
export function hasRecoveryKeys({ nodes }: Observation, node: string): boolean {
  const seal = viewOf(nodes, node)?.status?.seal;
  if (seal !== undefined) return seal.recoverySeal;
  throw new FailureError({
    reason: "not-found",
    retryable: true,
    message: `cannot see how ${node} is unsealed: it did not answer sys/seal-status; try again`,
  });
}

type Usability = Omit<KmsStatus, "leader">;

/** Undefined for OpenBao, and for HashiCorp's Vault before 1.15. */
async function readStatus(reads: FactReads, active: VaultNode): Promise<Usability | undefined> {
  const budget = callBudget(reads, DEADLINE_SHARE);
  if ((await reads.cluster.product(budget)) !== "vault") return undefined;
  try {
    const status = await active.read(sealBackendStatus, budget);
    if (canUnseal(status)) return { isUsable: true, lastUsedAt: undefined };
    return { isUsable: false, lastUsedAt: status.unhealthySinceSeconds && status.unhealthySinceSeconds * 1000 };
  } catch (error) {
    if (error instanceof FailureError && error.reason === "not-found") return undefined;
    throw error;
  }
}

async function readGauge({ native, observation }: FactReads, leader: string): Promise<Usability> {
  const milliseconds = unreachableMs(await native(), viewOf(observation.nodes, leader)?.status);
  if (milliseconds === undefined)
    throw new FailureError({
      reason: "not-found",
      retryable: true,
      message: `cannot see whether ${leader} reaches its KMS: a leader first tests it 10 minutes after it becomes active; wait`,
    });
  return { isUsable: milliseconds === 0, lastUsedAt: milliseconds === 0 ? undefined : observation.at - milliseconds };
}

/** With several seals (Seal HA) one healthy seal is enough, although Vault reports unhealthy as soon as one fails. */
export function canUnseal({ healthy, backends }: SealBackendStatus): boolean {
  return healthy || (backends.length > 1 && backends.some((backend) => backend.healthy));
}

/** The node reports its time in whole seconds, and a moment before its metrics are read. */
const READ_APART_MS = 5000;

/**
 * How long the leader has been unable to reach its KMS. Two series can report an outage that is over, and are ignored:
 * the series of each single seal, and a value left from an earlier time as leader. The leader counts from the start of
 * its lead at the earliest, so a longer outage must be such a leftover.
 */
export function unreachableMs(
  samples: readonly NativeSample[],
  { health, leader }: Partial<Pick<NodeStatus, "health" | "leader">> = {},
): number | undefined {
  const outageMs = samples.find(({ name, labels }) => name === UNREACHABLE && !("seal_wrapper_name" in labels))?.value;
  const since = leadsSince({ leader });
  if (outageMs === undefined || outageMs === 0 || since === undefined || health === undefined) return outageMs;
  return outageMs > health.serverTimeSeconds * 1000 - since + READ_APART_MS ? undefined : outageMs;
}
