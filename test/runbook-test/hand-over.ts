import { readFile } from "node:fs/promises";
import { fileURLToPath } from "node:url";
import { declarations } from "../../src/app/core.ts";
import { loadTests, type TestSuite } from "../../src/runbook-test/load-tests.ts";
import { readTestFile, type TestFileReading } from "../../src/runbook-test/read-test-file.ts";
import type { TestCase, PreparedTest } from "../../src/runbook-test/test-file.ts";
import { loadCatalog, type CatalogEntry } from "../../src/runbook/catalog/load.ts";

const directory = fileURLToPath(new URL("../fixtures/runbook-test/", import.meta.url));

/** Where the runbook of these tests and its test file are. */
export const handOverFile = `${directory}hand-over.test.yaml`;

/** Loads the tests of the runbook that is made up for these tests. */
export async function handOverTests(): Promise<TestSuite> {
  const { suites } = await loadTests([handOverFile]);
  const [suite] = suites;
  if (suite === undefined) throw new Error("the fixture is no good test file");
  return suite;
}

/** Gives its first test, in which all goes well, with changes. */
export async function handedOver(changes: Partial<TestCase> = {}): Promise<PreparedTest> {
  const [first] = (await handOverTests()).tests;
  if (first === undefined) throw new Error("the fixture has no test");
  return { ...first, test: { ...first.test, ...changes } };
}

/** Reads text as a test file of that runbook. */
export async function readAsTests(text: string, id = "hand-over"): Promise<TestFileReading> {
  return readTestFile({ file: `${id}.test.yaml`, text, id, entry: await handOverEntry() });
}

/** Gives the text of its test file. */
export async function handOverText(): Promise<string> {
  return await readFile(handOverFile, "utf8");
}

async function handOverEntry(): Promise<CatalogEntry> {
  const { runbooks } = await loadCatalog({ directory, declarations, only: ["hand-over.yaml"] });
  const entry = runbooks.get("hand-over");
  if (entry === undefined) throw new Error("the fixture is no good runbook");
  return entry;
}
