import type { DropReason, FamilyRules } from "./family-rules.ts";
import type { NodePage } from "./node-page.ts";
import { belongsTo, type PageFamily } from "../../vault/telemetry/text-format.ts";

/** The merged page is yielded in chunks of whole lines, each at least this long except the last. */
const CHUNK_BYTES = 16 * 1024;

/**
 * Merges the nodes' pages into one: each family once, under one header, with its samples node by node. All pages are
 * sorted by family name, so they are read side by side and only one chunk of each is held. HELP and TYPE come from the
 * first node that shows the family. Never throws: a page that breaks off ends there.
 */
export async function* mergePages(
  pages: readonly NodePage[],
  rulesFor: (family: string) => FamilyRules,
): AsyncGenerator<Buffer> {
  const taken = createTakenNames();
  let text = "";
  // In parallel, so that the delays of slow nodes do not add up.
  await Promise.all(pages.map(async (page) => await page.fill()));
  for (let next = nextFamily(pages); next !== undefined; next = nextFamily(pages)) {
    const { name } = next;
    const rules = rulesFor(name);
    const nextLines = familyWriter(taken.has(name) ? { ...rules, whyNot: "name-conflict" } : rules, taken);
    for (let page = next.pages.shift(); page?.family !== undefined;) {
      const { family } = page;
      text += nextLines(page, family);
      if (text.length >= CHUNK_BYTES) {
        yield Buffer.from(text, "latin1");
        text = "";
      }
      if (page.isEmpty) await page.fill();
      if (page.family !== family) page = next.pages.shift();
    }
  }
  if (text !== "") yield Buffer.from(text, "latin1");
}

type NextFamily = { readonly name: string; readonly pages: NodePage[] };

/** The name that sorts first of those at which the pages stand, and the pages that stand there. */
function nextFamily(pages: readonly NodePage[]): NextFamily | undefined {
  let first: NextFamily | undefined;
  for (const page of pages) {
    const name = page.family?.name;
    if (name === undefined) continue;
    if (name === first?.name) first.pages.push(page);
    else if (first === undefined || name < first.name) first = { name, pages: [page] };
  }
  return first;
}

/** Writes the blocks of one family, with its header before the first line. A family without lines gets no header. */
function familyWriter(rules: FamilyRules, taken: TakenNames): (page: NodePage, family: PageFamily) => string {
  let first: PageFamily | undefined;
  let header = "";
  return (page, family) => {
    const hidden: DropReason | undefined = rules.whyNot ?? (rules.isLeaderOnly && !page.active ? "stale" : undefined);
    if (hidden === undefined && first === undefined) {
      first = family;
      header = headerOf(family, rules.prefix);
      taken.add(family);
    }
    const lines = page.nextLines(rules, hidden ?? (family.type === first?.type ? undefined : "type-conflict"));
    if (lines === "") return "";
    const text = header + lines;
    header = "";
    return text;
  };
}

function headerOf({ name, type, help }: PageFamily, prefix: string): string {
  return `${help === undefined ? "" : `# HELP ${prefix}${name} ${help}\n`}# TYPE ${prefix}${name} ${type}\n`;
}

/** The sample names of summaries and histograms (`x_count`), which no other family may have. */
type TakenNames = { readonly add: (family: PageFamily) => void; readonly has: (name: string) => boolean };

/**
 * Names come sorted, and all between `x` and `x_count` start with `x`. So `x` is forgotten at the first that does not.
 */
function createTakenNames(): TakenNames {
  const families: PageFamily[] = [];
  return {
    add: (family) => {
      if (family.type === "summary" || family.type === "histogram") families.push(family);
    },
    has: (name) => {
      while (families.length > 0 && !name.startsWith(families.at(-1)?.name ?? "")) families.pop();
      return families.some((family) => belongsTo(family, name));
    },
  };
}
