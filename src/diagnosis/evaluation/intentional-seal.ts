import type { Timestamp } from "../../lib/clock.ts";
import { formatMinute } from "../../lib/iso-time.ts";
import { isNodeUnsealed, type Operation, type Operations, type Seal } from "../facts/operations.ts";
import type { SealCoverage } from "../facts/seal-coverage.ts";
import type { Observation } from "../observation/observation.ts";
import { KMS_PROBLEMS } from "./explained-problems.ts";

export const SEALED_ON_PURPOSE = "sealed-on-purpose";
export const UNSEALED_DURING_SEAL = "unsealed-during-seal";
export const UNVERIFIED_SEAL = "unverified-seal";

/** Whether the problem says that a seal of the cluster has left a node open, or may have. */
export function isGapInSeal({ name }: { readonly name: string }): boolean {
  return name === UNSEALED_DURING_SEAL || name === UNVERIFIED_SEAL;
}

/**
 * The newest seal of the whole cluster or, if there is none, the newest seal of each node. A seal is suspended while its
 * reopening has an active node, and is in force again if that run ends too early.
 */
export function sealsInForce(operations: Operations | undefined): readonly Seal[] {
  const seals = (operations?.seals ?? []).filter(({ reopening }) => reopening?.stage !== "active");
  const clusterSeal = seals.find(({ node }) => node === undefined);
  return clusterSeal ? [clusterSeal] : seals.filter((seal) => seal === seals.find(({ node }) => node === seal.node));
}

function clusterSealOf(operations: Operations | undefined): Seal | undefined {
  return operations?.seals.find(({ node, purpose }) => node === undefined && purpose !== "rollback");
}

/** The nodes that are or may be open although the cluster was sealed. Those that a reopening unseals do not count. */
export function nodesOutsideSeal(operations: Operations | undefined): Omit<SealCoverage, "sightings"> {
  const seal = clusterSealOf(operations);
  const { sealCoverage, readAt = 0, unread } = operations ?? {};
  const none = { unsealed: [], unverified: [], hasHiddenNodes: false };
  if (seal === undefined || sealCoverage === undefined || (readAt < seal.until && unread === undefined)) return none;
  const { stage = "preparing" } = seal.reopening ?? {};
  return stage === "preparing" ? sealCoverage : { ...none, unverified: sealCoverage.unverified };
}

/** Replaces the advice of a gap in the seal while a run seals or reopens the cluster. */
export function adviceDuringRun(
  operations: Operations | undefined,
  advice: { readonly sealing: string; readonly reopening: string },
): { readonly helps?: string } {
  const { reopening } = clusterSealOf(operations) ?? {};
  if (operations?.inCharge?.procedure === "sealing") return { helps: advice.sealing };
  return reopening ? { helps: `${reopening.by} is reopening {cluster} (${reopening.run}). ${advice.reopening}` } : {};
}

export function incompleteSealSentence(operations: Operations | undefined): string | undefined {
  const { unsealed, unverified, hasHiddenNodes } = nodesOutsideSeal(operations);
  const gaps = [
    unsealed.length > 0 && `Unsealed: ${unsealed.join(", ")}.`,
    unverified.length > 0 && `Unreachable, and may be unsealed: ${unverified.join(", ")}.`,
    hasHiddenNodes && "sealwatch cannot see every node.",
  ].filter(Boolean);
  return gaps.length === 0 ? undefined : `The seal is incomplete. ${gaps.join(" ")}`;
}

export function sealSentence({ node, by, at, reopening }: Seal, now: Timestamp): string {
  const sealed = `${node === undefined ? "Sealed" : `${node} was sealed`} on purpose by ${by} at ${timeOf(at, now)}.`;
  return `${sealed} ${reopening === undefined ? "Do not unseal." : `${reopening.by} is reopening it.`}`;
}

export function upgradeSentence({ run, by, at }: Operation, now: Timestamp): string {
  return `Upgrade in progress: ${by} started ${run} at ${timeOf(at, now)}. Ask ${by} before you restart a node.`;
}

/** Formats the time, with the date unless that is today. */
export function timeOf(at: Timestamp, now: Timestamp): string {
  return `${formatMinute(at).replace(formatMinute(now).slice(0, 11), "")} UTC`;
}

/** The alerts that sealing triggers. Their usual advice is to unseal or start nodes. */
export const ALERTS_OF_A_SEAL: ReadonlySet<string | undefined> = new Set([
  "VaultClusterSealed",
  "VaultClusterUnreachable",
  "VaultNoActiveNode",
  "VaultNodeSealed",
  "VaultNodeUnreachable",
  "VaultQuorumAtRisk",
]);

const RUNBOOKS_THAT_UNSEAL: ReadonlySet<string | undefined> = new Set(["no-leader", "sealed-node", "lost-peer"]);

type ProblemSummary = {
  readonly name: string;
  readonly node: string | undefined;
  readonly alert?: string;
  readonly runbook?: string;
  readonly helps: string;
  readonly forbids: readonly unknown[];
};

type ProblemGroups<T> = { readonly problems: readonly T[]; readonly consequences: readonly T[] };

/**
 * Lists the gaps in an intentional seal first, and then the seal. Problems whose advice would undo the seal are moved to
 * the consequences.
 */
export function prioritizeIntentionalSeals<T extends ProblemSummary>(
  members: Observation["nodes"],
  { problems: all, consequences }: ProblemGroups<T>,
): ProblemGroups<T> {
  const gaps = [UNSEALED_DURING_SEAL, UNVERIFIED_SEAL].flatMap((gap) => all.filter(({ name }) => name === gap));
  const problems = all.filter((found) => !isGapInSeal(found));
  const seals = problems.filter(({ name }) => name === SEALED_ON_PURPOSE);
  if (seals.length === 0) return { problems: [...gaps, ...problems], consequences };
  const covers = (name: string): boolean => seals.some(({ node }) => node === undefined || node === name);
  const others = members.filter((view) => !isNodeUnsealed(view) && !covers(view.name)).map(({ name }) => name);
  const isWhole = seals.some(({ node }) => node === undefined);
  const isIntended = ({ name, node, alert, runbook }: T): boolean => {
    if (KMS_PROBLEMS.has(name)) return isWhole && seals.some(({ forbids }) => forbids.length > 0);
    const isSetOff = ALERTS_OF_A_SEAL.has(alert);
    if (node === undefined && !isWhole) return isSetOff && others.length === 0;
    return (isSetOff || RUNBOOKS_THAT_UNSEAL.has(runbook)) && covers(node ?? "");
  };
  const helps = `Bring back ${others.join(", ")}. Do not unseal ${seals.map(({ node }) => node).join(", ")}.`;
  const spare = (found: T): T =>
    found.node === undefined && ALERTS_OF_A_SEAL.has(found.alert) ? { ...found, helps } : found;
  const rest = problems.filter(({ name }) => name !== SEALED_ON_PURPOSE);
  return {
    problems: [...gaps, ...seals, ...rest.filter((found) => !isIntended(found)).map(spare)],
    consequences: [...rest.filter(isIntended).map((found) => ({ ...found, isIntended: true })), ...consequences],
  };
}
