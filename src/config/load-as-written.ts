import { z } from "zod";
import { readDocument } from "../lib/document/read-document.ts";
import { readText } from "../lib/files/read-text.ts";
import { Exporter } from "./sections/exporter.ts";

const AsWritten = z.looseObject({ clusters: z.array(z.looseObject({})).min(1), exporter: Exporter.prefault({}) });

/**
 * Reads a configuration only to see which keys it has, so its secrets and files need not be on this machine. Undefined
 * if the file cannot be read, or has no clusters or an invalid `exporter`.
 */
export async function loadAsWritten(file: string): Promise<z.infer<typeof AsWritten> | undefined> {
  const text = await readText(file).catch(() => undefined);
  const reading = text === undefined ? undefined : readDocument({ file, text, schema: AsWritten });
  return reading?.ok === true ? reading.value : undefined;
}
