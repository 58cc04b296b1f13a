import { tailor } from "../../vocabulary/cluster-setup.ts";
import { keepsData, REMEDIES } from "../../vocabulary/remedy.ts";
import { isNodeUnsealed } from "../facts/operations.ts";
import { diskCheckOf } from "./disk-check.ts";
import { objectToLoss } from "./instructions.ts";
import type { FoundProblem, Evaluation } from "../evaluation/evaluation.ts";
import { hasConfirmedLeader } from "../observation/leader-status.ts";
import { objectionsTo } from "./objections.ts";
import { objectToOldData } from "./old-data.ts";
import { fill, followsFrom, type RemedyAdvice, type Problem } from "../evaluation/problem.ts";
import { initialHistory } from "../recovery/current-step.ts";
import type { TopologyMember } from "../observation/topology.ts";

/** A remedy as one current problem advises it. */
type ProblemRemedy = RemedyAdvice & { readonly problem: Problem; readonly found: FoundProblem };

/** `ofAll` is the sentence for a remedy that concerns several nodes and is withheld from all. */
type Refusal = {
  readonly node: string | undefined;
  readonly why: string;
  readonly text: string;
  readonly ofAll?: string;
};

/**
 * `instead` replaces the advice, and is undefined if the advice stands. `why` is set if the remedy is withheld from all
 * its nodes.
 */
type Decision = { readonly allowed: readonly string[]; readonly instead?: string; readonly why?: string };

/**
 * Replaces each remedy in the problems' advice that would do harm now by the reason against it. A problem's fix is
 * never withheld because of the prohibitions of that problem or of its consequences. The text of the fix says when it
 * applies.
 */
export function withSafeAdvice(definitions: readonly Problem[], evaluation: Evaluation): Evaluation {
  const given = allProblems(evaluation).flatMap((found) => {
    const problem = definitions.find(({ name }) => name === found.name);
    return problem?.orders.map((order) => ({ ...order, problem, found })) ?? [];
  });
  const verdicts = given.map((order) => ({ order, ...checkAdvice(evaluation, order) }));
  const shown = verdicts.filter(({ order }) => evaluation.problems.includes(order.found));
  const revise = (found: FoundProblem): FoundProblem => {
    const changes = verdicts.filter(({ order, instead }) => order.found === found && instead !== undefined);
    const names = { cluster: evaluation.cluster, node: found.node, setup: evaluation.setup };
    const reword = (helps: string): string =>
      changes.reduce((text, change) => swap(text, fill(change.order.text, names), change), helps);
    // "Do not restart any node except …" would invite the restart of a node with old data.
    const exempt = shown
      .flatMap(({ order, allowed }) => exemptions(order, allowed, found))
      .filter((node) => !evaluation.topology.nonMembers.includes(node));
    const helps = reword(found.helps);
    return {
      ...found,
      helps,
      ...(found.general && { general: { ...found.general, helps: reword(found.general.helps) } }),
      ...(helps !== found.helps && { isWithheld: true }),
      ...(exempt.length > 0 && { exempt: [...new Set(exempt)] }),
    };
  };
  return {
    ...evaluation,
    problems: evaluation.problems.map(revise),
    consequences: evaluation.consequences.map(revise),
  };
}

function allProblems({ problems, consequences }: Evaluation): readonly FoundProblem[] {
  return [...problems, ...consequences];
}

/** Replaces a remedy in the advice. If two remedies are withheld for the same reason, the reason appears once. */
function swap(text: string, order: string, { instead = "", why }: Decision): string {
  const isSaid = why !== undefined && text.includes(why);
  return text
    .replace(order, () => (isSaid ? "" : instead))
    .replace("  ", " ")
    .trim();
}

const MID_RECOVERY = "Do not start or unseal a node unless the `peers.json` recovery asks for it.";

function checkAdvice(evaluation: Evaluation, order: ProblemRemedy): Decision {
  if (order.isNeverWithheld === true) return { allowed: [] };
  if (keepsData(order.orders) && isMidRecovery(evaluation))
    return { allowed: [], why: MID_RECOVERY, instead: MID_RECOVERY };
  const targets = targetsOf(evaluation, order);
  const objections = (targets.length === 0 ? [undefined] : targets).flatMap((node): Refusal[] => {
    const stale = node !== undefined && keepsData(order.orders) ? objectToOldData(evaluation, node) : undefined;
    if (stale !== undefined)
      return [
        { node, why: stale, text: `Do not start or unseal ${node} with old data: ${tailor(stale, evaluation.setup)}` },
      ];
    const why = objectTo(evaluation, order, node);
    return why === undefined
      ? []
      : [{ node, why, text: refusal(order, node, why), ofAll: refusal(order, undefined, why) }];
  });
  const [first] = objections;
  if (first === undefined) return { allowed: targets, ...withDiskCheck(evaluation, order, targets) };
  const allowed = targets.filter((name) => objections.every(({ node }) => node !== name));
  if (order.at === "closed-nodes" && allowed.length > 0) {
    const limited = `Only ${allowed.join(", ")}: ${fill(order.text, evaluation)}`;
    return { allowed, instead: [limited, ...objections.map(({ text }) => text)].join(" ") };
  }
  return { allowed: [], why: first.why, instead: order.at === undefined ? first.text : (first.ofAll ?? first.text) };
}

/** The command of the check needs the cluster's settings, which only the next step has. */
function withDiskCheck(evaluation: Evaluation, order: ProblemRemedy, nodes: readonly string[]): Partial<Decision> {
  const check = keepsData(order.orders) ? diskCheckOf(evaluation, nodes) : undefined;
  const advice = fill(order.text, { ...evaluation, node: order.found.node });
  return check === undefined
    ? {}
    : { instead: `${check.reason} First make the check that \`sealwatch status\` shows. Only if it passes: ${advice}` };
}

/** From stopping the nodes for `peers.json` until the first leader, only the recovery knows which nodes may run. */
export function isMidRecovery(evaluation: Evaluation): boolean {
  return !hasConfirmedLeader(evaluation.leaderStatus) && initialHistory(evaluation).peers !== undefined;
}

function targetsOf({ nodes }: Evaluation, { at, found }: ProblemRemedy): readonly string[] {
  if (at === undefined) return found.node === undefined ? [] : [found.node];
  return nodes
    .filter((view) => at !== "closed-nodes" || (!isNodeUnsealed(view) && view.status?.state !== "removed"))
    .map(({ name }) => name);
}

function refusal({ orders }: ProblemRemedy, node: string | undefined, why: string): string {
  return `Do not ${REMEDIES[orders].act(node ?? "any node")} now: ${why}`;
}

/** If `node` is undefined, only the prohibitions for the whole cluster count. */
function objectTo(evaluation: Evaluation, order: ProblemRemedy, node: string | undefined): string | undefined {
  const { cluster, leaderStatus } = evaluation;
  const isChosen = order.at === "chosen-nodes";
  const costsVote =
    REMEDIES[order.orders].blockedBy.includes("restart") &&
    !isChosen &&
    order.mayCostQuorum !== true &&
    node !== undefined &&
    mayVote(evaluation, node);
  const problems = allProblems(evaluation).filter(
    (other) =>
      !isOwn(evaluation, order, other) &&
      (costsVote || other.traits?.protectsQuorum !== true) &&
      (node !== undefined || other.node === undefined),
  );
  // A person decides which of several clusters or leaders to give up, so "it has its data" is no objection there.
  const bans = isChosen ? REMEDIES.stop.blockedBy : REMEDIES[order.orders].blockedBy;
  const [ban] = bans.flatMap((remedy) => objectionsTo({ problems, consequences: [] }, remedy, node));
  if (ban !== undefined) return `${ban.why}.`;
  if (order.orders === "wipe" && !isChosen && !hasConfirmedLeader(leaderStatus))
    return `${cluster} has no known leader, so this data may be needed.`;
  return costsVote ? objectToAbsence(evaluation, node) : undefined;
}

function isOwn(evaluation: Evaluation, { problem }: ProblemRemedy, other: FoundProblem): boolean {
  return (
    other.name === problem.name ||
    allProblems(evaluation).some(({ name, node }) => name === problem.name && followsFrom(other, problem, node))
  );
}

function mayVote({ topology }: Evaluation, node: string): boolean {
  return topology.members.some(
    ({ name, voter, state }) => name === node && voter && ["unsealed", "unreachable"].includes(state),
  );
}

/**
 * Why the cluster cannot spare this node now. An unsealed node counts as healthy whatever autopilot says, because a
 * faulty leader reports the other nodes as unhealthy. If all other voters are healthy, there is no objection: a cluster
 * that is too small to spare a node has no other fix.
 */
function objectToAbsence(evaluation: Evaluation, node: string): string | undefined {
  const { topology } = evaluation;
  const members = topology.members.map((member): TopologyMember =>
    member.state === "unsealed" ? { ...member, health: "healthy" } : member,
  );
  const isWhole = members.every(({ name, voter, health }) => name === node || !voter || health === "healthy");
  if (isWhole || topology.entry?.hidesNodes === true) return undefined;
  return objectToLoss({ ...evaluation, topology: { ...topology, members } }, [node]);
}

/** The nodes that a remedy stops although `other` forbids their restart. */
function exemptions(order: ProblemRemedy, allowed: readonly string[], other: FoundProblem): readonly string[] {
  if (!REMEDIES[order.orders].blockedBy.includes("restart") || other.name === order.found.name) return [];
  if (order.at === "chosen-nodes" || order.at === "every-node") return [];
  return allowed.filter((node) => objectionsTo({ problems: [other], consequences: [] }, "restart", node).length > 0);
}
