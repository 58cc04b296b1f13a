import type { StatusReport } from "../../../src/diagnosis/reports/status-report.ts";
import { PROBLEMS } from "../../../src/diagnosis/problems/index.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import type { IncidentFixture } from "./incident-fixture.ts";

/** The time allowed from a fault until its problem appears in the metrics. */
const NOTICED_MS = 120_000;

/**
 * Waits until Prometheus has exactly these problems, each as `name` or `name location`, and `sealwatch status` has too.
 * Returns what that says.
 */
export async function expectReported(fixture: IncidentFixture, wanted: readonly string[], timeoutMs = NOTICED_MS) {
  const begun = performance.now();
  const isReported = async (): Promise<true> => {
    const reported = (await fixture.prometheus.query("sealwatch_problem")).flatMap(({ metric }) =>
      hasAlert(metric["problem"])
        ? [`${metric["problem"]} ${metric["mount"] ?? metric["vault_node"] ?? ""}`.trim()]
        : [],
    );
    if (reported.toSorted().join() !== wanted.toSorted().join()) throw new Error(`told is [${reported.join(", ")}]`);
    return true;
  };
  await waitFor(`only [${wanted.join(", ")}]`, isReported, { timeoutMs, everyMs: 500 });
  const seconds = Math.round((performance.now() - begun) / 1000);
  const names = wanted.map((each) => each.replace(/ .*/u, "")).toSorted();
  // The terminal continues from the store, which is written a second after a scrape.
  const problems = await waitFor("the same in sealwatch status", async () => {
    const [report] = JSON.parse(await fixture.terminal("status", "--json")) as readonly StatusReport[];
    const shown = (report?.problems ?? []).filter(({ problem }) => hasAlert(problem));
    const reported = shown.map(({ problem }) => problem).toSorted();
    if (reported.join() !== names.join()) throw new Error(`it says ${JSON.stringify(report)}`);
    return shown;
  });
  process.stderr.write(
    `${fixture.cluster.product}, after ${seconds} s: ${problems.map(({ says, detail }) => `${says} (${detail})`).join(" ")}\n`,
  );
  return problems;
}

/** Problems without an alert are ignored, because they last for months, such as a version that gets no more fixes. */
function hasAlert(name: string | undefined): boolean {
  return PROBLEMS.some((problem) => problem.name === name && problem.alert !== undefined);
}
