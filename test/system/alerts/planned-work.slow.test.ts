import { mkdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { expect, it, jest } from "@jest/globals";
import { rulesOf, shippedRuleFiles } from "../../../src/alerting/rule-files.ts";
import { systemClock, systemTimers } from "../../../src/app/system.ts";
import type { ServerProduct } from "../../../src/demo/openbao/openbao.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { createIncidents } from "../../../src/incidents/read-incidents.ts";
import { requireBinary } from "../../support/binaries.ts";
import { describeOnBoth } from "../../support/real.ts";
import { startIncidentFixture, USUAL_SCRAPE_MS, type IncidentFixture } from "../outages/incident-fixture.ts";
import { standbysOf } from "../runbooks/drills/inspect.ts";
import { abortedBy, inSequence, runDrill, type Script, type StepHandler } from "../runbooks/drills/run-drill.ts";
import {
  currentNode,
  OFFERED,
  preparedBy,
  startedNew,
  unsealed,
  upgraded,
  VERSIONS,
} from "../runbooks/drills/upgrade-steps.ts";
import { shippedWait, spedUp } from "./cases/sped-up.ts";

jest.setTimeout(900_000);

/**
 * Only the alerts about a missing node are sped up. An election and a slow scrape do not get faster, so the other alerts
 * wait as long as they do for users.
 */
const SPED_UP = /^Vault(?:NodeSealed|NodeUnreachable|QuorumAtRisk|FollowerLagging|StandbyStalled|MemberUnheard)$/u;

/** These span 30 s. That is 15 minutes for the sped-up rules, and longer than the history waits to open an incident. */
const SEALED_SCRAPES = 4;

/** Four scrapes when it is sped up. */
const DOWN_FOR = "20m";

async function startFixture(product: ServerProduct): Promise<IncidentFixture> {
  const others = (await shippedRuleFiles()).flatMap(rulesOf).filter(({ alert }) => !SPED_UP.test(alert));
  const waits = Object.fromEntries(others.map(({ alert }) => [alert, shippedWait(alert)]));
  const fixture = await startIncidentFixture(
    {
      product,
      nodes: 3,
      seal: { type: "shamir", shares: 3, threshold: 2 },
      binary: requireBinary(`${product}-previous`),
    },
    spedUp({ alerts: { ...waits, SealwatchDown: { for: DOWN_FOR } } }),
    { ...OFFERED, scrapeMs: USUAL_SCRAPE_MS },
  );
  await fixture.beginScrapes();
  return fixture;
}

async function upgrade(fixture: IncidentFixture, script: Script) {
  const { product } = fixture.cluster;
  return await runDrill(
    fixture,
    { command: `runbook upgrade prod version=${VERSIONS[product].NEW} stable=2s` },
    {
      ...preparedBy("alice"),
      "rolling.swap": upgraded([]),
      "rolling.unseal": unsealed,
      "rolling.stop_leader": async (moment) => await currentNode(moment).kill("SIGTERM"),
      "rolling.swap_leader": async (moment) => await startedNew(product, currentNode(moment), []),
      ...script,
    },
  );
}

function pages({ alertmanager }: IncidentFixture): readonly string[] {
  const firing = alertmanager.paged().filter(({ receiver, status }) => receiver === "pager" && status === "firing");
  return [...new Set(firing.map(({ labels }) => `${labels["alertname"]} ${labels["vault_node"] ?? ""}`.trim()))];
}

async function waitForPage(fixture: IncidentFixture, alert: RegExp): Promise<void> {
  await waitFor(`a page for ${alert}`, async () => pages(fixture).find((page) => alert.test(page)), {
    timeoutMs: 180_000,
  });
}

async function staySealed({ prometheus }: IncidentFixture, node: string): Promise<void> {
  const query = `sum_over_time(sealwatch_node_sealed{vault_node="${node}"}[1m]) >= ${SEALED_SCRAPES}`;
  await waitFor(`${node} to stay sealed`, async () => (await prometheus.query(query))[0], { timeoutMs: 180_000 });
}

function historyOf({ app }: IncidentFixture) {
  return createIncidents({ store: app.core.store, clusters: () => ["prod"], clock: systemClock, timers: systemTimers });
}

async function waitForOutage(fixture: IncidentFixture): Promise<void> {
  const history = historyOf(fixture);
  await waitFor(
    "an open incident in which the cluster is Down",
    async () =>
      (await history.list({ withLogs: false })).find(({ state, worst }) => state === "open" && worst === "Down"),
    { timeoutMs: 60_000 },
  );
}

const abort = abortedBy("alice", "the test is over");

describeOnBoth(
  ["vault", "vault-previous", "openbao", "openbao-previous", "openssl", "prometheus", "alertmanager"],
  "an upgrade with key shares, beside Prometheus and Alertmanager",
  (product) => {
    it("pages no one while nodes stay sealed and the leader hands over, and is recorded as maintenance", async () => {
      await using fixture = await startFixture(product);
      const slowly: StepHandler = async (moment) => {
        await staySealed(fixture, currentNode(moment).name);
        await unsealed(moment);
      };

      const { ended } = await upgrade(fixture, { "rolling.unseal": inSequence(slowly, unsealed, slowly) });
      const over = "sealwatch_problem_judged unless on () sealwatch_maintenance_end_timestamp_seconds";
      await waitFor("the end of the maintenance", async () => (await fixture.prometheus.query(over))[0], {
        timeoutMs: 90_000,
      });

      expect(ended.run).toMatchObject({ result: "resolved" });
      expect(pages(fixture)).toEqual([]);
      expect(
        await fixture.prometheus.query('count_over_time(ALERTS{alertstate="firing", vault_node!=""}[15m])'),
      ).toEqual([]);
      expect(await historyOf(fixture).list({ withLogs: false })).toEqual([]);
      const periods = await historyOf(fixture).maintenance("prod");
      expect(periods).toMatchObject([{ run: ended.run.id }]);
      expect(periods[0]?.nodes.toSorted()).toEqual(fixture.cluster.nodes.map(({ name }) => name));
    });

    it("pages when sealwatch stops, is quiet again after its start, and pages when a second node dies", async () => {
      await using fixture = await startFixture(product);

      await upgrade(fixture, {
        "rolling.unseal": async (moment) => {
          const { name } = currentNode(moment);
          await staySealed(fixture, name);
          expect(pages(fixture)).toEqual([]);

          const startAgain = await fixture.stopApp();
          await waitForPage(fixture, /^SealwatchDown/u);
          await startAgain();
          await staySealed(fixture, name);
          expect(pages(fixture)).toEqual(["SealwatchDown"]);

          const others = await standbysOf(fixture.cluster);
          await others.find((node) => node.name !== name)?.kill();
          await waitForPage(fixture, /^Vault(?:NoActiveNode|ClusterSealed)/u);
          await waitForPage(fixture, new RegExp(`^VaultNodeSealed ${name}`, "u"));
          await waitForOutage(fixture);
          await abort(moment);
        },
      });
    });

    it("pages and opens an incident when no upgraded node can take over", async () => {
      await using fixture = await startFixture(product);

      await upgrade(fixture, {
        "rolling.stop_leader": async (moment) => {
          for (const { directory } of await standbysOf(fixture.cluster))
            for (const file of ["audit-file-a.log", "audit-file-b.log"]) {
              await rm(join(directory, file), { force: true });
              await mkdir(join(directory, file));
            }
          expect(pages(fixture)).toEqual([]);
          await currentNode(moment).kill("SIGTERM");

          await waitForPage(fixture, /^Vault(?:NoActiveNode|TakeoversFail)/u);
          await waitForOutage(fixture);
          await abort(moment);
        },
      });
    });
  },
);
