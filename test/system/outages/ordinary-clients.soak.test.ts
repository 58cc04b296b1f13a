/* SEALWATCH_ORDINARY_MINUTES sets the length, and SEALWATCH_SEED another course of the traffic. */
import { setTimeout as pause } from "node:timers/promises";
import { expect, it } from "@jest/globals";
import { PROBLEMS } from "../../../src/diagnosis/problems/index.ts";
import { createDice } from "../../support/dice.ts";
import { describeOnBoth } from "../../support/real.ts";
import { waitUntilSettled } from "../../support/settled.ts";
import { every } from "./application.ts";
import { startClients, type Clients } from "./clients.ts";
import { alertsEver } from "./healthy-life.ts";
import { restart, write } from "./operator.ts";
import { waitForSeries } from "./surfaces.ts";
import { startIncidentFixture, type IncidentFixture } from "./incident-fixture.ts";

const MINUTES = Number(process.env["SEALWATCH_ORDINARY_MINUTES"] ?? 30);
const SEED = Number(process.env["SEALWATCH_SEED"] ?? 1);
const SCRAPE_MS = 15_000;

const OF_CLIENTS = PROBLEMS.filter(({ needs }) => needs.includes("outcomes")).map(({ name }) => name);

/** Each second, each kind of request has this `chance` of a burst of up to `most` requests. */
const BURSTS = {
  read: { chance: 0.4, most: 20 },
  write: { chance: 0.2, most: 5 },
  podLogin: { chance: 0.1, most: 15 },
  login: { chance: 0.03, most: 1 },
  credentials: { chance: 0.05, most: 6 },
  certificate: { chance: 0.05, most: 10 },
  wrongPassword: { chance: 0.05, most: 4 },
  missingSecret: { chance: 0.2, most: 5 },
  missingMount: { chance: 0.05, most: 4 },
} as const;

function startBursts({ cluster }: IncidentFixture, { requests }: Clients): Disposable {
  const dice = createDice(SEED);
  return every(1000, async () => {
    const due = Object.entries(BURSTS).flatMap(([name, { chance, most }]) =>
      Array.from({ length: dice.chance(chance) ? dice.between(1, most) : 0 }, () => requests[name]),
    );
    await Promise.all(due.map(async (request) => await request(dice.pick(cluster.nodes))));
  });
}

async function live(fixture: IncidentFixture, clients: Clients): Promise<void> {
  const { cluster, prometheus, stopApp } = fixture;
  const { jobLogin, credentials } = clients.requests;
  const runJob = async (milliseconds: number): Promise<void> => {
    const job = every(250, async (turn) => await (turn % 2 === 0 ? jobLogin : credentials)(await cluster.activeNode()));
    await pause(milliseconds);
    job[Symbol.dispose]();
  };
  const events = [
    async () => await runJob(partMs),
    async () => await Promise.resolve(),
    async () => await write(cluster, "sys/step-down"),
    async () => {
      const startAgain = await stopApp();
      await waitForSeries(prometheus, "up == 0");
      await startAgain();
    },
    async () => await runJob(partMs / 4),
    async () => await restart(await cluster.activeNode(), "SIGTERM"),
  ];
  const partMs = (MINUTES * 60_000) / events.length;
  for (const happen of events) {
    await Promise.all([happen(), pause(partMs)]);
    await waitUntilSettled(cluster);
  }
}

describeOnBoth(["vault", "openbao", "postgresql", "prometheus", "alertmanager"], "ordinary clients", (product) => {
  it(
    "raise no alert: bursts, a batch job that ends, wrong passwords, 404s, a step-down and restarts",
    async () => {
      const scraping = { scrapeMs: SCRAPE_MS, readInterval: `${SCRAPE_MS}ms` };
      await using fixture = await startIncidentFixture({ product, nodes: 3, tls: false }, {}, scraping);
      const clients = fixture.hold(await startClients(fixture.cluster));
      await fixture.beginScrapes();
      fixture.hold(startBursts(fixture, clients));

      await live(fixture, clients);

      const ever = async (series: string) => await fixture.prometheus.query(`max_over_time(${series}[1d]) > 0`);
      expect(await alertsEver(fixture.prometheus)).toEqual([]);
      expect(await ever(`sealwatch_problem{problem=~"${OF_CLIENTS.join("|")}"}`)).toEqual([]);
      // The failures were seen, and found harmless.
      expect(await ever('sealwatch_mount_failures_total{mount="auth/userpass/"}')).toHaveLength(1);
      expect(await ever('sealwatch_problem_judged{problem="mount-failing"}')).toHaveLength(1);
    },
    (MINUTES + 10) * 60_000,
  );
});
