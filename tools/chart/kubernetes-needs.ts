import { SYNC_GRANTS } from "../../src/features/secret-delivery/grants.ts";
import { SELF_HEALER_RESOURCES, type Grant, type KubernetesNeed } from "../../src/vocabulary/kubernetes-role.ts";
import { PART_SUFFIX } from "../../src/runbook/assembly/marks.ts";
import { allEntries, type Entry, type WrittenRunbook } from "../../src/runbook/assembly/written.ts";
import { calledBy } from "../../src/runbook/scope.ts";

type Facts = {
  /** Each shipped runbook, part and section as it is written, because a team can replace each file by itself. */
  readonly files: readonly WrittenRunbook[];
  readonly steps: readonly {
    readonly name: string;
    readonly kind: "check" | "action";
    readonly kubernetes?: readonly KubernetesNeed[] | undefined;
  }[];
  /** What a restore drill needs in the namespace of its Pod. */
  readonly scratchPod: readonly Grant[];
};

/** The data of which the chart's templates make Roles. */
export function kubernetesNeedsData({ files, steps, scratchPod }: Facts): string {
  const needing = new Map(
    steps.flatMap(({ name, kind, kubernetes: needs = [] }) => (needs.length === 0 ? [] : [[name, { kind, needs }]])),
  );
  const summarize = (file: WrittenRunbook) => {
    const entries = allEntries([...file.steps, ...(file.onCancel?.steps ?? [])]);
    const uses = [...entries.flatMap(usedBy), ...(file.goal ?? []).map(({ check }) => check)];
    return {
      uses: distinct(uses.filter((name) => needing.has(name))),
      includes: distinct(entries.flatMap(includedBy)),
    };
  };
  const data = {
    runbooks: Object.fromEntries(files.map((file) => [file.id, summarize(file)])),
    steps: Object.fromEntries(needing),
    selfHealers: SELF_HEALER_RESOURCES,
    secretDelivery: SYNC_GRANTS,
    scratchPod: scratchPod.map(({ verb, apiGroup, resource }) => ({ verb, apiGroup, resource })),
  };
  return `${JSON.stringify(data, undefined, 2)}\n`;
}

/** The checks and actions that an entry names. The template `sealwatch.readSteps` reads a team's files in the same way. */
function usedBy(entry: Entry): readonly string[] {
  if ("steps" in entry) return [entry.stop ?? []].flat().flatMap(({ check }) => check ?? []);
  if ("use" in entry || "point" in entry) return [];
  return [calledBy(entry)?.name ?? []].flat();
}

function includedBy(entry: Entry): readonly string[] {
  if ("include" in entry) return [entry.include];
  if ("use" in entry) return [`${entry.use}${PART_SUFFIX}`];
  return "steps" in entry && entry.onFault !== undefined ? [entry.onFault.include] : [];
}

function distinct(names: readonly string[]): readonly string[] {
  return [...new Set(names)].toSorted();
}
