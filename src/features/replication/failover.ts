import { z } from "zod";
import { replicationStatus } from "../../vault/endpoints/enterprise.ts";
import { callBudget } from "../../diagnosis/observation/call-budget.ts";
import { viewOf } from "../../diagnosis/observation/leader-status.ts";
import { defineFact, type FactReads } from "../../diagnosis/facts/fact.ts";

const DEADLINE_SHARE = 0.3;
const MAX_ADDRESSES = 20;

/** The promotion of a DR secondary. */
export const Promotion = z.object({
  /** The promoted cluster. */
  cluster: z.string(),
  run: z.string(),
  at: z.number(),
  /** The cluster was seen as the primary afterwards. */
  isConfirmed: z.boolean(),
  /** These two identify the old primary. Each is empty if the secondary did not report it. */
  primaryAddress: z.string(),
  replicationId: z.string(),
});

export type Promotion = z.infer<typeof Promotion>;

export const Failover = z.object({
  /** Whether the cluster was a DR primary when a node was last seen active. */
  isPrimary: z.boolean().optional(),
  /** The id that a DR primary shares with its secondaries. */
  replicationId: z.string().optional(),
  /** The API addresses that its active nodes have advertised. Secondaries know it by these. */
  addresses: z.array(z.string()),
  /** When it was last seen as no DR primary, or with all its secondaries connected. Earlier promotions are over. */
  clearedAt: z.number(),
  /** The promotion of its DR secondary, after which it has not been demoted. */
  promotion: Promotion.optional(),
});

export type Failover = z.infer<typeof Failover>;

/** Whether another cluster has replaced this one as the DR primary. That is known from the other cluster's runs. */
export const failover = defineFact<Failover>({
  policy: [],
  durable: Failover,
  read: async (reads, before) => {
    const { promotion: last, ...earlier } = before?.value ?? { addresses: [], clearedAt: 0 };
    const role = { ...earlier, ...(await readRole(reads, earlier.addresses)) };
    if (role.isPrimary === false || role.clearedAt === reads.observation.at) return role;
    const recorded = (await reads.promotions?.().catch(() => undefined)) ?? (last ? [last] : []);
    // A confirmed promotion outlasts its run in the store.
    const [promotion] = [...recorded, ...(last?.isConfirmed === true ? [last] : [])]
      .filter((each) => each.at > role.clearedAt && isPrimaryOf(each, role, reads.observation))
      .toSorted((left, right) => right.at - left.at);
    return { ...role, promotion };
  },
});

/** Empty while no node is active, or its replication is still being set up. */
async function readRole(reads: FactReads, known: readonly string[]): Promise<Partial<Failover>> {
  const { at, nodes, leaderStatus } = reads.observation;
  const { health, leader } = (leaderStatus.by === "itself" && viewOf(nodes, leaderStatus.node)?.status) || {};
  if (health === undefined) return {};
  const { replicationDrMode: mode = "disabled", enterprise } = health;
  if (mode === "primary") {
    const addresses = [...new Set([leader?.leaderAddress ?? [], known].flat())].slice(0, MAX_ADDRESSES);
    return { isPrimary: true, addresses, ...(await readSecondaries(reads).catch(() => ({}))) };
  }
  return !enterprise || mode === "secondary" || mode === "disabled" ? { isPrimary: false, clearedAt: at } : {};
}

async function readSecondaries(reads: FactReads): Promise<Partial<Failover>> {
  const { dr } = await (await reads.active()).read(replicationStatus, callBudget(reads, DEADLINE_SHARE));
  const { knownSecondaries = 0, connectedSecondaries = 0, replicationId = "" } = dr ?? {};
  return {
    ...(replicationId !== "" && { replicationId }),
    ...(knownSecondaries > 0 && connectedSecondaries >= knownSecondaries && { clearedAt: reads.observation.at }),
  };
}

/** The id decides if both are known, because clusters in different networks may advertise the same address. */
function isPrimaryOf(promotion: Promotion, role: Failover, { nodes }: FactReads["observation"]): boolean {
  if (promotion.replicationId !== "" && role.replicationId !== undefined)
    return promotion.replicationId === role.replicationId;
  const host = URL.parse(promotion.primaryAddress)?.host;
  const own = [...role.addresses, ...nodes.map(({ address }) => address)];
  return host !== undefined && own.some((address) => URL.parse(address)?.host === host);
}
