/* The API behind `status`, `why`, `changes`, `expiry` and `silence`. */
import type { RequestHandler, Router } from "express";
import { z } from "zod";
import type { ClusterSilences } from "../alerting/cluster-silences.ts";
import type { Reporter } from "../diagnosis/reports/reporter.ts";
import { clusterNames } from "../vocabulary/cluster-names.ts";
import { findSecret } from "../lib/secret.ts";
import type { Actor } from "../people/access/person.ts";
import { identify, refuse, refuseUnknownCluster } from "./api-access.ts";
import { redactTexts } from "./redact-run.ts";
import type { WebOptions } from "./routes/web.ts";
import type { SignIn } from "./sign-in/sign-in.ts";

export type ClusterRouteOptions = Pick<WebOptions, "clusters" | "leftOut"> & {
  readonly signIn: SignIn;
  readonly reporter: Reporter;
  /** The returned methods check the person's role themselves. */
  readonly silencesOf: (by: Actor) => ClusterSilences;
};

const ReportRequest = z.object({ cluster: z.string().optional(), query: z.string().default("") });

const NewSilence = z.object({
  cluster: z.string(),
  node: z.string().optional(),
  alert: z.string().optional(),
  labels: z.array(z.string()).optional(),
  all: z.boolean().optional(),
  for: z.string(),
  reason: z.string(),
});

const Removal = z.object({ id: z.string() });

export function addClusterRoutes(router: Router, options: ClusterRouteOptions): void {
  const { clusters, leftOut, reporter } = options;
  router.get("/clusters", (_request, response) => void response.json(clusterNames(clusters(), leftOut?.())));
  for (const [kind, report] of Object.entries(reporter)) router.get(`/reports/${kind}`, sendReports(options, report));
}

/** These routes admit a person without a role too, because a silence's own refusal says which role it needs. */
export function addSilenceRoutes(router: Router, options: ClusterRouteOptions): void {
  router.get(
    "/silences",
    sendSilenceResult(options, async ({ list }) => await list()),
  );
  router.post(
    "/silences",
    sendSilenceResult(options, async ({ add }, body) => {
      const { data } = NewSilence.safeParse(body);
      return data && (await add(data));
    }),
  );
  router.post(
    "/silences/remove",
    sendSilenceResult(options, async ({ remove }, body) => {
      const { data } = Removal.safeParse(body);
      return data && (await remove(data.id));
    }),
  );
}

function sendReports(options: ClusterRouteOptions, report: Reporter[keyof Reporter]): RequestHandler {
  return async (request, response) => {
    const { data } = ReportRequest.safeParse(request.query);
    if (data === undefined) return refuse(response, 400, "the request takes at most one cluster and one query");
    const { cluster, query } = data;
    if (findSecret(query) !== undefined) return refuse(response, 400, "that looks like a secret, so rotate it");
    const wanted = options.clusters().filter(({ name }) => cluster === undefined || name === cluster);
    if (wanted.length === 0) return refuseUnknownCluster(response);
    response.json(redactTexts(await Promise.all(wanted.map(async (each) => await report(each, query)))));
  };
}

/** `call` gives undefined for a body that it cannot read. */
function sendSilenceResult(
  { signIn, silencesOf }: ClusterRouteOptions,
  call: (silences: ClusterSilences, body: unknown) => Promise<{ readonly ok: boolean } | undefined>,
): RequestHandler {
  return async (request, response) => {
    const result = await call(silencesOf(await identify(signIn, request)), request.body);
    if (result === undefined) refuse(response, 400, "the request lacks a field of the silence, or one is no text");
    else response.status(result.ok ? 200 : 409).json(redactTexts(result));
  };
}
