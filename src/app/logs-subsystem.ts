import express, { type Router } from "express";
import { hasValidSecret } from "../alerting/credentials.ts";
import { cacheFirstSuccess } from "../lib/cache.ts";
import { finishesInTime } from "../lib/deadline.ts";
import { toFailure } from "../lib/failure.ts";
import { readSecret } from "../lib/files/read-secret.ts";
import { createPeriodicTask, type PeriodicTask } from "../lib/periodic-task.ts";
import { timeoutSignal } from "../lib/running-time.ts";
import { refusalBody } from "../server-log/refusal.ts";
import { hasLogSource } from "./log-targets.ts";
import type { MonitoringContext } from "./monitoring.ts";
import type { ServerLogs } from "./server-logs.ts";
import { systemClock, systemTimers } from "./system.ts";

const REFRESH_EVERY_MS = 1000;

/**
 * How often the log summaries are synchronised with the store. Another replica, or this process after a restart, is at
 * most this far behind.
 */
const SYNC_EVERY_MS = 5000;

/**
 * How long the first read of the logs waits for the store, which knows the callers of tokens that were issued long ago.
 */
const FIRST_SYNC_MS = 2000;

/** Starts the subsystem once a cluster has a log source, at the start or after a reload. It works without the store. */
export function startLogs(context: MonitoringContext): void {
  const { parts, reloadable, env, logs } = context;
  if (followedClusters(context).length === 0 || parts.status().some(({ name }) => name === "logs")) return;
  let tasks: readonly PeriodicTask[] = [];
  parts.begin({
    name: "logs",
    start: async () => {
      const { openServerLogs } = await import("./server-logs.ts");
      const service = openServerLogs(reloadable.config.current, env, (name) =>
        context.clusters.byName.get(name)?.authStats?.(),
      );
      logs.service = service;
      const storeDeadline = timeoutSignal(FIRST_SYNC_MS);
      const synced = Promise.withResolvers<void>();
      const ready = finishesInTime(synced.promise, { signal: storeDeadline });
      tasks = [
        async (signal: AbortSignal) => {
          await finishesInTime(ready, { signal });
          return await refresh(context, service, signal);
        },
        async () => await sync(context, service, synced.resolve),
      ].map((task) => createPeriodicTask(task, systemTimers));
      for (const task of tasks) task.start();
    },
    stop: async () => {
      await Promise.all(tasks.map(async (task) => await task.stop()));
      await logs.service?.close();
    },
  });
}

function followedClusters({ reloadable, clusters }: MonitoringContext): MonitoringContext["clusters"]["all"] {
  const config = reloadable.config.current();
  const names = config.clusters.filter((cluster) => hasLogSource(cluster, config)).map(({ name }) => name);
  return clusters.all.filter(({ name }) => names.includes(name));
}

/** Does not wait for the sources, so that one that hangs delays no other. */
async function refresh(context: MonitoringContext, service: ServerLogs, signal: AbortSignal): Promise<number> {
  const clusters = followedClusters(context);
  for (const cluster of clusters) void service.refresh(cluster, signal);
  await service.close(clusters.map(({ name }) => name));
  return REFRESH_EVERY_MS;
}

async function sync(context: MonitoringContext, service: ServerLogs, onSynced: () => void): Promise<number> {
  try {
    for (const { name } of followedClusters(context)) await service.sync(name, context.store.store.records);
    onSynced();
    return SYNC_EVERY_MS;
  } catch (error) {
    // The store reports its own failures.
    context.logger.debug("the logs' summaries are not stored yet", { why: toFailure(error).message });
    return REFRESH_EVERY_MS;
  }
}

/**
 * Receives logs from log shippers, while `serverLogs.push` is set. The router's code is loaded at the first request.
 */
export function logsRouter({ reloadable, env, clusters, logs }: MonitoringContext): Router {
  const push = () => reloadable.config.current().serverLogs?.push;
  const load = cacheFirstSuccess(async () =>
    (await import("../server-log/sources/push-router.ts")).createPushRouter({
      isAuthorized: async (header) => {
        const source = push()?.token;
        return await hasValidSecret(header, { token: source && (async () => await readSecret(source, { env })) });
      },
      findSink: (name, node, kind) => {
        const cluster = clusters.byName.get(name);
        return cluster && logs.service?.findSink(cluster, node, kind);
      },
      clock: systemClock,
    }),
  );
  const router = express.Router();
  router.post(["/logs/:cluster/:node", "/logs/:cluster/:node/audit"], async (request, response, next) => {
    if (push() === undefined) response.status(404).json(refusalBody("set serverLogs.push"));
    else if (logs.service === undefined) response.status(503).json(refusalBody("sealwatch is starting"));
    else (await load())(request, response, next);
  });
  return router;
}
