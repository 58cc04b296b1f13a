/* SEALWATCH_ORDINARY_MINUTES sets the length, and SEALWATCH_SEED another course of the traffic. */
import { existsSync } from "node:fs";
import { rename, rm, truncate } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { expect, it } from "@jest/globals";
import { PROBLEMS } from "../../../src/diagnosis/problems/index.ts";
import { createDice } from "../../support/dice.ts";
import { describeOnBoth } from "../../support/real.ts";
import { every } from "./application.ts";
import {
  allow,
  auditLogOf,
  createEnvironment,
  DATABASE_ROLE,
  harmlessWrites,
  PASSWORD,
  record,
  startHealthyClients,
  withAuditLogs,
  type Environment,
} from "./client-environment.ts";
import { watchStatus } from "./client-screens.ts";
import { alertsEver } from "./healthy-life.ts";
import { startIncidentFixture, type IncidentFixture } from "./incident-fixture.ts";
import { reload } from "./operator.ts";
import { waitForSeries } from "./surfaces.ts";

const MINUTES = Number(process.env["SEALWATCH_ORDINARY_MINUTES"] ?? 30);
const SEED = Number(process.env["SEALWATCH_SEED"] ?? 1);
const SCRAPE_MS = 15_000;

const OF_CLIENTS = PROBLEMS.filter(({ needs }) => needs.includes("outcomes")).map(({ name }) => name);
const ignore = () => undefined;

/** A node of HashiCorp Vault creates its file when it first leads. */
const nodesWithLog = ({ nodes }: IncidentFixture["cluster"]) => nodes.filter((node) => existsSync(auditLogOf(node)));

/** Clears the audit logs and the store, because the setup's use of the root token would rightly raise an alert. */
async function forgetSetup({ cluster, directory, stopApp }: IncidentFixture): Promise<void> {
  const startAgain = await stopApp();
  for (const node of nodesWithLog(cluster)) await truncate(auditLogOf(node));
  for (const suffix of ["", "-wal", "-shm"]) await rm(join(directory, `sealwatch.db${suffix}`), { force: true });
  await startAgain();
}

async function startBursts({ admin, createApplication, createClient, resources }: Environment): Promise<void> {
  const dice = createDice(SEED);
  const { instances, secret, credentials } = await createApplication("web");
  const people = ["alice", "bob", "carol", "dave"].map((name) => ({ name, client: createClient() }));
  for (const { name } of people) await admin.write(`auth/userpass/users/${name}`, { password: PASSWORD });
  const signIn = async () => {
    const { name, client } = dice.pick(people);
    const typos = Array.from({ length: dice.chance(0.4) ? dice.between(1, 3) : 0 }, (_, index) => `typo-${index}`);
    for (const password of [...typos, PASSWORD]) {
      await client.login({ password }, `auth/userpass/login/${name}`).catch(ignore);
      await pause(4000);
    }
  };
  const web = () => dice.pick(instances);
  // Each second, each kind of request has this `chance` of a burst of up to `most` requests.
  const bursts = [
    { chance: 0.4, most: 20, send: () => web().read(secret) },
    {
      chance: 0.2,
      most: 5,
      send: () => web().write(`secret/data/web/cart-${dice.between(1, 50)}`, { data: { items: 1 } }),
    },
    { chance: 0.2, most: 5, send: () => web().read(`secret/data/web/cart-${dice.between(1, 100)}`) },
    { chance: 0.1, most: 15, send: () => web().login(credentials) },
    { chance: 0.02, most: 3, send: () => web().read("nowhere/web") },
    { chance: 0.05, most: 1, send: signIn },
    {
      chance: 0.01,
      most: 2,
      send: () => dice.pick(people).client.login({ password: PASSWORD }, "auth/userpass/login/alcie"),
    },
  ];
  resources.use(
    every(1000, async () => {
      await Promise.all(
        bursts.flatMap(({ chance, most, send }) =>
          Array.from({ length: dice.chance(chance) ? dice.between(1, most) : 0 }, async () => await send()),
        ),
      );
    }),
  );
}

/** It reads each object before it creates it, rewrites objects that are in use, and checks its deletions. */
async function applyTerraform({ terraform }: Environment, run: number): Promise<void> {
  const created = Array.from({ length: 15 }, (_, index) => `team-${run}-${index}`).flatMap(
    (name) =>
      [
        [`sys/policies/acl/${name}`, allow(`secret/data/${name}/*`)],
        [`auth/approle/role/${name}`, { token_policies: [name] }],
        [`secret/data/${name}/db`, { data: { run } }],
      ] as const,
  );
  const inUse = [
    ["sys/policies/acl/web", allow("secret/data/web/*", `secret/data/web-${run}`)],
    ["auth/approle/role/mailer", { token_ttl: `${24 + run}h` }],
    ["secret/data/catalog/db", { data: { run } }],
    ["database/roles/storefront", DATABASE_ROLE],
  ] as const;
  for (const [path, body] of [...created, ...inUse, ...harmlessWrites(run)]) {
    await terraform.read(path).catch(ignore);
    await terraform.write(path, body);
    await terraform.read(path).catch(ignore);
    await pause(200);
  }
  await terraform.write(`sys/auth/team-${run}`, { type: "approle" });
  for (const [path] of created.slice(-9))
    await terraform.send("DELETE", path).then(() => terraform.read(path).catch(ignore));
}

async function live(
  { cluster, prometheus, stopApp }: IncidentFixture,
  environment: Environment,
  times: Record<string, Date>,
): Promise<void> {
  const { admin, createApplication, createClient } = environment;
  const { credentials, secret } = await createApplication("job", {}, 0);
  await admin.write("database/roles/job", DATABASE_ROLE);
  const runJob = async (milliseconds: number) => {
    const client = createClient();
    await client.login(credentials);
    const job = every(250, (turn) => client.read(turn % 8 === 0 ? "database/creds/job" : secret));
    await pause(milliseconds);
    job[Symbol.dispose]();
    await client.write("auth/token/revoke-self");
  };
  const events = Object.entries({
    quiet: ignore,
    longJob: () => runJob(partMs),
    firstApply: () => applyTerraform(environment, 1),
    stepDown: () => admin.write("sys/step-down"),
    rotation: async () => {
      for (const node of nodesWithLog(cluster))
        await rename(auditLogOf(node), `${auditLogOf(node)}.1`).then(() => reload(node));
    },
    restart: async () => {
      const startAgain = await stopApp();
      await waitForSeries(prometheus, "up == 0");
      await startAgain();
    },
    secondApply: () => applyTerraform(environment, 2),
    shortJob: () => runJob(partMs / 4),
  });
  const partMs = (MINUTES * 60_000) / events.length;
  for (const [name, happen] of events) {
    times[name] = new Date();
    await Promise.all([happen(), pause(partMs)]);
  }
}

describeOnBoth(
  ["vault", "openbao", "postgresql", "prometheus", "alertmanager"],
  "ordinary traffic in the audit log",
  (product) => {
    it(
      "raises only the alerts for changed policies and auth methods",
      async () => {
        await using resources = new AsyncDisposableStack();
        const options = { scrapeMs: SCRAPE_MS, readInterval: `${SCRAPE_MS}ms`, ...withAuditLogs() };
        const fixture = resources.use(await startIncidentFixture({ product, nodes: 3, tls: false }, {}, options));
        const environment = await createEnvironment(fixture.cluster, resources);
        // A login does not reset the count of typos on OpenBao's standbys, so they would really lock people out.
        if (product === "openbao")
          await environment.admin.write("sys/auth/userpass/tune", { user_lockout_config: { lockout_disable: true } });
        await forgetSetup(fixture);
        await startHealthyClients(environment);
        await startBursts(environment);
        await fixture.beginScrapes();
        const evaluate = await watchStatus(fixture, resources);
        const [times, failures]: [Record<string, Date>, Record<string, unknown>] = [{}, {}];
        resources.defer(async () => await record(fixture.cluster, { times, failures }));
        resources.use(
          every(SCRAPE_MS, async () => {
            for (const { callers, path, quotes } of (await evaluate()).audit?.failures ?? [])
              failures[`${callers.join()} at ${path}`] ??= quotes;
          }),
        );

        await live(fixture, environment, times);

        expect({
          alerts: (await alertsEver(fixture.prometheus)).map((alert) => alert.replace(/^\w+ /u, "")).toSorted(),
          problems: await fixture.prometheus.query(
            `max_over_time(sealwatch_problem{problem=~"${OF_CLIENTS.join("|")}"}[1d]) > 0`,
          ),
          failures,
          isLogCurrent: (await evaluate()).audit?.isCurrent,
        }).toEqual({
          alerts: ["VaultAuthMethodChanged", "VaultPolicyChanged"],
          problems: [],
          failures: {},
          isLogCurrent: true,
        });
      },
      (MINUTES + 10) * 60_000,
    );
  },
);
