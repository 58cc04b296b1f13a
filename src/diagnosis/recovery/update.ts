/* Describes what a node needs before it may run again: a newer version, or the seal that the storage has. */
import type { Evaluation } from "../evaluation/evaluation.ts";
import { leastVersion, recordOf, versionToInstall } from "../guards/outdated-nodes.ts";
import { updateProblemOf } from "./state.ts";
import type { RecoveryStep, StepKind } from "./step.ts";
import { orderedKind } from "./wording.ts";

/** What a step changes on its nodes before it starts them. */
export type Update = {
  /** The version to install, because an older version must not run again. */
  readonly version: string | undefined;
  /** How to correct the nodes' configuration, if they still have the seal from before a migration. Otherwise empty. */
  readonly sealChange: string;
  /** What to check on a node whose version sealwatch has never seen. Otherwise empty. */
  readonly versionCheck: string;
};

const STARTING: ReadonlySet<StepKind> = new Set(["start", "update", "restart", "rejoin", "peers-json"]);

/** `target` is the version that an open upgrade or rollback installs. */
export function updateOf(evaluation: Evaluation, step: RecoveryStep, target: string | undefined): Update {
  const kind = orderedKind(step);
  const views = STARTING.has(kind) ? evaluation.nodes.filter(({ name }) => step.nodes.includes(name)) : [];
  const names = views.map(({ name }) => name);
  const version = isRequiredByRun(evaluation, step, target)
    ? target
    : versionToInstall(evaluation, names, kind === "rejoin");
  const unseen = views.filter((view) => view.status === undefined && !recordOf(evaluation, view)?.version);
  const least = version === undefined && unseen.length > 0 ? leastVersion(evaluation) : undefined;
  return {
    version,
    sealChange: describeSealChange(
      evaluation,
      views.filter((view) => recordOf(evaluation, view)?.hasOldSeal === true).map(({ name }) => name),
    ),
    versionCheck:
      least === undefined ? "" : `Its version is unknown: if it is older than ${least}, install that first.`,
  };
}

/** A run also knows the version that is about to become active. */
function isRequiredByRun({ layout, operations }: Evaluation, { kind }: RecoveryStep, target?: string): boolean {
  const { upgrade } = operations ?? {};
  if (target === undefined) return false;
  // SAFETY: the old version may misread data that the new version wrote, so a rollback installs the old version only on
  // an empty node.
  if (upgrade?.isRollback === true) return kind === "rejoin" && target === layout?.activeVersion;
  return target === layout?.activeVersion || (upgrade?.isVersionRequired === true && target === upgrade.version);
}

function describeSealChange({ nodeHistory }: Evaluation, nodes: readonly string[]): string {
  if (nodes.length === 0) return "";
  const change = nodeHistory?.seal === "shamir" ? "remove the `seal` stanza from" : "add the KMS `seal` stanza to";
  return `The seal was migrated, so first ${change} the configuration of ${nodes.join(", ")}.`;
}

/** Undefined unless the update is the step's main work. */
export function updateTitle(
  { kind, nodes, subject }: RecoveryStep,
  { version, sealChange }: Update,
): string | undefined {
  if (kind !== "update" && (kind !== "start" || subject === "exit")) return undefined;
  const changes = [version && `install ${version}`, sealChange && "configure the new seal"].filter(Boolean);
  if (changes.length === 0) return undefined;
  const title = `${changes.join(" and ")} on ${nodes.join(", ")}, then ${kind === "start" ? "start" : "restart"}`;
  return `${title.charAt(0).toUpperCase()}${title.slice(1)} ${nodes.length === 1 ? "it" : "them"}`;
}

/** The advice of an update, or of the KMS test that precedes it. Undefined for other steps. */
export function updateAdvice(
  evaluation: Evaluation,
  { kind, nodes: [node = ""] }: RecoveryStep,
  { version }: Update,
): string | undefined {
  if (kind === "test-kms") return updateProblemOf(evaluation, node)?.helps;
  if (kind !== "update") return undefined;
  return version === undefined ? "" : "To go back to the older version instead, start the runbook rollback-upgrade.";
}
