import { copyFile, mkdir } from "node:fs/promises";
import { join } from "node:path";
import { shippedFile } from "./shipped-files.ts";

/** Fills a folder for `runbooks.directory`. Checking all shipped runbooks costs each start one or two seconds. */
export async function copyRunbooks(ids: readonly string[], folder: string): Promise<string> {
  await mkdir(folder, { recursive: true });
  for (const id of ids) await copyFile(shippedFile(`${id}.yaml`), join(folder, `${id}.yaml`));
  return folder;
}
