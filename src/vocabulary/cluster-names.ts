import type { SkippedConfigPart } from "../lib/finding.ts";
import { suggestion } from "../lib/nearest.ts";

/** `leftOut` has the clusters whose configuration has errors. */
export type ClusterNames = { readonly usable: readonly string[]; readonly leftOut: readonly string[] };

export function clusterNames(
  clusters: readonly { readonly name: string }[],
  skipped: readonly SkippedConfigPart[] = [],
): ClusterNames {
  return { usable: clusters.map(({ name }) => name), leftOut: skipped.flatMap(({ cluster }) => cluster ?? []) };
}

export function everyName({ usable, leftOut }: ClusterNames): readonly string[] {
  return [...new Set([...usable, ...leftOut])];
}

/** Explains why a name is not one of the usable clusters. */
export function whyNotUsable(names: ClusterNames, name: string): string {
  return names.leftOut.includes(name)
    ? `cluster ${name} has errors in the configuration; correct the lines that \`sealwatch config check\` lists`
    : `there is no cluster "${name}"${suggestion(name, everyName(names))}`;
}
