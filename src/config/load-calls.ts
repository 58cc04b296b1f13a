import { z } from "zod";
import { readDocument, sortFindings, unreadableFile } from "../lib/document/read-document.ts";
import { readText } from "../lib/files/read-text.ts";
import type { Finding } from "../lib/finding.ts";
import { checkCalls } from "./check-calls.ts";
import { Call } from "./sections/calls.ts";
import { Exec } from "./sections/runbook-services.ts";

type LoadResult<T> = ({ readonly ok: true } & T) | { readonly ok: false; readonly findings: readonly Finding[] };
type LoadOptions = { readonly isNamed: boolean };

const OnlyCalls = z.object({ calls: z.array(Call).default([]) });
const CallsAndExec = OnlyCalls.extend({ exec: z.array(Exec).default([]) });

/**
 * Reads only `calls` from a configuration, and none of the files that they name. A file that the user did not name is
 * ignored if it cannot be read or has no `calls`, so that its mistakes stop no subcommand that does not need it.
 */
export async function loadCalls(file: string, named: LoadOptions): Promise<LoadResult<z.infer<typeof OnlyCalls>>> {
  return await loadSections(file, OnlyCalls, named);
}

/** Like `loadCalls`, with the programs under `exec`. */
export async function loadCallsAndExec(
  file: string,
  named: LoadOptions,
): Promise<LoadResult<z.infer<typeof CallsAndExec>>> {
  return await loadSections(file, CallsAndExec, named);
}

async function loadSections<T extends z.infer<typeof OnlyCalls>>(
  file: string,
  schema: z.ZodType<T> & { readonly shape: object },
  { isNamed }: LoadOptions,
): Promise<LoadResult<T>> {
  const section = new RegExp(String.raw`\b(?:${Object.keys(schema.shape).join("|")})["']?\s*:`, "u");
  const text = await readText(file).catch((error: unknown) => error);
  if (!isNamed && (typeof text !== "string" || !section.test(text))) return { ok: true, ...schema.parse({}) };
  if (typeof text !== "string") return { ok: false, findings: [unreadableFile(file, text)] };
  const reading = readDocument({ file, text, schema });
  if (!reading.ok) return reading;
  const findings = checkCalls(reading.value).map(({ path, rule, message }) => ({
    file,
    ...reading.positions.at(path, { on: "value" }),
    rule,
    message,
  }));
  return findings.length === 0 ? { ok: true, ...reading.value } : { ok: false, findings: sortFindings(findings) };
}
