/* On a host whose CPUs are all requested and in use, a pod gets what it requests and no more. */
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, it, jest } from "@jest/globals";
import { findFreePorts } from "../../../src/demo/openbao/free-ports.ts";
import { parseDuration } from "../../../src/lib/duration.ts";
import { openBaoForTest } from "../../support/openbao.ts";
import { portsOfWorker } from "../../support/ports.ts";
import { startNode } from "../../support/program/child.ts";
import { install } from "../../support/program/install.ts";
import { serveProcess } from "../../support/program/serve-process.ts";
import { describeWith } from "../../support/real.ts";
import { copyCheckout } from "../acceptance/reader-shell.ts";
import { POD_SETTINGS } from "../bench/pod-settings.ts";
import { cluster as anyCluster, render } from "../helm/render.ts";
import { throttle } from "./throttle.ts";

jest.setTimeout(600_000);

/** The number of scrapes to make once every subsystem is running. */
const SCRAPES = 4;

type Probe = {
  readonly httpGet: { readonly path: string };
  readonly periodSeconds?: number;
  readonly timeoutSeconds?: number;
  readonly failureThreshold?: number;
};
type Container = Readonly<Record<"startupProbe" | "livenessProbe" | "readinessProbe", Probe>> & {
  readonly resources: { readonly requests: { readonly cpu: string } };
};
type Endpoint = { readonly interval: string; readonly scrapeTimeout: string };

/** `text` is undefined if the request failed. Times are in seconds, `at` since the start of the process. */
type Answer = { readonly at: number; readonly took: number; readonly text: string | undefined };

async function chartDefaults(): Promise<Container & Endpoint> {
  const { of } = await render({ config: { clusters: [anyCluster()] }, serviceMonitor: { enabled: true } });
  const deployment = of("Deployment")[0]?.["spec"] as { template: { spec: { containers: [Container] } } };
  const monitor = of("ServiceMonitor")[0]?.["spec"] as { endpoints: [Endpoint] };
  return { ...deployment.template.spec.containers[0], ...monitor.endpoints[0] };
}

/** Repeats a request as the kubelet does, with its defaults, until `isEnough`. */
async function repeat(
  address: string,
  { httpGet: { path }, periodSeconds = 10, timeoutSeconds = 1 }: Probe,
  isEnough: (answers: readonly Answer[]) => boolean,
  seconds: () => number,
): Promise<readonly Answer[]> {
  const answers: Answer[] = [];
  const headers = { connection: "close", "X-Prometheus-Scrape-Timeout-Seconds": String(timeoutSeconds) };
  for (;;) {
    const at = seconds();
    const text = await fetch(address + path, { headers, signal: AbortSignal.timeout(timeoutSeconds * 1000) })
      .then(async (response) => (response.ok ? await response.text() : undefined))
      .catch(() => undefined);
    answers.push({ at, took: seconds() - at, text });
    if (isEnough(answers)) return answers;
    await sleep(Math.max(0, at + periodSeconds - seconds()) * 1000);
  }
}

function mostFailuresInARow(answers: readonly Answer[]): number {
  const runs = answers
    .map(({ text }) => (text === undefined ? "x" : " "))
    .join("")
    .split(" ");
  return Math.max(...runs.map(({ length }) => length));
}

describeWith(["openbao", "openssl", "helm"], "sealwatch with no more CPU than the chart requests (P20)", () => {
  it("starts, passes the chart's probes, is scraped in time, and blames no node", async () => {
    const chart = await chartDefaults();
    await using site = await install(await openBaoForTest({ nodes: 3, tls: true }), { entry: () => ({ backups: [] }) });
    // As in the image: the built program, and the code that Node compiled at an earlier start.
    const checkout = await copyCheckout(site.directory);
    await using build = startNode([join(checkout, "tools/build.js")]);
    expect(await build.ended).toBe(0);
    const program = join(checkout, "dist/main.js");
    const env = { ...site.env, ...POD_SETTINGS, NODE_COMPILE_CACHE: join(site.directory, "compile-cache") };
    const earlier = await site.configure({ slack: undefined, "store.path": join(site.directory, "earlier.db") });
    await (await serveProcess(earlier, env, { program })).kill("SIGTERM");
    const [port] = await findFreePorts(1, portsOfWorker());
    const address = `http://127.0.0.1:${port}`;
    const configFile = await site.configure({ listen: `127.0.0.1:${port}` });

    const startedAt = performance.now();
    const seconds = (): number => (performance.now() - startedAt) / 1000;
    await using pod = startNode([program, "serve", "--config", configFile], env);
    using _throttle = throttle(pod, Number(/^(\d+)m$/u.exec(chart.resources.requests.cpu)?.[1]) / 1000);
    const { failureThreshold: mostStartups = 3 } = chart.startupProbe;
    const startup = await repeat(
      address,
      chart.startupProbe,
      (all) => all.at(-1)?.text !== undefined || all.length === mostStartups,
      seconds,
    );
    expect(startup.at(-1)?.text).toBeDefined();

    let wholeAt = Infinity;
    let isOver = false;
    const scrape = {
      httpGet: { path: "/metrics" },
      periodSeconds: (parseDuration(chart.interval) ?? Number.NaN) / 1000,
      timeoutSeconds: (parseDuration(chart.scrapeTimeout) ?? Number.NaN) / 1000,
    };
    const whenWhole = (all: readonly Answer[]): readonly Answer[] => all.filter(({ at }) => at > wholeAt);
    const noteWhole = (all: readonly Answer[]): boolean => {
      const { text = ": starting since" } = all.at(-1) ?? {};
      if (!/: (?:starting|waiting|failed) since/u.test(text)) wholeAt = Math.min(wholeAt, seconds());
      return isOver;
    };
    const [liveness, readiness, scrapes] = await Promise.all([
      repeat(address, chart.livenessProbe, () => isOver, seconds),
      repeat(address, chart.readinessProbe, noteWhole, seconds),
      repeat(address, scrape, (all) => (isOver = whenWhole(all).length === SCRAPES || seconds() > 400), seconds),
    ]);

    const figures = {
      "first healthy": startup.at(-1)?.at,
      "every subsystem ready": wholeAt,
      "slowest probe": Math.max(...[...liveness, ...readiness].map(({ took }) => took)),
      "slowest later scrape": Math.max(...whenWhole(scrapes).map(({ took }) => took)),
    };
    const shown = Object.entries(figures).map(([name, value]) => `${name} ${value?.toFixed(1)} s`);
    process.stdout.write(`with ${chart.resources.requests.cpu} of CPU: ${shown.join(", ")}\n`);
    expect(mostFailuresInARow(liveness)).toBeLessThan(chart.livenessProbe.failureThreshold ?? 3);
    const sinceReady = readiness.slice(readiness.findIndex(({ text }) => text !== undefined));
    expect(mostFailuresInARow(sinceReady)).toBeLessThan(chart.readinessProbe.failureThreshold ?? 3);
    expect(whenWhole(scrapes).map(({ text }) => text?.match(/^sealwatch_node_up\{.* 1$/gmu)?.length)).toEqual(
      Array.from({ length: SCRAPES }, () => 3),
    );
    const blame = /^(?:sealwatch_problem\{.* 1|sealwatch_(?:node_up|collector_success)\{.* 0)$/gmu;
    expect(scrapes.flatMap(({ text }) => text?.match(blame) ?? [])).toEqual([]);
  });
});
