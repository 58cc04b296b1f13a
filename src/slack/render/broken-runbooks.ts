import { findBroken, whyBroken, type BrokenRunbook, type RunbookFiles } from "../../runbook/broken-runbook.ts";
import type { Catalog } from "../bot.ts";
import { section, type Block } from "./content.ts";
import { code } from "./mrkdwn.ts";

const SHOWN = 5;

/** Lists the broken runbooks, and says whether their last good version can still be started. */
export function brokenRunbooks(files: RunbookFiles | undefined, catalog: Catalog): readonly Block[] {
  const broken = files?.broken() ?? [];
  if (broken.length === 0) return [];
  const lines = broken.slice(0, SHOWN).map((each) => `• ${describeBrokenRunbook(each, catalog)}`);
  const more =
    broken.length > SHOWN ? [`_and ${broken.length - SHOWN} more: \`sealwatch doctor\` lists them all_`] : [];
  return [section([":warning: *Broken*", ...lines, ...more].join("\n"))];
}

/** Explains (mrkdwn) why a runbook is not in the catalog. Undefined if the folder was read and has no such file. */
export function describeMissingRunbook(id: string, files: RunbookFiles | undefined): string | undefined {
  if (files === undefined) return undefined;
  if (!files.isLoaded()) return "The runbooks are not loaded yet; try again in a moment.";
  const broken = findBroken(id, files);
  return broken === undefined ? undefined : describeBrokenRunbook(broken, () => new Map());
}

/** Says (mrkdwn) whether a broken runbook can be started, and what is wrong with it. */
export function describeBrokenRunbook(broken: BrokenRunbook, catalog: Catalog): string {
  const { id, file, layer } = broken;
  const why = code(whyBroken(broken), 400);
  if (id === undefined) return `${layer === undefined ? "The" : "Some of your own"} runbooks cannot be read: ${why}`;
  const used = catalog().get(id)?.file;
  if (used === undefined) return `${code(id, 80)} cannot be started: ${why}`;
  return `${code(id, 80)} starts from ${used === file ? "its last good version" : `${code(used, 200)} instead`}: ${why}`;
}
