import type { RequestHandler } from "express";
import { sendPage } from "../page.ts";
import { indexPage } from "../pages/overview.ts";
import { redactRun } from "../redact-run.ts";
import { visitorOf } from "../sign-in/visitor.ts";
import { MAX_RUNS, readCluster, readStore, type Web } from "./web.ts";

const MAX_FINISHED = 5;

export function showOverview(web: Web): RequestHandler {
  return async (_request, response) => {
    const readRuns = async (open: boolean, limit: number) =>
      await readStore(web, response, async () => (await web.runs.list({ open, limit })).map(redactRun));
    const [clusters, alerts, open, finished] = await Promise.all([
      Promise.all(web.clusters().map(async (cluster) => await readCluster(web, response, cluster))),
      web.alerts && readStore(web, response, web.alerts),
      readRuns(true, MAX_RUNS),
      readRuns(false, MAX_FINISHED),
    ]);
    const runbooks = [...web.catalog().values()];
    const wrong = { files: web.files, leftOut: web.leftOut?.() ?? [], errors: web.errors?.() ?? [] };
    const reader = { now: web.clock.now(), mayRead: visitorOf(response).mayRead };
    sendPage(response, indexPage({ ...wrong, clusters, alerts, open, finished, runbooks }, reader));
  };
}
