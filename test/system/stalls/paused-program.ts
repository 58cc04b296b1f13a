import { spawn } from "node:child_process";
import { once } from "node:events";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { expect } from "@jest/globals";
import type { StatusReport } from "../../../src/diagnosis/reports/status-report.ts";
import type { OpenBaoCluster, ServerProduct } from "../../../src/demo/openbao/openbao.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { call } from "../../cli/captured-io.ts";
import { createDice } from "../../support/dice.ts";
import { openBaoForTest } from "../../support/openbao.ts";
import { install, type Cluster, type Installation } from "../../support/program/install.ts";
import { MAIN, serveProcess } from "../../support/program/serve-process.ts";
import { startPrometheus } from "../../support/prometheus.ts";
import { writeRules } from "../../support/rules.ts";
import { startApplication } from "../outages/application.ts";
import { PAUSE_MS, startPauser, type Pauser } from "./pauser.ts";

/** Prometheus' default timeout, which leaves room for two pauses in a scrape. */
const SCRAPE_MS = 10_000;

/** About the number of connections and data chunks in one poll of three nodes. */
const MOST_PIECES = 40;

/** This problem is ignored, because any test cluster with an old enough version has it, paused or not. */
const UPKEEP = "unfixed-version";

type Site = Installation<Cluster>;

/** Pauses `serve` and `status` this often each, beside a healthy cluster in which an application writes. */
export async function expectNoBlame(product: ServerProduct, pauses: number): Promise<void> {
  await using cluster = await openBaoForTest({ product, nodes: 3, tls: true });
  using _application = await startApplication(cluster);
  using forServe = await startPauser(cluster);
  using forStatus = await startPauser(cluster);
  await using server = await installBehind(forServe, cluster);
  await using terminal = await installBehind(forStatus, cluster);
  // No server keeps received alerts beside this terminal, so they would be unknown.
  await terminal.configure({ alertmanager: undefined });

  const [ofServe, ofStatus] = await Promise.all([
    pauseServe(server, forServe, pauses),
    pauseStatus(terminal, forStatus, pauses),
  ]);

  expect({ serve: ofServe, status: ofStatus.paused }).toEqual({
    serve: {
      problems: [],
      nodesDown: [],
      failedCollectors: [],
      slowCalls: [],
      alerts: [],
      incidents: [],
      wasScrapedInPause: true,
    },
    status: ofStatus.paused.map(() => ({
      condition: "Healthy",
      problems: [],
      // Some facts are unknown even without a pause, because the product does not report them.
      unknown: ofStatus.unpaused.unknown,
      contacts: ["answers", "answers", "answers"],
    })),
  });
}

/** The installation does not own the cluster. Every scrape makes every read. */
async function installBehind({ nodes }: Pauser, cluster: OpenBaoCluster): Promise<Site> {
  const borrowed = { ...cluster, nodes, [Symbol.asyncDispose]: async () => {} };
  return await install(borrowed, { readInterval: "0s", entry: () => ({ backups: [] }) });
}

async function pauseServe({ directory, configFile: file, env }: Site, pauser: Pauser, pauses: number) {
  await using served = await serveProcess(file, env);
  await using prometheus = await startPrometheus({
    directory,
    scrape: [{ job: "sealwatch", targets: [new URL(served.address).host], intervalMs: SCRAPE_MS }],
    rules: await writeRules(directory, {}),
  });
  const scrapes = async (): Promise<number> => (await prometheus.query("count_over_time(up[1d])"))[0]?.value ?? 0;
  const dice = createDice(1);
  for (let done = 1; done <= pauses; done++) {
    const hasPaused = await pauser.pauseAfter(dice.below(MOST_PIECES), served.pid ?? Number.NaN, new Promise(() => {}));
    if (!hasPaused) throw new Error(`serve has ended: ${served.output()}`);
    // Every second time, this lets the interrupted scrape finish before the next pause.
    if (done % 2 === 0) await sleep(PAUSE_MS);
  }
  const before = await scrapes();
  await waitFor("another scrape", async () => ((await scrapes()) > before ? true : undefined), { everyMs: 500 });

  const ever = async (query: string) => (await prometheus.query(query)).map(({ metric }) => metric);
  const incidents = await call(["incidents", "--json", "--config", file], env);
  expect(incidents).toMatchObject({ code: 0, err: "" });
  const calls = '{__name__=~"sealwatch_(node_probe|audit_check)_duration_seconds"}';
  return {
    problems: await ever(`max_over_time(sealwatch_problem{problem!="${UPKEEP}"}[1d]) > 0`),
    nodesDown: await ever("min_over_time(sealwatch_node_up[1d]) == 0"),
    failedCollectors: await ever("min_over_time(sealwatch_collector_success[1d]) == 0"),
    slowCalls: await ever(`max_over_time(max by (vault_node, phase) (${calls})[1d:5s]) >= ${PAUSE_MS / 1000}`),
    alerts: await ever('max_over_time(ALERTS{alertstate="firing"}[1d])'),
    incidents: JSON.parse(incidents.out) as unknown,
    wasScrapedInPause:
      (await ever(`max_over_time((scrape_duration_seconds and up == 1)[1d:5s]) >= ${PAUSE_MS / 1000}`)).length > 0,
  };
}

/** Runs `status` again and again, and pauses each run as often as it has calls left. The last run has no pause. */
async function pauseStatus({ configFile: file, env }: Site, pauser: Pauser, pauses: number) {
  const dice = createDice(2);
  let done = 0;
  const run = async () => {
    const args = [MAIN, "status", "--json", "--config", file];
    const child = spawn(process.execPath, args, { env, stdio: ["ignore", "pipe", "inherit"] });
    const ended = Promise.all([text(child.stdout), once(child, "exit")]);
    while (done < pauses && (await pauser.pauseAfter(dice.below(MOST_PIECES), child.pid ?? Number.NaN, ended))) done++;
    const [{ condition, problems, unknown, nodes }] = JSON.parse((await ended)[0]) as [StatusReport];
    const found = problems.filter(({ problem }) => problem !== UPKEEP);
    return { condition, problems: found, unknown, contacts: nodes.map(({ contact }) => contact) };
  };
  const hasPausesLeft = (): boolean => done < pauses;
  const paused = [];
  while (hasPausesLeft()) paused.push(await run());
  return { paused, unpaused: await run() };
}
