import { z } from "zod";
import { usesAutoUnseal } from "./node-state.ts";
import { isOlderVersion, parseVersion } from "../../vocabulary/version.ts";
import type { KnownNodes } from "../../vault/live-nodes.ts";
import type { SysSealStatus } from "../../vault/endpoints/seal.ts";
import type { Dated } from "../facts/fact.ts";
import { isNodeUnsealed, type Operations } from "../facts/operations.ts";
import { hasConfirmedLeader, viewOf, type LeaderStatus } from "./leader-status.ts";
import type { NodeView, Observation } from "./observation.ts";
import type { RaftHistory } from "./raft-history.ts";

const SealKind = z.enum(["shamir", "auto-unseal"]);

export type SealKind = z.infer<typeof SealKind>;

const NodeRecord = z.object({
  name: z.string(),
  version: z.string().optional(),
  /** The seal in the node's configuration. */
  seal: SealKind.optional(),
  /** The node has not had the storage's seal since that was migrated. So it does not begin a migration back. */
  hasOldSeal: z.boolean().optional(),
  /** The node was emptied while no node was active, as for a restore. Any version and seal may run there. */
  isEmptied: z.boolean().optional(),
  /** The emptied node was then initialized as a temporary cluster, into which a snapshot is restored. */
  isRestoring: z.boolean().optional(),
  /** A rollback may have installed another version since the node last responded. */
  isUncertain: z.boolean().optional(),
});

export type NodeRecord = z.infer<typeof NodeRecord>;

/** What the cluster's data requires of a node, and what each node had when it last responded. */
export const NodeHistory = z.object({
  trackedSince: z.number(),
  /** The newest version that has been active on the current data. */
  version: z.string().optional(),
  /** The seal that protects the storage. */
  seal: SealKind.optional(),
  /** When a node was last seen active. */
  activeAt: z.number().optional(),
  /** How many nodes the cluster has, and since when there have been more. */
  size: z.object({ count: z.number(), exceededSince: z.number().optional() }).optional(),
  /** The most recently listed come first. */
  nodes: z.array(NodeRecord),
});

export type NodeHistory = z.infer<typeof NodeHistory>;

type HistoryInput = Observation & {
  readonly leaderStatus: LeaderStatus;
  readonly last: {
    readonly nodeHistory?: Dated<NodeHistory>;
    readonly members?: Dated<readonly unknown[]>;
    readonly operations?: Dated<Operations>;
    readonly layout?: Dated<{ readonly activeVersion?: string | undefined }>;
  };
};

/** Discovery may drop a node and find it again later. The limit is needed because replaced machines get new names. */
const MAX_NODES = 100;

/** Adds one observation to the history in `state.last`. */
export function updateNodeHistory(state: HistoryInput, { nonMembers }: RaftHistory): NodeHistory {
  const { at, nodes: views, last, leaderStatus } = state;
  const stored = state.formerId === undefined ? last.nodeHistory?.value : undefined;
  const before = stored ?? { trackedSince: at, version: validVersion(last.layout?.value.activeVersion), nodes: [] };
  const leader = leaderStatus.by === "itself" ? viewOf(views, leaderStatus.node) : undefined;
  const reported = leader?.status?.seal;
  const seal = reported === undefined || reported.migration ? before.seal : sealKindOf(reported);
  const current = views.map((view) => {
    const record: NodeRecord = before.nodes.find(({ name }) => name === view.name) ?? { name: view.name };
    if (view.membership === "stranger") return record.isEmptied === true ? { ...record, isRestoring: true } : record;
    return withSeal(withVersion(record, view, state), view, { seal, former: before.seal, hasLeader: !!leader });
  });
  const nodes = [...current, ...before.nodes.filter(({ name }) => !viewOf(views, name))].slice(0, MAX_NODES);
  const active = current.find(({ name }) => name === leader?.name);
  const size = updateSize(stored?.size, state);
  if (active === undefined) return { ...before, size, nodes };
  const members = current.filter(({ name }) => nonMembers.every((each) => each.name !== name));
  const version = requiredVersion(before.version, active, members);
  const isRolledBack = isOlderVersion(version, before.version);
  return {
    trackedSince: before.trackedSince,
    version,
    seal,
    activeAt: at,
    size,
    nodes: nodes.map(({ isEmptied: _isEmptied, isRestoring: _isRestoring, ...node }) =>
      isRolledBack && isOlderVersion(version, node.version) ? { ...node, isUncertain: true } : node,
    ),
  };
}

/** A rollout starts new nodes before it stops the old ones, so additional nodes count only after this time. */
const GROWN_AFTER_MS = 3_600_000;

/** The size shrinks only if the configuration says so, because a node that is gone may have failed. */
function updateSize(before: NodeHistory["size"], { at, nodes, expectedNodes }: Observation): NodeHistory["size"] {
  const count = Math.min(before?.count ?? 0, expectedNodes);
  if (nodes.length <= count) return { count };
  const { exceededSince = at } = before ?? {};
  return count === 0 || at - exceededSince >= GROWN_AFTER_MS ? { count: nodes.length } : { count, exceededSince };
}

/** The nodes that discovery should find. Undefined if raft's member list reveals a missing node. */
export function knownNodes(last: Pick<HistoryInput["last"], "members" | "nodeHistory"> = {}): KnownNodes | undefined {
  const { size, nodes = [] } = last.nodeHistory?.value ?? {};
  if (size === undefined || (last.members?.value.length ?? 0) > 0) return undefined;
  return { count: size.count, names: nodes.map(({ name }) => name) };
}

/**
 * An older version that takes over does not lower the requirement, because it runs on the newer data. A rollback does:
 * the active node was restored, or no member has a newer version any more.
 */
function requiredVersion(
  before: string | undefined,
  { version, isEmptied = false }: NodeRecord,
  members: readonly NodeRecord[],
): string | undefined {
  if (version === undefined) return before;
  const hasNewerMember = members.some((member) => isOlderVersion(version, member.version));
  return isOlderVersion(version, before) && hasNewerMember && !isEmptied ? before : version;
}

function withVersion(record: NodeRecord, { status }: NodeView, { last, leaderStatus }: HistoryInput): NodeRecord {
  const { upgrade } = last.operations?.value ?? {};
  const isGoingBack = upgrade?.isRollback === true && isOlderVersion(upgrade.version, last.nodeHistory?.value.version);
  if (status === undefined) return isGoingBack ? { ...record, isUncertain: true } : record;
  const isEmptied = status.state === "uninitialized" && !hasConfirmedLeader(leaderStatus);
  const { isUncertain: _isUncertain, ...rest } = record;
  return { ...rest, version: validVersion(status.version), ...(isEmptied && { isEmptied, isRestoring: false }) };
}

type Storage = {
  readonly seal: SealKind | undefined;
  readonly former: SealKind | undefined;
  readonly hasLeader: boolean;
};

function withSeal(record: NodeRecord, view: NodeView, storage: Storage): NodeRecord {
  const { hasOldSeal = false, ...rest } = record;
  const seal = configuredSeal(view, record.seal, storage.seal);
  const isMigrated = storage.former !== undefined && storage.former !== storage.seal;
  const wasLeftBehind = storage.hasLeader && isNodeUnsealed(view) && view.status?.seal?.migration === false;
  const differs = seal !== undefined && storage.seal !== undefined && seal !== storage.seal;
  return { ...rest, seal, ...(differs && (hasOldSeal || isMigrated || wasLeftBehind) && { hasOldSeal: true }) };
}

function configuredSeal(
  view: NodeView,
  last: SealKind | undefined,
  ofStorage: SealKind | undefined,
): SealKind | undefined {
  if (view.status?.state === "uninitialized") return undefined;
  if (view.status?.seal?.initialized === true) return sealKindOf(view.status.seal);
  if (ofStorage === undefined || !reportsOtherSeal(view)) return last;
  return ofStorage === "shamir" ? "auto-unseal" : "shamir";
}

/** The response of an unsealed OpenBao node whose configuration has another seal than the storage. */
const OTHER_SEAL = /seal type of "\w{1,40}" does not match (?:expected|loaded) type/u;

export function reportsOtherSeal(view: NodeView): boolean {
  return "followsRaft" in view && view.refusals.some(({ message }) => OTHER_SEAL.test(message));
}

/** Older servers report the type `shamir` with auto-unseal too. */
function sealKindOf(seal: SysSealStatus): SealKind {
  return usesAutoUnseal(seal) ? "auto-unseal" : "shamir";
}

function validVersion(text = ""): string | undefined {
  return parseVersion(text) === undefined ? undefined : text.trim();
}
