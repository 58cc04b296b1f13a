import type { Finding } from "../../lib/finding.ts";
import type { Runbook } from "../schema.ts";
import { findingAt, type Origin, type Source } from "./origins.ts";
import { allEntries, type WrittenRunbook } from "./written.ts";

export type RunbookFile = Source & { readonly written: WrittenRunbook };

type Declared<T> = Origin & { readonly value: T };

/** What a runbook and its sections declare together. */
export type Declarations = {
  readonly names: ReadonlyMap<string, Declared<string>>;
  readonly goal: readonly Declared<NonNullable<Runbook["goal"]>[number]>[];
  readonly mistakes: readonly Finding[];
};

/** The runbook's own declarations come first, followed by those of its sections in the order of their use. */
export function collectDeclarations(
  runbook: RunbookFile,
  section: (name: string) => RunbookFile | undefined,
): Declarations {
  const files = new Set<RunbookFile>();
  const visit = (file: RunbookFile | undefined): void => {
    if (file === undefined || files.has(file)) return;
    files.add(file);
    for (const entry of allEntries(file.written.steps)) if ("use" in entry) visit(section(entry.use));
  };
  visit(runbook);
  const names = new Map<string, Declared<string>>();
  const mistakes: Finding[] = [];
  for (const source of files)
    for (const [name, value] of Object.entries(source.written.names ?? {})) {
      const [origin, first] = [{ source, at: ["names", name] }, names.get(name)];
      const message = `${first?.source.file} has the name "${name}" already; choose another`;
      if (first === undefined) names.set(name, { ...origin, value });
      else mistakes.push(findingAt(origin, "name-hides", { path: [], on: "key", message }));
    }
  const goal = [...files].flatMap((source) =>
    (source.written.goal ?? []).map((value, index) => ({ source, at: ["goal", index], value })),
  );
  return { names, goal, mistakes };
}
