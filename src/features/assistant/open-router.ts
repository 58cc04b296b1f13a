import type { RequestHandler } from "express";
import { allMetrics } from "../../app/metric-sections.ts";
import { systemClock, systemTimers } from "../../app/system.ts";
import { withoutLogs } from "../../diagnosis/logs/without-logs.ts";
import { createClusterReader } from "../../web/cluster-reader.ts";
import type { SignIn } from "../../web/sign-in/sign-in.ts";
import type { Sources } from "../../web/sources.ts";
import { createAssistantRouter } from "./router.ts";

export function openRouter(sources: Sources, signIn: SignIn): RequestHandler {
  const context = {
    ...sources,
    runs: { ...sources.runs, start: signIn.runs.start },
    poll: createClusterReader(async (cluster) => withoutLogs(await sources.poll(cluster)), systemClock),
    metrics: allMetrics,
    publicUrl: signIn.publicUrl,
    timers: systemTimers,
  };
  return createAssistantRouter(context, signIn);
}
