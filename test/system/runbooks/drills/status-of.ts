import { waitFor } from "../../../../src/demo/wait-for.ts";
import type { StatusReport } from "../../../../src/diagnosis/reports/status-report.ts";
import type { DrillFixture } from "./drill-fixture.ts";

/** Runs `sealwatch status --json` until its report fits. The error quotes the last report. */
export async function statusOf(
  { terminal }: Pick<DrillFixture, "terminal">,
  fits: (report: StatusReport) => boolean = () => true,
): Promise<StatusReport> {
  let last: StatusReport | undefined;
  const read = async (): Promise<StatusReport | undefined> => {
    [last] = JSON.parse(await terminal("status", "--json")) as StatusReport[];
    return last !== undefined && fits(last) ? last : undefined;
  };
  return await waitFor("the status", read, { timeoutMs: 60_000 }).catch((error: unknown) => {
    throw new Error(`the last status was ${JSON.stringify({ ...last, unknown: undefined })}`, { cause: error });
  });
}

export function problemsIn({ problems }: StatusReport): readonly string[] {
  return problems.map(({ problem, node }) => `${problem} ${node ?? ""}`.trim());
}
