import { mkdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { parse } from "yaml";
import type { OpenBaoCluster } from "../../../src/demo/openbao/openbao.ts";
import { serveProcess } from "../../support/program/serve-process.ts";
import { startPrometheus, type Sample, type ScrapeJob } from "../../support/prometheus.ts";

export const MANUAL = await readFile(new URL("../../../docs/direct-scrape.md", import.meta.url), "utf8");

const [settings, [job]] = [...MANUAL.matchAll(/```yaml\n([^`]*)/gu)].map(([, text = ""]) => parse(text) as unknown) as [
  object,
  [{ job_name: string; metrics_path: string; params: Record<string, string[]> }],
];

type Options = { readonly directory: string; readonly listeners: readonly string[] };

/** Two Prometheus servers: one scrapes the listeners directly, the other sealwatch, as the manual says. */
export async function startSideBySide(cluster: OpenBaoCluster, { directory, listeners }: Options) {
  await using stack = new AsyncDisposableStack();
  const nodes = cluster.nodes.map(({ name, address }, index) => ({ name, address, metricsAddress: listeners[index] }));
  const file = join(directory, "sealwatch.yaml");
  const clusters = [{ name: "prod", nodes, tls: { caFile: cluster.caFile } }];
  await writeFile(
    file,
    JSON.stringify({ ...settings, clusters, listen: "127.0.0.1:0", store: { path: join(directory, "store.db") } }),
  );
  const sealwatch = stack.use(await serveProcess(file, {}, { whole: false }));
  const start = async (scrape: ScrapeJob) => {
    const own = join(directory, scrape.job);
    await mkdir(own);
    return stack.use(await startPrometheus({ directory: own, scrape: [{ ...scrape, intervalMs: 5000 }], rules: [] }));
  };
  const direct = await start({
    job: "vault",
    targets: listeners.map((address) => new URL(address).host),
    path: "/v1/sys/metrics",
    params: { format: ["prometheus"] },
    protection: { scheme: "https", tls_config: { ca_file: cluster.caFile } },
  });
  const targets = [new URL(sealwatch.address).host];
  const through = await start({
    job: job.job_name,
    path: job.metrics_path,
    params: job.params,
    targets,
    protection: job,
  });
  const running = stack.move();
  return {
    /** The sorted values of the direct response, and of that through sealwatch. */
    ask: async (query: string) =>
      await Promise.all([direct.query(query).then(valuesOf), through.query(query).then(valuesOf)]),
    [Symbol.asyncDispose]: async () => await running.disposeAsync(),
  };
}

/** A panel draws nothing for NaN. */
function valuesOf(samples: readonly Sample[]): readonly number[] {
  return samples
    .map(({ value }) => value)
    .filter((value) => !Number.isNaN(value))
    .toSorted((left, right) => left - right);
}

/** As many series, and values within 20 %: the two scrapes are not simultaneous. */
export function areAlike([direct = [], through = []]: readonly (readonly number[])[]): boolean {
  const isNear = (value: number, other = 0) => value === other || Math.abs(value - other) <= 0.2 * Math.abs(value);
  return direct.length === through.length && direct.every((value, index) => isNear(value, through[index]));
}
