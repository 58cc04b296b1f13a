import { z } from "zod";
import { whyUnsettled } from "../../diagnosis/guards/catch-up.ts";
import { usesAutoUnseal } from "../../diagnosis/observation/node-state.ts";
import type { SysSealStatus } from "../../vault/endpoints/seal.ts";
import { defineCheck, type ActionContext } from "../action.ts";
import { asSentence } from "../sentence.ts";
import { nodeRead, unlessFailed } from "../shared/calls.ts";
import { completeView, readNodeStates, type NodeReading } from "../shared/nodes.ts";
import { readActiveIfAny } from "../shared/preconditions.ts";
import { RAFT_VIEW_POLICY, readLags, readRaftView, type RaftView } from "../shared/raft.ts";

const STAGES = ["old", "waiting", "prepared", "new", "sealed-old", "sealed-new", "away"] as const;
type Stage = (typeof STAGES)[number];

const STAGE_LABELS: Readonly<Record<Stage, string>> = {
  old: "has the old seal",
  waiting: "waits for key shares with -migrate",
  prepared: "is prepared for the new seal",
  new: "has the new seal",
  "sealed-old": "is sealed, with the old configuration",
  "sealed-new": "is sealed, with the new seal",
  away: "does not report its seal",
};

const Names = z.array(z.string());

/**
 * Tracks a migration between Shamir and auto-unseal. A node reports the seal in its configuration, and also reports
 * `migration` while the storage uses a different seal. The first such node to become leader migrates the storage for
 * all nodes. The check also works without a leader, and then needs no token.
 */
export const sealMigration = defineCheck({
  name: "vault.seal-migration",
  summary: "Follow a seal migration, node by node",
  input: z.strictObject({
    to: z.enum(["auto-unseal", "shamir"]).describe("The kind of seal that the cluster is to have."),
    node: z.string().optional().describe("The node being worked on. It does not count as lost while it is down."),
  }),
  output: z.object({
    migrated: z.boolean().describe("A node has the new seal and no migration pending, so the storage has it too."),
    says: z.string().describe("The stage of each node, as text."),
    types: Names.describe("The distinct types of seal that the nodes report, such as `shamir` and `transit`."),
    old_names: Names.describe("Unsealed nodes that run with the old configuration, the leader last."),
    waiting_names: Names.describe("Sealed nodes that have the new configuration, and wait for `unseal -migrate`."),
    prepared_names: Names.describe(
      "Nodes that were unsealed with `-migrate`: the first of them to become active migrates.",
    ),
    new_names: Names.describe("Unsealed nodes that have the new seal and no migration pending, the leader last."),
    restart_names: Names.describe("All nodes in the order of their last restart: `new_names` come last."),
    lost_names: Names.describe("Nodes other than `node` that are not unsealed."),
    failed_names: Names.describe("OpenBao nodes that sealed themselves when their migration failed. They still vote."),
    settled: z
      .boolean()
      .describe(
        "There is a leader, and the nodes are raft's members: unsealed, healthy and at most 100 entries behind.",
      ),
    waits_for: z.string().describe("Why the cluster is not settled, as text; empty if it is."),
    leader: z.string().describe("The configured name of the active node; empty while there is none."),
    single: z.boolean().describe("Only one node is configured."),
    margin: z.int().describe("How many more healthy voters may be lost; -1 without a leader."),
    threshold: z.int().describe("How many key shares or recovery keys are needed; 0 if no node reports it."),
    shares: z.int().describe("How many of them were handed out; 0 if no node reports it."),
    stage: z
      .enum([...STAGES, ""])
      .describe(
        "The migration stage of `node`; empty without `node`. The lists explain four stages. `sealed-old` and `sealed-new`: sealed, with that configuration. `away`: it does not report its seal.",
      ),
    address: z.string().describe("The API address of `node`; empty without `node`."),
    progress: z.int().describe("How many shares `node` was given in the current attempt to unseal it."),
    at_seconds: z.int().describe("When this was read: Unix time in seconds."),
  }),
  sentence: (result) => `${asSentence(result.says)}${result.settled ? "" : ` Not ready: ${result.waits_for}.`}`,
  policy: RAFT_VIEW_POLICY,
  read: async (context, { to, node }) => {
    const address = node === undefined ? "" : context.cluster.node(node).address;
    const active = await readActiveIfAny(context);
    const raft = active && (await readRaftView(context, active));
    const readings = raft?.readings ?? (await readNodeStates(context));
    const reported = await Promise.all(readings.map(async (reading) => await readSeal(context, reading)));
    const hindrances =
      raft === undefined
        ? ["there is no leader", ...reported.flatMap(absence)]
        : await readBlockers(context, raft, reported);
    const isNew = (seal: SysSealStatus): boolean => usesAutoUnseal(seal) === (to === "auto-unseal");
    const seals = reported.flatMap(({ seal }) => seal ?? []);
    const migrated = seals.some((seal) => isNew(seal) && !seal.migration);
    const nodes = reported.map((each) => ({ ...each, stage: stageOf(each, isNew, migrated) }));
    const unknown = nodes.filter(({ isUnsealed, stage }) => isUnsealed && stage === "away");
    const requested = nodes.find(({ name }) => name === node);
    return {
      migrated,
      ...describeStages(nodes, active?.name),
      ...describeSeals(seals),
      ...describeCluster(raft, [...hindrances, ...unknown.map(({ name }) => `${name} ${STAGE_LABELS.away}`)]),
      lost_names: reported.filter(({ name, isUnsealed }) => name !== node && !isUnsealed).map(({ name }) => name),
      failed_names: reported.filter(({ hasFailed }) => hasFailed).map(({ name }) => name),
      single: readings.length === 1,
      stage: requested?.stage ?? ("" as const),
      address,
      progress: requested?.seal?.progress ?? 0,
      at_seconds: Math.floor(context.clock.now() / 1000),
    };
  },
});

type ReportedSeal = {
  readonly name: string;
  readonly reading: NodeReading;
  readonly isUnsealed: boolean;
  readonly seal?: SysSealStatus | undefined;
  /** The node's seal differs from the storage's. OpenBao does not report the seal type of such a node. */
  readonly differsFromStorage?: boolean;
  readonly hasFailed?: boolean;
};

/** A node without data, or of another cluster, is not queried: its seal says nothing about this cluster's storage. */
async function readSeal(context: ActionContext, reading: NodeReading): Promise<ReportedSeal> {
  const { node, state } = reading;
  const known = { name: node.name, reading, isUnsealed: state === "unsealed" };
  const view = await completeView(context, reading);
  if ("followsRaft" in view) return { ...known, isUnsealed: true, differsFromStorage: true };
  if (state !== "unsealed" && state !== "sealed") return { ...known, hasFailed: "sealedItself" in view };
  return { ...known, seal: await unlessFailed(context, async () => await node.sealStatus(nodeRead(context))) };
}

function stageOf(reported: ReportedSeal, isNew: (seal: SysSealStatus) => boolean, migrated: boolean): Stage {
  const { seal } = reported;
  if (reported.differsFromStorage === true) return migrated ? "old" : "prepared";
  if (seal === undefined) return "away";
  if (!isNew(seal)) return seal.sealed ? "sealed-old" : "old";
  if (seal.migration) return seal.sealed ? "waiting" : "prepared";
  return seal.sealed ? "sealed-new" : "new";
}

function describeStages(nodes: readonly { readonly name: string; readonly stage: Stage }[], leader?: string) {
  const leaderLast = nodes.toSorted((one, other) => Number(one.name === leader) - Number(other.name === leader));
  const at = (wanted: Stage): string[] => leaderLast.filter(({ stage }) => stage === wanted).map(({ name }) => name);
  return {
    says: nodes.map(({ name, stage }) => `${name} ${STAGE_LABELS[stage]}`).join("; "),
    old_names: at("old"),
    waiting_names: at("waiting"),
    prepared_names: at("prepared"),
    new_names: at("new"),
    restart_names: [...leaderLast.filter(({ stage }) => stage !== "new").map(({ name }) => name), ...at("new")],
  };
}

function describeSeals(seals: readonly SysSealStatus[]) {
  return {
    types: [...new Set(seals.map(({ type }) => type))].sort(),
    threshold: seals[0]?.threshold ?? 0,
    shares: seals[0]?.shares ?? 0,
  };
}

function describeCluster(raft: RaftView | undefined, hindrances: readonly string[]) {
  return {
    settled: hindrances.length === 0,
    waits_for: hindrances.join(", "),
    leader: raft?.active.name ?? "",
    margin: raft === undefined ? -1 : raft.topology.tolerance,
  };
}

function absence({ name, reading, isUnsealed, hasFailed }: ReportedSeal): readonly string[] {
  if (hasFailed === true) return [`${name} has sealed itself`];
  return isUnsealed ? [] : [`${name} is ${reading.state}`];
}

async function readBlockers(
  context: ActionContext,
  raft: RaftView,
  reported: readonly ReportedSeal[],
): Promise<readonly string[]> {
  if (raft.topology.ha !== "raft") return ["the storage is not raft, so sealwatch can take no snapshot of it"];
  const unsealed = reported.filter(({ isUnsealed }) => isUnsealed).map(({ reading }) => reading.node);
  const lags = await readLags(context, raft.active, unsealed);
  const ofNodes = reported.flatMap((each) => {
    const member = raft.members.find(({ name }) => name === each.name);
    return each.isUnsealed ? (whyUnsettled(each.name, member, lags.get(each.name)) ?? []) : absence(each);
  });
  const strangers = raft.members.filter(({ state }) => state === undefined);
  return [...ofNodes, ...strangers.map(({ name }) => `raft's member ${name} is not configured in sealwatch`)];
}
