import { once } from "node:events";
import { lstat, rm } from "node:fs/promises";
import { Router, type Request, type RequestHandler, type Response } from "express";
import express from "express";
import { toFailure } from "../../lib/failure.ts";
import type { Logger } from "../../lib/logger.ts";
import type { HealthAddress } from "./listen.ts";
import { createHttpServer } from "./node-server.ts";

export type Readiness = { readonly ready: true } | { readonly ready: false; readonly why: string };

export type LifecycleOptions = {
  readonly ready: () => Readiness;
  /** One line for each subsystem; default: none. */
  readonly parts?: (shown: { readonly withReasons: boolean }) => readonly string[];
  /** Whether the caller may read reasons and problems, which name people, hosts and files; default: anyone may. */
  readonly mayRead?: (request: Request, response: Response) => Promise<boolean>;
  /** Reloads everything and returns one line for each problem. A part with a problem stays as it was. */
  readonly reload: () => Promise<readonly string[]>;
};

/** `/-/healthy`, `/-/ready` and `POST` or `PUT /-/reload`, as in Prometheus' own programs. */
export function createLifecycleRouter(options: LifecycleOptions): Router {
  const router = createHealthRouter(options);
  router.route("/-/reload").post(reloadWith(options)).put(reloadWith(options)).all(refuseMethod);
  return router;
}

function createHealthRouter({ ready, parts = () => [], mayRead }: Omit<LifecycleOptions, "reload">): Router {
  const router = Router();
  router.get("/-/healthy", (_request, response) => sendText(response, 200, "healthy\n"));
  router.get("/-/ready", async (request, response) => {
    const readiness = ready();
    const first = readiness.ready ? "ready" : `not ready: ${readiness.why}`;
    const withReasons = (await mayRead?.(request, response).catch(() => false)) ?? true;
    const more =
      response.locals["isAnonymous"] === true ? ["log in to see the state of each part"] : parts({ withReasons });
    sendText(response, readiness.ready ? 200 : 503, `${[first, ...more].join("\n")}\n`);
  });
  return router;
}

function reloadWith({ reload, mayRead }: LifecycleOptions): RequestHandler {
  return async (request, response) => {
    if (isCrossSite(request)) {
      sendText(
        response,
        403,
        "cannot reload: the request came from another site's page; send the request without a browser\n",
      );
      return;
    }
    const problems = await reload();
    if (problems.length === 0) return sendText(response, 200, "reloaded\n");
    const shown =
      ((await mayRead?.(request, response)) ?? true)
        ? problems
        : ["sealwatch's log and `sealwatch config check` say why"];
    sendText(response, 500, `not everything was reloaded; the last good set stays:\n${shown.join("\n")}\n`);
  };
}

/** A GET must never change anything. */
function refuseMethod(_request: Request, response: Response): void {
  response.set("Allow", "POST, PUT");
  sendText(response, 405, "cannot reload with this method: send POST or PUT\n");
}

/** Another site can make a browser post here; these headers reveal that. Other clients send neither. */
function isCrossSite(request: Request): boolean {
  const site = request.get("Sec-Fetch-Site");
  if (site !== undefined && site !== "same-origin" && site !== "none") return true;
  const origin = request.get("Origin");
  return origin !== undefined && hostOf(origin) !== request.get("Host");
}

function hostOf(origin: string): string | undefined {
  return URL.canParse(origin) ? new URL(origin).host : undefined;
}

function sendText(response: Response, status: number, text: string): void {
  response.status(status).type("text/plain").end(text);
}

type HealthOptions = Pick<LifecycleOptions, "ready"> & {
  readonly address: HealthAddress;
  readonly logger: Logger;
};

/**
 * A second server that serves only `/-/healthy` and `/-/ready`, without TLS. It is for a kubelet or a container engine,
 * which has no client certificate and does not know the web configuration. If it cannot listen, that is logged and
 * sealwatch goes on.
 */
export async function startHealthServer({ address, ready, logger }: HealthOptions): Promise<{ close: () => void }> {
  const server = createHttpServer(express().disable("x-powered-by").use(createHealthRouter({ ready })));
  try {
    if ("path" in address) await removeStaleSocket(address.path);
    await once(server.listen(address), "listening");
    logger.info("answering health checks", address);
  } catch (error) {
    const advice = "give --health-listen or SEALWATCH_HEALTH_LISTEN a free port, or a path that can be written";
    logger.error(`cannot answer health checks; ${advice}`, { why: toFailure(error).message });
  }
  return { close: () => server.close().closeAllConnections() };
}

/** A process that was killed leaves its socket behind. */
async function removeStaleSocket(path: string): Promise<void> {
  const found = await lstat(path).catch(() => undefined);
  if (found?.isSocket() === true) await rm(path);
}
