import type { Timestamp } from "../../lib/clock.ts";
import type { Actor } from "../../people/access/person.ts";
import type { RunbookFiles } from "../../runbook/broken-runbook.ts";
import type { Catalog } from "../bot.ts";
import { section, type Block } from "../render/content.ts";
import type { HomeState } from "./home-state.ts";

export type HomePage = {
  readonly actor: Actor;
  readonly state: HomeState;
  readonly catalog: Catalog;
  readonly files?: RunbookFiles;
  readonly externalUrl: string;
  readonly now: Timestamp;
};

/** Limits for each list; together they keep Home below Slack's 100 blocks. */
export const LIMITS = {
  refusals: 3,
  gates: 6,
  waiting: 10,
  open: 20,
  incidents: 5,
  clusters: 20,
  actions: 3,
  backups: 12,
  drills: 8,
} as const;

/** Slack allows 3,000 characters in a section; the rest is room for escaping. */
const LONGEST = 2700;

/** A title and at most `most` lines, in as few sections as possible. Empty if there are no lines. */
export function titled(title: string, lines: readonly string[], most: number): readonly Block[] {
  if (lines.length === 0) return [];
  return [{ type: "divider" }, ...paragraphs([`*${title}*`, ...limited(lines, most)]).map(section)];
}

export function limited(lines: readonly string[], most: number): readonly string[] {
  return [...lines.slice(0, most), ...(lines.length > most ? [`_and ${lines.length - most} more_`] : [])];
}

export function paragraphs(lines: readonly string[]): readonly string[] {
  return lines.reduce<string[]>((held, line) => {
    const last = held.at(-1);
    const joined = last === undefined ? line : `${last}\n${line}`;
    return last === undefined || joined.length > LONGEST ? [...held, line] : [...held.slice(0, -1), joined];
  }, []);
}
