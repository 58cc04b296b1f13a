import { once } from "node:events";
import { registryFor } from "../../actions/registry.ts";
import { readFiringAlerts } from "../../alerting/firing-alerts.ts";
import type { Core } from "../../app/core.ts";
import { createTerminalDiagnosis } from "../../app/diagnose.ts";
import { allMetrics } from "../../app/metric-sections.ts";
import { systemClock, systemTimers } from "../../app/system.ts";
import { serveOnStdio } from "./server.ts";
import type { AssistantContext } from "./tool.ts";
import { withoutLogs } from "../../diagnosis/logs/without-logs.ts";
import { buildStatusView } from "../../diagnosis/views/status-view.ts";
import { cacheFirstSuccess } from "../../lib/cache.ts";
import { trimTrailingSlashes } from "../../lib/slashes.ts";
import { createClusterReader } from "../../web/cluster-reader.ts";
import { EXIT } from "../../cli/io.ts";
import { createIdentify, withCore, type RunTerminal } from "../../cli/run/run-terminal.ts";
import { addRunbooks } from "../../cli/settings.ts";

/** Serves an assistant until it closes standard input. Standard output belongs to the protocol. */
export async function mcp(terminal: RunTerminal): Promise<number> {
  const { io, env, signal } = terminal;
  const who = createIdentify(terminal);
  // An ID token that cannot be used is reported now, not only to the assistant.
  await who();
  const settings = await addRunbooks(io, terminal.settings);
  const { config, runbooks, broken } = settings;
  const { poll } = createTerminalDiagnosis(config, env);
  const serve = async ({ runs, store, clusters }: Core): Promise<number> => {
    // This process executes runs only once the assistant has started one.
    const begin = cacheFirstSuccess(runs.begin);
    const reach: AssistantContext = {
      runs: {
        get: runs.get,
        list: runs.list,
        summaries: runs.summaries,
        start: async (request) => {
          await begin();
          return await runs.start(request);
        },
      },
      catalog: () => runbooks,
      summaries: registryFor(config.calls),
      files: { broken: () => broken, isLoaded: () => true },
      clusters: () => [...clusters.values()],
      poll: createClusterReader(
        async (cluster) => withoutLogs(buildStatusView(await poll(cluster, { signal }))),
        systemClock,
      ),
      alerts: config.alertmanager && (async () => await readFiringAlerts(store, runbooks)),
      metrics: allMetrics,
      publicUrl: config.externalUrl && trimTrailingSlashes(config.externalUrl),
      clock: systemClock,
      timers: systemTimers,
    };
    const close = serveOnStdio(reach, who);
    if (!signal.aborted) await Promise.race([once(process.stdin, "end"), once(signal, "abort")]);
    await close();
    return EXIT.fine;
  };
  return await withCore(terminal, serve, settings);
}
