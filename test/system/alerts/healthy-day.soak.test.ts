import { join } from "node:path";
import { describe, expect, it } from "@jest/globals";
import { rulesOf, shippedRuleFiles } from "../../../src/alerting/rule-files.ts";
import type { Tuning } from "../../../src/alerting/tune-rules.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { parseDuration } from "../../../src/lib/duration.ts";
import { describeOnBoth } from "../../support/real.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { every, startApplication } from "../outages/application.ts";
import { alertsEver } from "../outages/healthy-life.ts";
import { saveSnapshot, write } from "../outages/operator.ts";
import { startIncidentFixture } from "../outages/incident-fixture.ts";

/*
 * Time is compressed for the rules' `for`, ranges and offsets, and for the interval of the hourly backups. The clocks
 * of the servers and of sealwatch run normally. So no key, token or certificate ages by a day, and rates are per real
 * second.
 */
const SPEED = 120;
const HOUR_MS = 3_600_000 / SPEED;
const DAY_MS = 24 * HOUR_MS;
const SCRAPE_MS = 4000;

/**
 * The minimum `for`. The machine's hiccups are not compressed, and one slow scrape must not count as an eight-minute
 * incident.
 */
const SHORTEST_FOR_MS = 20_000;

async function compressedRules(): Promise<Tuning> {
  const waits = (await shippedRuleFiles()).flatMap(rulesOf).map(({ alert, for: shipped }) => {
    const wait = Math.max(parseDuration(shipped) ?? 0, SHORTEST_FOR_MS * SPEED);
    return [alert, { for: `${wait / 1000}s` }] as const;
  });
  return { speed: SPEED, alerts: Object.fromEntries(waits) };
}

describe("a day in twelve minutes,", () => {
  describeOnBoth(["vault", "openbao", "prometheus", "alertmanager"], "a healthy cluster of three", (product) => {
    it(
      "raises none of all the alerts, with traffic, two audit devices and hourly backups",
      async () => {
        await using backups = await temporaryDirectory();
        const destination = { name: "hourly", directory: backups.path, interval: `${HOUR_MS}ms`, refresh: "5s" };
        await using fixture = await startIncidentFixture({ product, nodes: 3, tls: false }, await compressedRules(), {
          scrapeMs: SCRAPE_MS,
          readInterval: `${SCRAPE_MS}ms`,
          entry: () => ({ backups: [destination] }),
        });
        const { cluster, prometheus } = fixture;
        const backUp = async (name: string) => await saveSnapshot(cluster, join(backups.path, `${name}.snap`));
        await backUp("first");
        await fixture.scrape();
        fixture.hold(every(HOUR_MS, async (hour) => await backUp(`hour-${hour}`)));
        fixture.hold(await startApplication(cluster));
        fixture.hold(every(1000, async () => await write(cluster, "auth/token/create", { ttl: `${HOUR_MS}ms` })));
        await fixture.beginScrapes();

        const valueOf = async (query: string) => (await prometheus.query(query))[0]?.value ?? 0;
        const isOver = async () => ((await valueOf("sum_over_time(up[1d])")) * SCRAPE_MS >= DAY_MS ? true : undefined);
        await waitFor("a day of good scrapes", isOver, { timeoutMs: 2 * DAY_MS, everyMs: 5000 });

        expect(await alertsEver(prometheus)).toEqual([]);
        expect(await valueOf("sealwatch_backup_objects")).toBeGreaterThanOrEqual(24);
        expect(await valueOf("sealwatch_leases")).toBeGreaterThan(0);
        expect(await (await fetch(`${prometheus.address}/api/v1/rules`)).text()).not.toMatch(/"health":"(?!ok)/u);
      },
      3 * DAY_MS,
    );
  });
});
