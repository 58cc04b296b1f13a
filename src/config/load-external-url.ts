import { z } from "zod";
import { readDocument, unreadableFile } from "../lib/document/read-document.ts";
import { readText } from "../lib/files/read-text.ts";
import type { Finding } from "../lib/finding.ts";
import { BaseUrl } from "./sections/values.ts";

const OnlyExternalUrl = z.object({ externalUrl: BaseUrl.optional() });

type LoadResult = { readonly externalUrl?: string | undefined; readonly findings: readonly Finding[] };

/** Reads only `externalUrl` from a configuration. A file that the user did not name may be missing. */
export async function loadExternalUrl(file: string, { isNamed }: { readonly isNamed: boolean }): Promise<LoadResult> {
  const text = await readText(file).catch((error: unknown) => error);
  if (!isNamed && (typeof text !== "string" || !text.includes("externalUrl"))) return { findings: [] };
  if (typeof text !== "string") return { findings: [unreadableFile(file, text)] };
  const reading = readDocument({ file, text, schema: OnlyExternalUrl });
  return reading.ok ? { ...reading.value, findings: [] } : reading;
}
