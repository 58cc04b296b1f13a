import { afterAll, beforeAll, describe, expect, it } from "@jest/globals";
import express from "express";
import { startReadyApp } from "../../src/app/app.ts";
import { silentLogger } from "../../src/lib/logger.ts";
import { actions, checks } from "../../src/actions/registry.ts";
import { createWebRouter } from "../../src/web/router.ts";
import { startHttpServer } from "../../src/web/server/server.ts";
import { offered } from "../support/offered-runbook.ts";
import { RUNBOOKS } from "../support/results/subjects.ts";
import { temporaryDirectory } from "../support/temporary-directory.ts";
import { fakeCluster, pollFakeCluster } from "../web/cluster-fixture.ts";
import { atGate, loaded, lockedOut, lostPeer, NIGHT, shownRuns } from "../web/runs.ts";
import { writeSettings } from "./settings-files.ts";

/** Every attribute whose value is a path or leads somewhere, whatever its name. */
const ADDRESS = /\s(?:(?:href|src|action|data-live)="|[\w-]+="(?=\/))(?<address>[^"]*)"/gu;

/** Serves sealwatch below a path, and 502 everywhere else. */
async function startProxy(target: string, path: string, strips: boolean) {
  const router = express.Router();
  router.use(path, async ({ url, originalUrl }, response) => {
    const upstream = await fetch(target + (strips ? url : originalUrl), { redirect: "manual" });
    response.status(upstream.status).type(upstream.headers.get("content-type") ?? "text");
    const location = upstream.headers.get("location");
    if (location !== null) response.location(location);
    response.send(await upstream.text());
  });
  router.use((_request, response) => void response.sendStatus(502));
  const { address, close } = await startHttpServer({ listen: "127.0.0.1:0", routers: [router] });
  return { address, [Symbol.asyncDispose]: close };
}

/** Follows every address of every page, and gives the status of each by its path below `path`. */
async function crawl(first: readonly string[], path: string): Promise<Record<string, number>> {
  const urls = new Set(first);
  const statuses: Record<string, number> = {};
  for (const url of urls) {
    const upstream = await fetch(url);
    const { pathname, search } = new URL(url);
    statuses[pathname.replace(path, "") + search] = upstream.status;
    for (const { groups } of (await upstream.text()).matchAll(ADDRESS)) {
      const found = new URL((groups?.["address"] ?? "").replaceAll("&amp;", "&"), url);
      if (found.origin === new URL(url).origin) urls.add(found.href);
    }
  }
  return statuses;
}

const WAYS = [
  { name: "a proxy that strips the path", strips: true, isDirect: false },
  { name: "a proxy that passes the path on", strips: false, isDirect: false },
  { name: "the port itself", strips: false, isDirect: true },
];

describe.each(["/tools/sealwatch", "/runbooks"])("the pages with %s in externalUrl", (path) => {
  // On loopback, so that the crawler may read everything without a sign-in.
  const externalUrl = `http://localhost:8080${path}/`;
  const stack = new AsyncDisposableStack();
  let pagesOfRuns: string;

  // Each crawl gets its own instance, because two crawls would exceed one instance's rate limit.
  async function startApp(): Promise<string> {
    const directory = stack.use(await temporaryDirectory());
    const files = await writeSettings(directory.path, { externalUrl, exporter: { collectors: ["node"] } }, RUNBOOKS);
    const app = await startReadyApp({ settings: await files.load(), env: {}, logger: silentLogger });
    stack.defer(app.stop);
    await (await fetch(`${app.address}/metrics`)).text();
    return app.address;
  }
  afterAll(async () => await stack.disposeAsync());

  it.each(WAYS)("lead to runbooks, scrapes and metrics by $name", async ({ strips, isDirect }) => {
    const program = await startApp();
    await using proxy = await startProxy(program, path, strips);

    const statuses = await crawl([isDirect ? program : proxy.address + path], path);

    expect(Object.entries(statuses).filter(([, status]) => status !== 200)).toEqual([]);
    expect(Object.keys(statuses)).toEqual(
      expect.arrayContaining([
        "/",
        "/metrics",
        "/exporter",
        "/exporter/probes/1",
        "/probe?target=prod/vault-0&debug=true",
        "/runbooks/sealed-node",
      ]),
    );
  });

  describe("of runs", () => {
    beforeAll(async () => {
      const shown = shownRuns(loaded(atGate));
      const router = createWebRouter({
        runs: {
          ...shown,
          get: async (id) => (id === "none" ? undefined : loaded(id === "R1" ? atGate : lockedOut)),
        },
        exportRun: async () => "",
        catalog: () => new Map([lostPeer.id, "sealed-node"].map((id) => [id, offered(lostPeer)])),
        summaries: { checks, actions },
        clusters: () => [fakeCluster("prod", ["vault-2"])],
        poll: pollFakeCluster,
        clock: { now: () => NIGHT },
      });
      const exporter = express.Router().get(["/metrics", "/exporter"], (_request, response) => void response.end());
      const server = await startHttpServer({ listen: "127.0.0.1:0", externalUrl, routers: [router, exporter] });
      stack.defer(server.close);
      pagesOfRuns = server.address;
    });

    it.each(WAYS)("lead to their exports, their runbook and their live data by $name", async ({ strips, isDirect }) => {
      await using proxy = await startProxy(pagesOfRuns, path, strips);
      const base = isDirect ? pagesOfRuns : proxy.address + path;

      const statuses = await crawl([`${base}/runs/none`, `${base}/runs/locked-out`], path);

      expect(Object.entries(statuses).filter(([, status]) => status !== 200)).toEqual([["/runs/none", 404]]);
      expect(Object.keys(statuses)).toEqual(
        expect.arrayContaining(["/runs/R1", "/runs/R1.json?version", "/runs/R1/export.md", "/runs/R1/export.json"]),
      );
    });
  });
});
