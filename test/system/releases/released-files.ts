import { readFileSync } from "node:fs";
import { gunzipSync } from "node:zlib";

export const RELEASES = ["0.1.0", "1.0.0", "1.1.0", "1.2.0"];

/** What a release shipped for people to write against and to copy, by path. These fixtures are never edited. */
export function releasedFiles(version: string): Readonly<Record<string, string>> {
  const packed = readFileSync(new URL(`../../fixtures/releases/${version}.json.gz`, import.meta.url));
  return JSON.parse(gunzipSync(packed).toString());
}
