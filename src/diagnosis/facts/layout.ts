import { usesAutoUnseal } from "../observation/node-state.ts";
import type { CallOptions } from "../../vault/call.ts";
import type { Survey } from "../../vault/one-address/survey.ts";
import { callBudget } from "../observation/call-budget.ts";
import { defineFact } from "./fact.ts";
import type { FactReads } from "./fact.ts";
import { storageOf, viewNode } from "../observation/observation.ts";
import type { NodeView } from "../observation/observation.ts";
import { toMembers } from "./members.ts";
import type { Member } from "./members.ts";

/** The data that the topology needs when no leader can be queried. */
type Layout = {
  readonly storage: string | undefined;
  /** Raft's members according to a standby; only while there is no leader. */
  readonly members?: readonly Member[] | undefined;
  /** `type` is `unknown` for the KMS of an old server, which reports the type of its recovery keys instead. */
  readonly seal?: { readonly type: string; readonly isAuto: boolean } | undefined;
  /** The version of the last active node. */
  readonly activeVersion?: string | undefined;
  readonly survey?: Survey | undefined;
};

const DEADLINE_SHARE = 0.3;

export const layout = defineFact<Layout>({
  policy: [],
  read: async (reads, before) => {
    const { nodes, leaderStatus } = reads.observation;
    const storage = storageOf(nodes) ?? before?.value.storage;
    const known = { ...sealAndVersion(nodes, before?.value), storage, survey: reads.cluster.oneAddress?.survey() };
    if (leaderStatus.by === "itself" || storage !== "raft") return known;
    const standbys = nodes.filter(({ status }) => status?.health?.hasVaultOnlyKeys === false);
    const members = await readMembersOfStandbys(reads, standbys, callBudget(reads, DEADLINE_SHARE));
    return { ...known, members: members ?? before?.value.members };
  },
});

/** Only an initialized node is asked for the seal, because a node without data does not know its recovery keys yet. */
export function sealAndVersion(nodes: readonly NodeView[], before?: Layout): Pick<Layout, "seal" | "activeVersion"> {
  const statuses = nodes.flatMap(({ membership, status }) => (membership === "stranger" ? [] : (status ?? [])));
  const active = statuses.find(({ state }) => state === "active");
  const activeVersion = active?.version ?? before?.activeVersion;
  const reported = [active, ...statuses].find((status) => status?.seal?.initialized === true)?.seal;
  if (reported === undefined) return { activeVersion, seal: before?.seal };
  const { type } = reported;
  const isAuto = usesAutoUnseal(reported);
  return { activeVersion, seal: { type: isAuto && type === "shamir" ? "unknown" : type, isAuto } };
}

/**
 * Works without a leader, because OpenBao's standbys serve reads. Takes the longest list, because an extra dead member
 * is the safer mistake. NEVER queries a node that may belong to another cluster, which would receive our token.
 */
export async function readMembersOfStandbys(
  { cluster }: Pick<FactReads, "cluster">,
  nodes: readonly NodeView[],
  call: CallOptions,
): Promise<readonly Member[] | undefined> {
  const standbys = nodes.filter(({ membership, status }) => membership === "ours" && status !== undefined);
  const results = await Promise.allSettled(
    standbys.map(async ({ name }) => await cluster.node(name).raftConfiguration(call)),
  );
  const lists = results.flatMap((result) => (result.status === "fulfilled" ? [result.value.servers] : []));
  const [longest = []] = lists.toSorted((left, right) => right.length - left.length);
  return longest.length === 0 ? undefined : toMembers({ cluster }, longest);
}

/** The configured load balancer, once the nodes behind it were found. */
export const balancers = defineFact<readonly NodeView[]>({
  policy: [],
  read: async (reads) => ((await reads.balancerProbes?.()) ?? []).map((probe) => viewNode(probe, "unsaid")),
});
