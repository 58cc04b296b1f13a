import type { RequestHandler } from "express";
import { redirect, sendPage } from "../page.ts";
import { notFoundPage } from "../pages/error-pages.ts";
import { incidentsPage } from "../pages/incident-list.ts";
import { incidentPage } from "../pages/incident-page.ts";
import { redactRun } from "../redact-run.ts";
import { maySeeLogs, queryText, readClusters, readerOf, readStore, type Web } from "./web.ts";

const MAX_SUGGESTED = 20;

export function showIncidents(web: Web): RequestHandler {
  return async ({ query }, response) => {
    const cluster = queryText(query["cluster"]);
    const incidents =
      (await web.incidents?.list({ cluster: cluster || undefined, withLogs: maySeeLogs(response) })) ?? [];
    const clusters = web.clusters().map(({ name }) => name);
    if (cluster !== "" && incidents.length === 0 && !clusters.includes(cluster))
      return sendPage(response, notFoundPage({ kind: "cluster", name: cluster, known: clusters }));
    const from = Math.max(0, Number(query["from"]) || 0);
    sendPage(response, incidentsPage({ incidents, clusters, cluster, from }, readerOf(web, response)));
  };
}

/** The id may be a run's. A run that belongs to no incident leads to its own page. */
export function showIncident(web: Web): RequestHandler<{ readonly id: string }> {
  return async ({ params: { id } }, response) => {
    const incident = await web.incidents?.get(id, { withLogs: maySeeLogs(response) });
    if (incident === undefined) {
      if ((await web.runs.get(id)) !== undefined) return redirect(response, `/runs/${encodeURIComponent(id)}`);
      const latest = (await web.incidents?.list({ withLogs: false })) ?? [];
      const known = latest.slice(0, MAX_SUGGESTED).map((each) => each.id);
      return sendPage(response, notFoundPage({ kind: "incident", name: id, known }));
    }
    const live = web.clusters().filter(({ name }) => name === incident.cluster && incident.state === "open");
    const [[cluster], runs] = await Promise.all([
      readClusters(web, response, live),
      readStore(web, response, async () => {
        const loaded = await Promise.all(incident.runs.map(async (run) => await web.runs.get(run.id)));
        return loaded.filter((run) => run !== undefined).map(redactRun);
      }),
    ]);
    sendPage(response, incidentPage({ incident, view: cluster?.view, runs }, readerOf(web, response)));
  };
}
