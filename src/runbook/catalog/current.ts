import type { Clock } from "../../lib/clock.ts";
import { keepLastGood, type LastGood } from "../../lib/document/last-good.ts";
import type { BrokenRunbook } from "../broken-runbook.ts";
import type { LoadedCatalog, Runbooks } from "./load.ts";

/**
 * The runbooks in use. `reload` reads the folder, including the first time. The status says whether every file was
 * valid, and lists the findings of those that were not.
 */
export type CurrentCatalog = LastGood<Runbooks> & {
  /** If a broken file's id is in `current`, its last valid version is still in use. */
  readonly broken: () => readonly BrokenRunbook[];
  /** False until the folder has been read. Until then an empty `current` does not mean that there are no runbooks. */
  readonly isLoaded: () => boolean;
};

type CurrentCatalogOptions = {
  readonly first?: LoadedCatalog | undefined;
  /** Reads the folder. Passed in, because importing it would load the linter. */
  readonly load: () => Promise<LoadedCatalog>;
  readonly clock: Clock;
};

/** On reload, a valid file is taken, a broken one keeps its last valid version, and a deleted one is dropped. */
export function createCurrentCatalog({ first, load, clock }: CurrentCatalogOptions): CurrentCatalog {
  let held = first;
  const current = (): Runbooks => held?.runbooks ?? new Map();
  const { status, reload } = keepLastGood<Runbooks>({
    first: current(),
    load: async () => {
      const loaded = await load();
      held = { ...loaded, runbooks: withLastGood(loaded, current()) };
      return loaded.findings.length > 0
        ? { ok: false, findings: loaded.findings }
        : { ok: true, value: loaded.runbooks };
    },
    clock,
    begun:
      first === undefined
        ? { successful: false, succeededAt: 0 }
        : { successful: first.findings.length === 0, findings: first.findings },
  });
  return { current, status, reload, broken: () => held?.broken ?? [], isLoaded: () => held !== undefined };
}

/**
 * Keeps the previous version of each broken file. If a folder cannot be read and that would cost a runbook, all
 * previous ones stay: else a shipped runbook would take the place of its replacement, also as an include.
 */
function withLastGood({ runbooks, broken }: LoadedCatalog, before: Runbooks): Runbooks {
  if (broken.length === 0) return runbooks;
  const files = new Set(broken.map(({ file }) => file));
  const isUnread = broken.some(({ id }) => id === undefined);
  const keepsAll =
    isUnread && [...before].some(([id, { file }]) => runbooks.get(id)?.file !== file && !files.has(file));
  const retained = [...before].filter(([id, { file }]) => keepsAll || (!runbooks.has(id) && files.has(file)));
  return new Map([...new Map([...runbooks, ...retained])].sort(([left], [right]) => (left < right ? -1 : 1)));
}
