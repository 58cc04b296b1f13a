import type { RequestHandler, Response } from "express";
import type { VaultCluster } from "../../vault/cluster.ts";
import { sendPage } from "../page.ts";
import { notFoundPage } from "../pages/error-pages.ts";
import { HISTORY_MS, withMaintenance, type HistoryPeriod } from "../pages/history-bar.ts";
import { overviewPage } from "../pages/overview.ts";
import { redactRun } from "../redact-run.ts";
import { MAX_RUNS, maySeeLogs, queryText, readClusters, readerOf, readStore, type Web } from "./web.ts";

/** A cluster's page is the overview of that cluster alone. */
export function showOverview(web: Web): RequestHandler<{ readonly cluster?: string }> {
  return async ({ params: { cluster }, query }, response) => {
    const { runs, alerts: readAlerts, incidents: source } = web;
    const isShown = (name: string | undefined): boolean => cluster === undefined || name === cluster;
    const wanted = web.clusters().filter(({ name }) => isShown(name));
    if (cluster !== undefined && wanted.length === 0)
      return sendPage(
        response,
        notFoundPage({ kind: "cluster", name: cluster, known: web.clusters().map(({ name }) => name) }),
      );
    const reader = readerOf(web, response);
    const filter = cluster === undefined ? {} : { cluster };
    const [clusters, histories, alerts, open, incidents] = await Promise.all([
      readClusters(web, response, wanted),
      readHistories(web, response, wanted),
      readAlerts &&
        readStore(web, response, async () => (await readAlerts()).filter((alert) => isShown(alert.cluster))),
      reader.mayRead
        ? readStore(web, response, async () =>
            (await runs.list({ ...filter, open: true, limit: MAX_RUNS })).map(redactRun),
          )
        : undefined,
      reader.mayRead && source
        ? readStore(web, response, async () => await source.list({ ...filter, withLogs: maySeeLogs(response) }))
        : undefined,
    ]);
    const content = {
      cluster,
      clusters: clusters.map((data, index) => ({ ...data, history: histories[index] ?? [] })),
      alerts,
      open,
      incidents,
      runbooks: [...web.catalog().values()],
      files: web.files,
      words: queryText(query["q"]),
      leftOut: (web.leftOut?.() ?? []).filter((part) => isShown(part.cluster ?? cluster)),
      refusedReload: web.refusedReload?.(),
      errors: web.errors?.() ?? [],
    };
    sendPage(response, overviewPage(content, reader));
  };
}

/** One at a time, to leave the store's connections to the runs. Empty, and so Unknown, if the store fails. */
async function readHistories(
  web: Web,
  response: Response,
  clusters: readonly VaultCluster[],
): Promise<readonly (readonly HistoryPeriod[])[]> {
  const since = web.clock.now() - HISTORY_MS;
  const read = await readStore(
    web,
    response,
    async () =>
      await Array.fromAsync(clusters, async ({ name }) => {
        const conditions = (await web.incidents?.conditions(name, since)) ?? [];
        return withMaintenance(conditions, (await web.incidents?.maintenance(name)) ?? []);
      }),
  );
  return read.ok ? read.value : [];
}
