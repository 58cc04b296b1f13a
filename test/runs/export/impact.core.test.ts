import { afterAll, beforeAll, expect, it, jest } from "@jest/globals";
import { openPrometheus } from "../../../src/app/open-prometheus.ts";
import { silentLogger } from "../../../src/lib/logger.ts";
import { readImpact } from "../../../src/runs/export/impact.ts";
import { call } from "../../cli/captured-io.ts";
import { startClusterFiles } from "../../cli/cluster-files.ts";
import { keepRuns } from "../../cli/stored-runs.ts";
import { startPrometheus } from "../../support/prometheus.ts";
import { describeWith } from "../../support/real.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { toManual } from "../engine/run-specification.ts";

jest.setTimeout(120_000);

const FROM = Math.floor(Date.now() / 1000) - 5 * 3600;
const WINDOW = { from: FROM * 1000, to: (FROM + 600) * 1000 };

/** Builds a series with a sample every ten seconds. It has a gap wherever `valueAt` returns undefined. */
function series(name: string, labels: string, valueAt: (second: number) => number | undefined): readonly string[] {
  return Array.from({ length: 61 }, (_, index) => index * 10)
    .filter((second) => valueAt(second) !== undefined)
    .map((second) => `${name}{vault_cluster="prod"${labels}} ${valueAt(second)} ${FROM + second}`);
}

const CODES = "vault_core_response_status_code";
const PAST = [
  ...series("sealwatch_cluster_active_nodes", "", (second) => (second >= 100 && second < 140 ? 0 : 1)),
  ...series(CODES, ',vault_node="vault-0",code="200",type="2xx"', (second) => 5000 + second),
  ...series(CODES, ',vault_node="vault-0",code="500",type="5xx"', (second) =>
    second < 100 ? undefined : second < 200 ? 30 : 45,
  ),
  "# EOF\n",
].join("\n");

describeWith(["prometheus", "promtool"], "the impact in a post-mortem", () => {
  const stack = new AsyncDisposableStack();
  let api: ReturnType<typeof openPrometheus>;
  let url: string;
  beforeAll(async () => {
    const { path: directory } = stack.use(await temporaryDirectory());
    url = stack.use(await startPrometheus({ directory, scrape: [], rules: [], past: PAST })).address;
    api = openPrometheus({ url, timeout: 30_000 }, { env: {} }, silentLogger);
    stack.defer(api.close);
  });
  afterAll(async () => await stack.disposeAsync());

  it("is the time without a leader and the server errors, also those before their counter's first scrape", async () => {
    expect(await readImpact(api, "prod", WINDOW)).toMatchObject({
      withoutLeader: { ms: 40_000, unmeasuredMs: 0 },
      failedRequests: { failed: 45, all: 645 },
      charts: [{ title: "Active nodes" }],
    });
  });

  it("stands in the draft, with a chart that shows the gap", async () => {
    await using files = await startClusterFiles({ prometheus: { url } });
    await keepRuns(files, { R1: toManual }, { began: WINDOW.from });

    const { out } = await call(["run", "export", "R1", "--postmortem", "--config", files.config]);

    expect(out).toMatch(/Time without a leader:\*\* about [34]\d s.*there is no sample/u);
    expect(out).toContain("at least 45 of ");
    expect(out).toMatch(/Active nodes: 0 to 1\n *█*▁/u);
    expect(out).toMatch(/## Follow-ups\n\n- \[ \] .*finish or abort/u);
    const verify = /`sealwatch (run verify [^`]+)`/u.exec(out)?.[1]?.split(" ") ?? [];
    expect(await call([...verify, "--config", files.config])).toMatchObject({ code: 0 });
  });

  it("leaves out an outage that ended minutes before the incident", async () => {
    await using files = await startClusterFiles({ prometheus: { url } });
    await keepRuns(files, { R1: toManual }, { began: WINDOW.from + 500_000 });

    const { out } = await call(["run", "export", "R1", "--postmortem", "--config", files.config]);

    expect(out).toMatch(/Time without a leader:\*\* none.*\n.*none of the \d+ /u);
  });

  it("counts a time without samples as not measured", async () => {
    const { withoutLeader } = await readImpact(api, "prod", { ...WINDOW, from: WINDOW.from - 60_000 });

    expect(withoutLeader).toEqual({ ms: 40_000, unmeasuredMs: 60_000 });
  });

  it("is unknown, not zero, for a cluster without samples", async () => {
    expect(await readImpact(api, "staging", WINDOW)).toMatchObject({
      withoutLeader: expect.stringContaining("Prometheus has no"),
      failedRequests: expect.stringContaining("Prometheus has no"),
    });
  });
});
