import { readFileSync } from "node:fs";
import { assemble, type AssembledRunbook } from "../../src/runbook/assembly/assemble.ts";
import { ownerOf } from "../../src/runbook/assembly/marks.ts";
import type { RunbookFile } from "../../src/runbook/assembly/sections.ts";
import { parseFile } from "../../src/runbook/parse.ts";
import { SHIPPED_FILES, shippedFile } from "./shipped-files.ts";

const names = SHIPPED_FILES.flatMap((name) => /^.+(?=[.]part[.]yaml$)/u.exec(name)?.[0] ?? []);

const cache = new Map<string, AssembledRunbook>();

/** A shipped runbook with its parts in place, without the cost of linting it. */
export function readShipped(id: string): AssembledRunbook {
  const assembled = cache.get(id) ?? assembleShipped(id);
  cache.set(id, assembled);
  return assembled;
}

function assembleShipped(id: string): AssembledRunbook {
  return assemble(parseShipped(id), {
    names,
    get: (name) => readShipped(`${name}.part`),
    section: (name) => (ownerOf(name) === undefined ? undefined : parseShipped(`${name}.part`)),
  });
}

function parseShipped(id: string): RunbookFile {
  const file = shippedFile(`${id}.yaml`);
  const parsing = parseFile(file, readFileSync(file, "utf8"));
  if (!parsing.ok || !("written" in parsing.parsed)) throw new Error(`${file} is no runbook`);
  return parsing.parsed;
}
