import type { AlertmanagerClient } from "../alerting/alertmanager.ts";
import { Watch, type WatchedCluster } from "../alerting/watch.ts";
import { postsProblems } from "../config/sections/slack.ts";
import { usedCollectors } from "../exporter/modules.ts";
import { createPollCluster } from "./diagnose.ts";
import type { Subsystem } from "./subsystems.ts";
import { onGroup, type ServerContext } from "./start-server.ts";
import { systemClock, systemTimers } from "./system.ts";

/** Gives each call 3 s, as a scrape does. */
const POLL_TIMEOUT_MS = 5500;
/** For all of Alertmanager's addresses together, because a card waits for it. */
const SILENCES_MS = 1500;

/** Keeps diagnosing when nothing scrapes, and applies `slack.postProblems`. */
export function watchSubsystem(context: ServerContext): Subsystem {
  const { config, store, logger } = context;
  let stop: (() => Promise<void>) | undefined;
  const start = async (): Promise<void> => {
    const posts = postsProblems(config);
    const silences = posts ? await openSilences(context) : undefined;
    const watch = new Watch({
      clusters: () => watchedClusters(context),
      posts,
      store: store.store,
      silences,
      onGroup: async (group) => await onGroup(context, group),
      clock: systemClock,
      timers: systemTimers,
      logger,
    });
    watch.start();
    stop = async () => {
      await watch.stop();
      silences?.close();
    };
  };
  return { name: "watch", start, stop: async () => await stop?.() };
}

function watchedClusters({ config, reloadable, clusters, diagnosis }: ServerContext): readonly WatchedCluster[] {
  if (!postsProblems(config) && !usedCollectors(reloadable.config.current()).has("problems")) return [];
  const shared = createPollCluster(diagnosis.forScrapes, systemClock, POLL_TIMEOUT_MS);
  const fresh = createPollCluster(diagnosis.forScrapes, systemClock, POLL_TIMEOUT_MS, "fresh");
  return clusters.all.map((cluster) => ({
    name: cluster.name,
    poll: async ({ signal, isFresh }) => await (isFresh ? fresh : shared)(cluster, { signal }),
    polledAt: async () => (await diagnosis.memory.load(cluster.name))?.at,
  }));
}

async function openSilences({ config, env, logger }: ServerContext): Promise<AlertmanagerClient | undefined> {
  const api = config.alertmanager?.api;
  if (api === undefined) return undefined;
  const { openAlertmanager } = await import("./open-alertmanager.ts");
  return openAlertmanager({ ...api, timeout: Math.ceil(SILENCES_MS / api.urls.length) }, { env }, logger);
}
