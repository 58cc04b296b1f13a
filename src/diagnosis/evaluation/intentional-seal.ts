import type { Timestamp } from "../../lib/clock.ts";
import { formatMinute } from "../../lib/iso-time.ts";
import { isNodeUnsealed, type Operation, type Operations, type Seal } from "../facts/operations.ts";
import type { Observation } from "../observation/observation.ts";

export const SEALED_ON_PURPOSE = "sealed-on-purpose";

/** The newest seal of the whole cluster or, if there is none, the newest seal of each node. */
export function sealsInForce(operations: Operations | undefined): readonly Seal[] {
  const { seals = [] } = operations ?? {};
  const clusterSeal = seals.find(({ node }) => node === undefined);
  return clusterSeal ? [clusterSeal] : seals.filter((seal) => seal === seals.find(({ node }) => node === seal.node));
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
};

type ProblemGroups<T> = { readonly problems: readonly T[]; readonly consequences: readonly T[] };

/** Lists an intentional seal first. Problems whose advice would undo the seal are moved to the consequences. */
export function prioritizeIntentionalSeals<T extends ProblemSummary>(
  members: Observation["nodes"],
  { problems, consequences }: ProblemGroups<T>,
): ProblemGroups<T> {
  const seals = problems.filter(({ name }) => name === SEALED_ON_PURPOSE);
  if (seals.length === 0) return { problems, consequences };
  const covers = (name: string): boolean => seals.some(({ node }) => node === undefined || node === name);
  const others = members.filter((view) => !isNodeUnsealed(view) && !covers(view.name)).map(({ name }) => name);
  const isWhole = seals.some(({ node }) => node === undefined);
  const isIntended = ({ node, alert, runbook }: T): boolean => {
    const isSetOff = ALERTS_OF_A_SEAL.has(alert);
    if (node === undefined && !isWhole) return isSetOff && others.length === 0;
    return (isSetOff || RUNBOOKS_THAT_UNSEAL.has(runbook)) && covers(node ?? "");
  };
  const helps = `Bring back ${others.join(", ")}. Do not unseal ${seals.map(({ node }) => node).join(", ")}.`;
  const spare = (found: T): T =>
    found.node === undefined && ALERTS_OF_A_SEAL.has(found.alert) ? { ...found, helps } : found;
  const rest = problems.filter(({ name }) => name !== SEALED_ON_PURPOSE);
  return {
    problems: [...seals, ...rest.filter((found) => !isIntended(found)).map(spare)],
    consequences: [...rest.filter(isIntended).map((found) => ({ ...found, isIntended: true })), ...consequences],
  };
}
