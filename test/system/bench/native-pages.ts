import { readFileSync } from "node:fs";

const NAMES = ["openbao-old-leader", "openbao-active", "openbao-standby", "openbao-standby", "openbao-standby"];

/** How many versions of a page there are. */
const VERSIONS = 8;

/** One in this many samples changes between versions. That is more than changes between two scrapes of a real node. */
const CHANGING = 3;

/**
 * The recorded pages of five nodes, each made so large by repeating Vault's families under other names, and each in
 * several versions, as a node serves them at one scrape after the other: the series stay and some values change. The
 * second node is the active one.
 */
export function changingPages(bytes: number): readonly (readonly Buffer[])[] {
  return NAMES.map((name) => {
    const page = enlarged(recorded(name), bytes);
    return Array.from({ length: VERSIONS }, (_version, index) => Buffer.from(changed(page, index)));
  });
}

function changed(page: string, version: number): string {
  let line = 0;
  return page.replaceAll(/^([^#].*) (\d[^ \n]*)$/gmu, (all, series: string, value: string) =>
    (line += 1) % CHANGING === 0 ? `${series} ${Number(value) + version * 17}` : all,
  );
}

function recorded(name: string): string {
  return readFileSync(new URL(`../../fixtures/native/${name}.txt`, import.meta.url), "utf8");
}

/** Repeats families until the page has so many bytes, in the order of their names, as Vault writes them. */
function enlarged(page: string, bytes: number): string {
  const blocks = page.split(/(?=^# HELP )/mu);
  const copies = Math.max(1, Math.round(bytes / page.length));
  const all = blocks.flatMap((block) => {
    const name = nameOf(block);
    return Array.from({ length: name.startsWith("vault_") ? copies : 1 }, (_copy, index) =>
      index === 0 ? block : block.replaceAll(name, `${name}_m${String(index).padStart(4, "0")}`),
    );
  });
  return all.sort((one, other) => (nameOf(one) < nameOf(other) ? -1 : 1)).join("");
}

function nameOf(block: string): string {
  return block.split(" ", 3)[2] ?? "";
}
