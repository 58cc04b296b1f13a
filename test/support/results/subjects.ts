/* Which test proves which runbook or alert, and on which server. */
import { execFile } from "node:child_process";
import { readdirSync } from "node:fs";
import { join, relative } from "node:path";
import { promisify } from "node:util";
import { packageRoot } from "../../../src/lib/package/files.ts";
import { builtinRunbooks } from "../../../src/runbook/catalog/layout.ts";

export const JEST = join(packageRoot, "node_modules/jest/bin/jest.js");

export const RUNBOOKS = readdirSync(builtinRunbooks).flatMap((name) => /^[^.]+(?=[.]yaml$)/u.exec(name)?.[0] ?? []);

export const MAIN_RUNBOOKS = ["sealed-node", "no-leader", "high-latency", "emergency-seal", "upgrade"];

/** The alerts that cannot be provoked on the freely available servers, and why. */
export const WITHOUT_TEST_CASE: Readonly<Record<string, string>> = {
  VaultKmsKeyExpiresSoon: "only a key in Azure, or one imported into AWS, expires",
  VaultLeasesNearQuota: "only Vault Enterprise has lease count quotas",
  VaultSealBackendFailing: "only Vault Enterprise starts with two seals",
};

/** A drill of a runbook, or a test case of an alert. */
export type Proof = {
  readonly id: string;
  readonly file: string;
  readonly kind: "runbook" | "alert";
  readonly subject: string;
  readonly server: "vault" | "vault-2" | "openbao";
};

type Test = { readonly ancestorTitles: readonly string[]; readonly title: string };

/** A drill's file is named after its runbook, and a test case after its alert. A suite around each names the server. */
export function proofOf(path: string, { ancestorTitles, title }: Test): Proof | undefined {
  const file = relative(packageRoot, path);
  const alert = /^\w+(?= fire and resolve: )/u.exec(title)?.[0];
  if (alert === undefined && !file.startsWith(DRILLS)) return undefined;
  const suite = ancestorTitles.join(" ").replaceAll(/ \(left out: [^)]*\)/gu, "");
  const id = `${file}: ${suite} ${title}`;
  const subject = alert ?? runbookOf(file);
  const server = suite.match(/OpenBao|Vault(?: 2)?\b/gu)?.at(-1);
  if (subject === undefined) throw new Error(`cannot tell the runbook of ${file}; begin the file's name with its id`);
  if (server === undefined) throw new Error(`cannot tell the server of ${id}; name Vault or OpenBao in the suite`);
  const kind = alert === undefined ? "runbook" : "alert";
  return { id, file, kind, subject, server: server.toLowerCase().replace(" ", "-") as Proof["server"] };
}

const DRILLS = "test/system/runbooks/drills/";

export function runbookOf(file: string): string | undefined {
  return RUNBOOKS.toSorted().findLast((id) => file.startsWith(DRILLS + id));
}

/** Has Jest register the tests and run none, which needs no server. */
export async function listProofs(): Promise<readonly Proof[]> {
  const args = [
    JEST,
    DRILLS,
    "test/system/alerts/cases/",
    "test/system/outages/",
    "--testNamePattern=^$",
    "--json",
    "--runInBand",
  ];
  const env = { ...process.env, SEALWATCH_REQUIRE: "" };
  const { stdout } = await promisify(execFile)(process.execPath, args, { cwd: packageRoot, env, maxBuffer: 1e8 });
  const { testResults } = JSON.parse(stdout) as { testResults: { name: string; assertionResults: Test[] }[] };
  return testResults.flatMap(({ name, assertionResults }) =>
    assertionResults.flatMap((test) => proofOf(name, test) ?? []),
  );
}
