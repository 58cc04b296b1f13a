import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { z } from "zod";
import { parseJson } from "../../src/lib/json.ts";

const Report = z.object({ vulnerabilities: z.record(z.string(), z.object({ severity: z.string() })) });

/**
 * The packages for run time that have a known advisory, as `name (severity)`. Undefined if the registry gives no
 * report, as many mirrors do not.
 */
export async function findAdvisories(root: string, ...npmOptions: readonly string[]) {
  const args = ["audit", "--omit=dev", "--package-lock-only", "--json", ...npmOptions];
  // The exit code is 1 both for a finding and for no report.
  const { stdout } = await promisify(execFile)("npm", args, { cwd: root, maxBuffer: 1e8 }).catch(
    (error: { stdout?: string }) => error,
  );
  const found = Report.safeParse(parseJson(stdout ?? "")).data?.vulnerabilities;
  return found && Object.entries(found).map(([name, { severity }]) => `${name} (${severity})`);
}
