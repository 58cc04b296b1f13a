import { expect, it, jest } from "@jest/globals";
import { waitFor } from "../../../../src/demo/wait-for.ts";
import { startPrometheus, type RunningPrometheus } from "../../../support/prometheus.ts";
import { describeOnBoth } from "../../../support/real.ts";
import { temporaryDirectory } from "../../../support/temporary-directory.ts";
import { runDrill, fixedBy } from "./run-drill.ts";
import { startDrill } from "./drill-fixture.ts";
import { endDrill } from "./record.ts";
import { saidBy, startWriter, writeMs } from "./slowness.ts";

jest.setTimeout(300_000);

const HOUR_SECONDS = 3600;
const EVERY_SECONDS = 15;
/** The rate of each operation during the previous hour. `CALM_MS` is how long each took. */
const PER_SECOND = 20;
const CALM_MS = 4;
const SLOW_MS = 60;
const PNG = Buffer.from([0x89, 0x50, 0x4e, 0x47]);

describeOnBoth(
  ["vault", "openbao", "prometheus", "promtool"],
  "high-latency on a real cluster that a Prometheus watches",
  (product) => {
    it("charts how requests, commits and leases went in the hour before, from what it has scraped of sealwatch itself", async () => {
      await using home = await temporaryDirectory();
      await using prometheus = await startPrometheus({
        directory: home.path,
        scrape: [],
        rules: [],
        past: calmHour(Date.now() / 1000),
      });
      await using fixture = await startDrill(
        { product, nodes: 3, tls: false, links: true },
        {
          config: () => ({
            prometheus: { url: prometheus.address },
            exporter: { passthrough: { mode: "active" } },
          }),
        },
      );
      const { app, cluster, slack } = fixture;
      await prometheus.scrape([{ job: "sealwatch", targets: [new URL(app.address).host], intervalMs: 2000 }]);
      const active = await cluster.activeNode();
      await using writer = await startWriter(cluster);
      await waitFor("scraped commits", async () => ((await commitMs(prometheus)) === undefined ? undefined : true), {
        timeoutMs: 60_000,
      });
      const others = cluster.nodes.filter((node) => node !== active);
      for (const { link } of others) link?.delay(SLOW_MS);
      await waitFor("slow commits", async () => (((await commitMs(prometheus)) ?? 0) > SLOW_MS ? true : undefined), {
        timeoutMs: 120_000,
        everyMs: 500,
      });

      const carried = await runDrill(
        fixture,
        { command: "runbook high-latency prod" },
        { repair: fixedBy(async () => others.forEach(({ link }) => link?.reconnect())) },
      );

      expect(carried.ended.run).toMatchObject({ status: "finished", result: "resolved" });
      expect(await saidBy(fixture, carried.ended)).toContain("Slow network: Raft commit ");
      const { requests_before: requests, commits_before: commits, leases_before: leases } = carried.ended.run.results;
      expect([requests, commits, leases]).toMatchObject([
        { first: CALM_MS },
        { first: CALM_MS },
        { first: 40, max: 40 },
      ]);
      expect(requests?.["last"]).toBeGreaterThan(CALM_MS);
      expect(commits?.["last"]).toBeGreaterThan(SLOW_MS / 2);
      const charts = await waitFor("three charts in the run's thread", async () => {
        const ids = slack.messages().flatMap(({ blocks }) => blocks.flatMap((block) => block.slack_file?.id ?? []));
        const shown = ids.flatMap((wanted) => slack.files().filter(({ id }) => id === wanted));
        return shown.length === 3 ? shown : undefined;
      });
      expect(charts.map(({ title }) => title)).toEqual([
        "Requests in the last hour",
        "Commits in the last hour",
        "Leases in the last hour",
      ]);
      for (const { bytes } of charts) expect(Buffer.from(bytes.subarray(0, PNG.length))).toEqual(PNG);
      expect(writer.statuses()).toEqual([204]);
      expect(await writeMs(cluster)).toBeLessThan(100);
      await endDrill(fixture, carried, {
        name: "high-latency-slow-network-with-charts",
        fault: "what goes to the followers and back takes 120 ms longer, while a Prometheus scrapes sealwatch",
        cluster: "3 nodes, and a Prometheus that has kept a calm hour",
        begun: "/vault runbook high-latency prod",
        verified: "the middle one of five writes took less than 100 ms; three PNG charts came into the run's thread",
      });
    });
  },
);

/** How long a commit takes, by what Prometheus has scraped of this cluster's nodes. */
async function commitMs(prometheus: RunningPrometheus): Promise<number | undefined> {
  const rate = (series: string): string => `sum(rate(${series}{vault_cluster="prod",job="sealwatch"}[1m]))`;
  const [sample] = await prometheus.query(
    `${rate("vault_raft_commitTime_sum")} / ${rate("vault_raft_commitTime_count")}`,
  );
  return sample === undefined || Number.isNaN(sample.value) ? undefined : sample.value;
}

/** What a Prometheus has that watched a calm cluster for an hour and a little longer. */
function calmHour(nowSeconds: number): string {
  const times = Array.from({ length: (HOUR_SECONDS + 300) / EVERY_SECONDS }, (_, index) => index * EVERY_SECONDS);
  const first = Math.floor(nowSeconds) - HOUR_SECONDS - 300;
  const series = (name: string, valueAt: (second: number) => number): string[] => [
    `# TYPE ${name} gauge`,
    ...times.map((second) => `${name}{vault_cluster="prod",vault_node="vault-0"} ${valueAt(second)} ${first + second}`),
  ];
  const timing = (name: string): string[] => [
    ...series(`${name}_count`, (second) => second * PER_SECOND),
    ...series(`${name}_sum`, (second) => second * PER_SECOND * CALM_MS),
  ];
  return [
    ...timing("vault_core_handle_request"),
    ...timing("vault_raft_commitTime"),
    ...series("vault_expire_num_leases", () => 40),
    "# EOF",
    "",
  ].join("\n");
}
