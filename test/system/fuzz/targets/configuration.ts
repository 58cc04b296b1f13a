import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { allFindings, loadConfig } from "../../../../src/config/load.ts";
import { assertHelpful } from "../findings.ts";
import { fuzzerOf } from "../fuzz.ts";
import { createYamlMutator } from "../mutate-yaml.ts";

const FILE = "/etc/sealwatch/sealwatch.yaml";
const FOLDER = new URL("../../../fixtures/config/", import.meta.url);
const VALID = readFileSync(new URL("configurations.yaml", import.meta.url), "utf8").split("---\n");
const TEXTS = readdirSync(FOLDER)
  .toSorted()
  .map((name) => readFileSync(new URL(name, FOLDER), "utf8"));
const DICTIONARY = ["https://", "http://[::1]:1", ":99999", "@", "5m", "0s", "{ env: A }", "{ file: a }", "name: "];
const SECRET = "a-secret-that-is-long-enough-for-a-session-key";
const yes = async (): Promise<boolean> => true;

/** Loads a configuration text, pretending that every other file that it names exists. */
async function read(text: string): Promise<boolean> {
  const readText = async (file: string): Promise<string> => (file === FILE ? text : SECRET);
  const readers = { readText, readPem: () => "", isDirectory: yes, isProgram: yes, exists: yes, isWritable: yes };
  const loading = await loadConfig({ file: FILE, env: { A: SECRET }, readers });
  assertHelpful(allFindings(loading), text);
  assert.ok(loading.ok || loading.findings.length > 0, "refused without a finding");
  return loading.ok;
}

for (const text of VALID) assert.ok(await read(text), `configurations.yaml has one that is refused:\n${text}`);

/** A configuration must be accepted, or refused with helpful findings. */
export const configuration = fuzzerOf({
  make: createYamlMutator({ valid: VALID, all: TEXTS, words: DICTIONARY }),
  read,
});
