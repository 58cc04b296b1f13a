import { shellWord } from "../lib/shell-word.ts";
import { isOlderVersion, tagOf, versionOfTag } from "./version.ts";

/** What a run has read from the StatefulSet. An empty or missing value means that there is none. */
export type OperatorFacts = {
  /** Its controller, as kubectl names it: `vault.vault.banzaicloud.com/prod`. */
  readonly owner?: string;
  /** The operator's Deployment under `selfHealing`, as `NAMESPACE/NAME`. */
  readonly deployment?: string;
  /** A person has confirmed a task that stops the operator. */
  readonly isStopped?: boolean;
  readonly unsealer?: string;
  readonly container?: string;
  readonly image?: string;
};

type Target = OperatorFacts & { readonly namespace: string; readonly statefulSet: string };

type Operator = {
  readonly name: string;
  /** Finds its Deployment. */
  readonly selector?: string;
  /** The owner has `spec.paused`. */
  readonly pauses?: true;
  /** Its admission policy lets `system:masters` change an object with this annotation, and nobody else. */
  readonly maintenance?: string;
  readonly versionSpec?: (image: string, version: string) => object;
};

const KNOWN: Readonly<Record<string, Operator>> = {
  "vault.vault.banzaicloud.com": {
    name: "Bank-Vaults",
    selector: "app.kubernetes.io/name=vault-operator",
    versionSpec: (image) => ({ image }),
  },
  "openbaocluster.openbao.org": {
    name: "openbao-operator",
    pauses: true,
    maintenance: "openbao.org/maintenance",
    versionSpec: (image, version) => ({ version, image }),
  },
};

/** Its name is empty without an owner. */
export function operatorOf({ owner = "" }: OperatorFacts): Operator {
  const known = Object.entries(KNOWN).find(([resource]) => owner.startsWith(`${resource}/`));
  return known?.[1] ?? { name: owner && `the operator of ${owner}` };
}

export function switchOperator(target: Target, to: string): string {
  const { selector, pauses } = operatorOf(target);
  const replicas = `--replicas=${to === "stop" ? 0 : 1}`;
  if (target.deployment) return `kubectl scale deployment -n ${target.deployment.replace("/", " ")} ${replicas}`;
  if (pauses) return patchOwner(target, { paused: to === "stop" });
  return selector === undefined
    ? `kubectl scale deployment -n OPERATOR_NAMESPACE OPERATOR ${replicas}`
    : `kubectl get deployments -A -l ${selector} -o yaml | kubectl scale ${replicas} -f -`;
}

export function setOwnerVersion(target: Target, version: string): string {
  const spec = operatorOf(target).versionSpec?.(imageOf(target, version), version);
  return spec === undefined ? `kubectl edit ${ownerOf(target)}` : patchOwner(target, spec);
}

/** One patch, so that no pod is replaced in between. */
export function setImageOnDelete(target: Target, version: string): string {
  const containers = [{ name: target.container ?? "CONTAINER", image: imageOf(target, version) }];
  const spec = { updateStrategy: { type: "OnDelete", rollingUpdate: null }, template: { spec: { containers } } };
  const object = `statefulset -n ${target.namespace} ${target.statefulSet}`;
  return `${maintenancePrefix(target, object)}kubectl patch ${object} --patch ${shellWord(JSON.stringify({ spec }))}`;
}

/** Empty unless the StatefulSet's image is known to be older than this version. An operator would undo a patch. */
export function updateImage(target: Target, version: string): string {
  if (!isOlderVersion(versionOfTag(tagOf(target.image ?? "")), version)) return "";
  return target.owner && target.isStopped !== true
    ? setOwnerVersion(target, version)
    : setImageOnDelete(target, version);
}

/** Goes before a command that changes or deletes the object. */
export function maintenancePrefix(facts: OperatorFacts, object: string): string {
  const { maintenance } = operatorOf(facts);
  return maintenance === undefined ? "" : `kubectl annotate --overwrite ${object} ${maintenance}=true && `;
}

/** What a person must know before running these commands, whichever runbook shows them. */
export function operatorNotes(commands: readonly string[], target: Target): readonly string[] {
  const { name, maintenance } = operatorOf(target);
  const has = (pattern: RegExp): boolean => commands.some((command) => pattern.test(command));
  const annotated = has(/\bkubectl annotate /u) ? "" : `, on an object with the annotation \`${maintenance}=true\``;
  return [
    name !== "" &&
      target.isStopped !== true &&
      has(/\bkubectl scale statefulset .*--replicas=[01]\b/u) &&
      `First stop ${name}, or it scales back up: \`${switchOperator(target, "stop")}\`. Once the cluster is back in service: \`${switchOperator(target, "resume")}\``,
    maintenance !== undefined &&
      has(/\bkubectl (?:delete pod|patch statefulset|patch service) /u) &&
      `${name} lets only a member of \`system:masters\` patch or delete${annotated}.`,
    Boolean(target.unsealer) &&
      has(/\boperator unseal$/mu) &&
      `The container \`${target.unsealer}\` normally unseals its pod. If it does not, its log says why.`,
  ].filter((note) => note !== false);
}

function ownerOf({ namespace, owner = "" }: Target): string {
  return `-n ${namespace} ${shellWord(owner || "OWNER")}`;
}

function patchOwner(target: Target, spec: object): string {
  return `kubectl patch ${ownerOf(target)} --type merge --patch ${shellWord(JSON.stringify({ spec }))}`;
}

/** Keeps the registry, and what the tag has around its version. A digest would pin the old image. */
function imageOf({ image = "IMAGE" }: OperatorFacts, version: string): string {
  const [repository, tag = ""] = image.replace(/@.*/u, "").split(/:(?=[^/:]*$)/u);
  const release = /(?<!\d)\d+\.\d+\.\d+(?:-(?:alpha|beta|rc)\d*)?(?:-ent[.\w]*)?/u;
  const wanted = version.replace("+", "-");
  return `${repository}:${release.test(tag) ? tag.replace(release, () => wanted) : wanted}`;
}
