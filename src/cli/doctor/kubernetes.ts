import { kubernetesNeedsFor } from "../../actions/policy.ts";
import type { Settings } from "../../app/load-settings.ts";
import type { StatefulSet, Workload } from "../../kubernetes/workload.ts";
import { toFailure } from "../../lib/failure.ts";
import { describeGrant, grantsFor, type Grant } from "../../vocabulary/kubernetes-role.ts";
import { policySources } from "../subcommands/policy.ts";
import { ok, problem, splitAdvice, warning, type Verdict } from "../verdict.ts";

/** Finds in advance what would keep a runbook from acting in an incident. Changes nothing. */
export async function checkKubernetes(
  workload: Workload | undefined,
  nodes: readonly string[],
  inUse: Pick<Settings, "runbooks" | "config">,
): Promise<readonly Verdict[]> {
  if (workload === undefined) return [];
  const { settings } = workload;
  const options = { signal: new AbortController().signal };
  const needs = [...new Set(kubernetesNeedsFor(policySources(inUse), settings))];
  try {
    const set = await workload.statefulSet(options);
    // A pod of another StatefulSet is reported by its name, and no Role should have it.
    const pods = nodes.map((node) => settings.pods.get(node) ?? node).filter((pod) => isPodOf(pod, set));
    const grants = grantsFor(needs, settings, { pods, "data-claims": pods.map((pod) => `${set.dataVolume}-${pod}`) });
    const permissions = await Promise.all(grants.map(async (grant) => await workload.may(grant, options)));
    const missing = grants.filter((_, index) => permissions[index] !== true);
    const verdicts = [
      ...missing.map(evaluateMissingGrant),
      ...evaluateNames(workload, set, nodes),
      ...evaluateStatefulSet(workload, set),
    ];
    if (verdicts.length > 0) return verdicts;
    return [ok(`the StatefulSet ${set.name} is there, and the Role permits all that the runbooks in use need`)];
  } catch (error) {
    return [problem(...splitAdvice(toFailure(error).message, "check clusters[].kubernetes"))];
  }
}

/** Without the ClusterRole, runbooks only say less. */
function evaluateMissingGrant(grant: Grant): Verdict {
  const level = grant.namespace === undefined ? warning : problem;
  const named = grant.verb === "delete" ? "name the claims' template in kubernetes.dataVolume, and " : "";
  return level(`sealwatch lacks ${describeGrant(grant)}`, `${named}apply what \`sealwatch policy kubernetes\` prints`);
}

function isPodOf(pod: string, { name }: StatefulSet): boolean {
  return pod.replace(/-\d+$/u, "") === name;
}

function evaluateNames({ settings }: Workload, set: StatefulSet, nodes: readonly string[]): readonly Verdict[] {
  return nodes
    .filter((node) => !isPodOf(settings.pods.get(node) ?? node, set))
    .map((node) =>
      problem(`its pod is none of the StatefulSet ${set.name}`, "name it in clusters[].nodes[].pod", node),
    );
}

function evaluateStatefulSet({ settings: { selfHealing, readOnly } }: Workload, set: StatefulSet): readonly Verdict[] {
  const { name, image, claimTemplates, dataVolume, managers } = set;
  const verdicts = [
    image === "" && problem(`${name} has no container of the configured name`, "correct kubernetes.container"),
    claimTemplates.length > 0 &&
      !claimTemplates.includes(dataVolume) &&
      problem(
        `${name} has no claim template "${dataVolume}"`,
        `set kubernetes.dataVolume to one of: ${claimTemplates.join(", ")}`,
      ),
    set.deletesClaimsWhenScaled &&
      warning(
        `scaling ${name} down deletes its data, so an emergency seal cannot stop its pods`,
        "set persistentVolumeClaimRetentionPolicy.whenScaled to Retain",
      ),
    !readOnly &&
      managers.length > 0 &&
      selfHealing.length === 0 &&
      warning(
        `${managers.join(" and ")} may start the pods again after an emergency seal`,
        "list what manages the StatefulSet under kubernetes.selfHealing",
      ),
  ];
  return verdicts.filter((verdict) => verdict !== false);
}
