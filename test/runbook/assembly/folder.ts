import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { stringify } from "yaml";
import { actions, checks } from "../../../src/actions/registry.ts";
import { loadTests } from "../../../src/runbook-test/load-tests.ts";
import { runSuite } from "../../../src/runbook-test/run-suite.ts";
import { loadWithShipped } from "../../../src/app/load-settings.ts";
import { builtinRunbooks } from "../../../src/runbook/catalog/layout.ts";
import type { LoadedCatalog } from "../../../src/runbook/catalog/load.ts";

/** Texts by the names of their files, without `.yaml`. */
type Files = Readonly<Record<string, string>>;

/** Builds the runbook `own`. The header goes last, so that the line numbers of findings match those of `body`. */
export function own(body: string): Files {
  const texts = ["title", "meaning", "impact", "verify", "escalate", "rollback"].map((key) => `${key}: x\n`).join("");
  return { own: `${body.trim()}\nid: own\n${texts}inputs: { cluster: { type: cluster } }\n` };
}

export async function inFolder<T>(files: Files, use: (folder: string) => Promise<T>): Promise<T> {
  const folder = await mkdtemp(join(tmpdir(), "sealwatch-assembly-"));
  try {
    for (const [name, text] of Object.entries(files)) await writeFile(join(folder, `${name}.yaml`), text.trimStart());
    return await use(folder);
  } finally {
    await rm(folder, { recursive: true });
  }
}

/** Loads the files as a team's folder beside the shipped runbooks. */
export async function load(files: Files, names = Object.keys(files), later: string[] = []): Promise<LoadedCatalog> {
  const source = {
    directory: builtinRunbooks,
    declarations: { checks, actions },
    only: names.map((name) => `${name}.yaml`),
  };
  return await inFolder(files, async (folder) => await loadWithShipped({ ...source, added: [folder, ...later] }));
}

export async function findingsOf(files: Files): Promise<readonly string[]> {
  return (await load(files)).findings.map(
    ({ file, line, rule, message }) => `${basename(file)}:${line} ${rule}: ${message}`,
  );
}

/** Plays one test of a runbook, and gives what differs. */
export async function differences(
  files: Files,
  test: object,
  { id = "own", crashEverywhere = false } = {},
): Promise<readonly string[]> {
  const text = stringify({ runbook: id, inputs: { cluster: "prod" }, tests: [{ name: "it", ...test }] });
  const {
    suites: [suite],
    findings,
  } = await inFolder({ ...files, [`${id}.test`]: text }, async (folder) => await loadTests([folder]));
  if (suite === undefined) return ["not loaded", ...findings.map(({ message }) => message)];
  const { tests } = await runSuite(suite, { crashEverywhere, wanted: () => true });
  return tests.flatMap(({ flops: failures }) =>
    failures.flatMap((failure) => failure.differences.map(({ what, lines }) => `${what}: ${lines.join(" ")}`)),
  );
}
