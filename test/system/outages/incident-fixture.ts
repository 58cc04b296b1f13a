import { mkdir } from "node:fs/promises";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import type { Tuning } from "../../../src/alerting/tune-rules.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { startDrill, type DrillOptions, type DrillFixture } from "../runbooks/drills/drill-fixture.ts";
import type { TestClusterOptions } from "../../support/openbao.ts";
import { startPrometheus, type RunningPrometheus, type ScrapeJob } from "../../support/prometheus.ts";
import { impatient, TEST_CASE_SPEED, writeRules } from "../../support/rules.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { saveSnapshot } from "./operator.ts";
import { startShippedAlertmanager, type ShippedAlertmanager } from "./shipped-alertmanager.ts";

/** A real cluster with a fresh backup, the whole of sealwatch beside it, and a real Prometheus and Alertmanager between them and Slack. */
export type IncidentFixture = DrillFixture & {
  readonly prometheus: RunningPrometheus;
  readonly alertmanager: ShippedAlertmanager;
  /** The folder in which backups land. */
  readonly backups: string;
  /** Lets Prometheus scrape: until then sealwatch does not poll the cluster. */
  readonly beginScrapes: () => Promise<void>;
  /** Loads the shipped rules with other changes than before. */
  readonly tune: (tuning: Tuning) => Promise<void>;
  /** When the rules last changed. */
  readonly rulesLoadedAt: () => number;
  /** Disposes of this before the cluster: a process with a hanging disk cannot exit. */
  readonly hold: <T extends AsyncDisposable | Disposable>(resource: T) => T;
};

/** The backup that every such fixture begins with. */
export const FIRST_BACKUP = "first.snap";

/** sealwatch's configuration, and how often it is scraped. */
export type IncidentFixtureOptions = DrillOptions & {
  /** Default 3000, at which the shortest range of sped-up rules holds three scrapes. */
  readonly scrapeMs?: number;
};

export const USUAL_SCRAPE_MS = 10_000;

/** A node that hangs takes up to 3 s of a scrape. */
export const HANGING_SCRAPE_MS = 4000;

/** Starts them, with the shipped rules changed by `tuning`; disposal stops them all. */
export async function startIncidentFixture(
  cluster: TestClusterOptions,
  tuning: Tuning,
  { scrapeMs = 3000, ...options }: IncidentFixtureOptions = {},
): Promise<IncidentFixture> {
  await using resources = new AsyncDisposableStack();
  const { path: backups } = resources.use(await temporaryDirectory());
  const entry: DrillOptions["entry"] = (location) => ({
    backups: cluster.storageStanza === undefined ? [{ name: "local", directory: backups, refresh: "5s" }] : [],
    ...options.entry?.(location),
  });
  const drill = resources.use(await startDrill(cluster, { ...options, entry }));
  if (cluster.storageStanza === undefined) await saveSnapshot(drill.cluster, join(backups, FIRST_BACKUP));
  const home = join(drill.directory, "prometheus");
  const alertmanagerHome = join(drill.directory, "alertmanager");
  await Promise.all([mkdir(home), mkdir(alertmanagerHome)]);
  const alertmanager = resources.use(await startShippedAlertmanager(alertmanagerHome, drill.webhook, TEST_CASE_SPEED));
  const prometheus = resources.use(
    await startPrometheus({
      directory: home,
      scrape: [],
      rules: await writeRules(home, await impatient([])),
      alertmanager: alertmanager.address,
      externalLabels: { sealwatch_url: drill.app.address },
    }),
  );
  const job = { job: "sealwatch", targets: [new URL(drill.app.address).host], intervalMs: scrapeMs };
  const held = resources.move();
  return {
    ...drill,
    prometheus,
    alertmanager,
    backups,
    ...scrapesAndRules(prometheus, { job, home, tuning }),
    hold: (resource) => held.use(resource),
    [Symbol.asyncDispose]: async () => await held.disposeAsync(),
  };
}

/** Loads the rules only after the first scrape, because SealwatchDown would rightly fire before it. */
function scrapesAndRules(
  prometheus: RunningPrometheus,
  { job, home, tuning }: { readonly job: ScrapeJob; readonly home: string; readonly tuning: Tuning },
): Pick<IncidentFixture, "beginScrapes" | "tune" | "rulesLoadedAt"> {
  let wanted = tuning;
  let scraping: Promise<void> | undefined;
  let loadedAt = Number.POSITIVE_INFINITY;
  const load = async (): Promise<void> => {
    await writeRules(home, wanted).then(prometheus.reload);
    loadedAt = Date.now();
  };
  const begin = async (): Promise<void> => {
    await prometheus.scrape([job]);
    await waitFor("the first scrape", async () => (await prometheus.query("up == 1"))[0], { everyMs: 200 });
    await load();
  };
  return {
    beginScrapes: async () => await (scraping ??= begin()),
    rulesLoadedAt: () => loadedAt,
    tune: async (other) => {
      if (isDeepStrictEqual(other, wanted)) return;
      wanted = other;
      await scraping?.then(load);
    },
  };
}
