import { writeFile } from "node:fs/promises";
import { connect } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { afterAll, beforeAll, describe, expect, it } from "@jest/globals";
import type { Router } from "express";
import { startReadyApp } from "../../../src/app/app.ts";
import { silentLogger } from "../../../src/lib/logger.ts";
import { createWebRouter } from "../../../src/web/router.ts";
import type { WebOptions } from "../../../src/web/routes/web.ts";
import { findRoute, ROUTES } from "../../../src/web/server/routes.ts";
import { createSignInRouter } from "../../../src/web/sign-in/router.ts";
import { writeSettings } from "../../app/settings-files.ts";
import { HASH, PASSWORD } from "../../config/web-files.ts";
import { settingsOf } from "../../support/program/settings.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { examplePath } from "../example-path.ts";

const stack = new AsyncDisposableStack();
afterAll(async () => await stack.disposeAsync());

type Sender = {
  readonly headers?: Readonly<Record<string, string>>;
  readonly version?: string;
  readonly from?: string;
};
type Server = (line: string, sender?: Sender) => Promise<number>;

const TOKENS = { VIEWER: `swp_${"1a".repeat(24)}`, RESPONDER: `swp_${"2b".repeat(24)}` };

/** The whole program. The function that it returns sends one request as written, and gives the status. */
async function start(config: (directory: string) => Promise<object> | object, allowedHosts = ""): Promise<Server> {
  const { path } = stack.use(await temporaryDirectory());
  const env = { ...TOKENS, KEY: "k".repeat(40) };
  const files = await writeSettings(path, { exporter: { collectors: ["node"] }, ...(await config(path)) });
  const app = await startReadyApp({
    settings: await settingsOf(files.file, env),
    env,
    logger: silentLogger,
    flags: { allowedHosts },
  });
  stack.defer(app.stop);
  const { host, port } = new URL(app.address);
  return async (line, { headers, version = "1.1", from = "127.0.0.1" } = {}) => {
    const socket = connect({ host: "127.0.0.1", port: Number(port), localAddress: from });
    const head = Object.entries({ Host: host, Connection: "close", ...headers }).map((pair) => pair.join(": "));
    socket.write([`${line} HTTP/${version}`, ...head, "", ""].join("\r\n"));
    return Number((await text(socket)).split(" ")[1]);
  };
}

const [RUNS, RELOAD, DEBUG] = ["GET /runs", "POST /-/reload", "GET /probe?target=prod&debug=true"];
const PROXIED = { "X-Forwarded-For": "192.0.2.7" };

async function statuses(server: Server, sender?: Sender): Promise<readonly number[]> {
  return await Array.fromAsync(
    ["GET /", RUNS, RELOAD, DEBUG, "GET /exporter"],
    async (line) => await server(line, sender),
  );
}

describe("without sign-in", () => {
  let server: Server;
  beforeAll(async () => {
    server = await start(() => ({}), "Watch.example.net, https://second.example.net:8443/ *.tools.example.net");
  });

  it.each(["127.0.0.1:9410", "localhost:8080", "LOCALHOST", "[::1]:1"])("trusts loopback as %s", async (Host) => {
    expect(await statuses(server, { headers: { Host } })).toEqual([200, 200, 200, 200, 200]);
  });

  it.each<[string, Sender]>([
    ["X-Forwarded-For", { headers: { "X-Forwarded-For": "127.0.0.1" } }],
    ["X-Forwarded-Proto", { headers: { "X-Forwarded-Proto": "https" } }],
    ["Forwarded", { headers: { Forwarded: "for=192.0.2.7" } }],
    ["X-Real-IP", { headers: { "X-Real-IP": "192.0.2.7" } }],
    ["Via", { headers: { Via: "1.1 proxy" } }],
    ["the public name", { headers: { Host: "watch.example.net" } }],
    ["the host's address", { headers: { Host: "192.0.2.1:9410" } }],
    ["HTTP/1.0", { version: "1.0" }],
    ["a mesh's address", { from: "127.0.0.6" }],
  ])("recognises a proxy on this host by %s, and gives it only the summary", async (_sign, sender) => {
    expect(await statuses(server, sender)).toEqual([200, 403, 403, 403, 403]);
  });

  it.each(["evil.example", "127.0.0.1.evil.example:9410", "localhost.evil.example", "eviltools.example.net"])(
    "refuses every page under the name %s, and still serves scrapes and probes",
    async (Host) => {
      for (const { path, access = "" } of ROUTES) {
        const isRefused = (await server(`GET ${examplePath(path)}`, { headers: { Host } })) === 421;
        expect([path, isRefused]).toEqual([path, !["scrape", "health", "token"].includes(access)]);
      }
      expect(await server(DEBUG, { headers: { Host } })).toBe(421);
    },
  );

  it.each(["watch.example.net.", "second.example.net", "a.tools.example.net:443", "sealwatch:9410", "[2001:db8::1]"])(
    "serves the overview under the name %s",
    async (Host) => expect(await server("GET /", { headers: { Host } })).toBe(200),
  );

  it("refuses every route that the list does not open, however its path is spelt", async () => {
    for (const { path } of ROUTES.filter(({ access }) => access === undefined || access === "operator")) {
      const plain = examplePath(path);
      const spellings = [plain, `${plain}/`, plain.toUpperCase(), `/${plain}`, `http://localhost${plain}`];
      const found = await Array.fromAsync(spellings, async (each) => await server(`GET ${each}`, { headers: PROXIED }));
      expect([path, found]).toEqual([path, [403, 403, 404, 404, 403]]);
    }
  });
});

it.each([
  ["https://watch.example.org", 403],
  ["http://watch.example.org/below", 403],
  ["http://localhost:8080", 200],
])("with the externalUrl %s, responds on loopback to a request for runs with %d", async (externalUrl, status) => {
  expect(await statuses(await start(() => ({ externalUrl })))).toEqual([200, status, 200, 200, 200]);
});

it("takes a password of the web configuration as a login", async () => {
  const server = await start(async (directory) => {
    const webConfigFile = join(directory, "web.yaml");
    await writeFile(webConfigFile, JSON.stringify({ basic_auth_users: { team: HASH } }));
    return { exporter: { collectors: ["node"], webConfigFile } };
  });
  const headers = { ...PROXIED, Host: "any.example.org", Authorization: `Basic ${btoa(`team:${PASSWORD}`)}` };

  expect(await statuses(server, { headers })).toEqual([200, 200, 200, 200, 200]);
  expect(await statuses(server)).toEqual([401, 401, 401, 401, 401]);
});

it("lets a viewer's token debug and a responder's reload, even if anonymous visitors read everything", async () => {
  const people = [
    { name: "dave", role: "viewer", token: { env: "VIEWER" } },
    { name: "erin", role: "responder", token: { env: "RESPONDER" } },
  ];
  const signIn = { sessionKey: { env: "KEY" }, anonymous: "everything" };
  const server = await start(() => ({ access: { people }, signIn }));
  const withToken = async (token: string) =>
    await statuses(server, { headers: { ...PROXIED, Authorization: `Bearer ${token}` } });

  expect(await withToken(`swp_${"3c".repeat(24)}`)).toEqual([200, 200, 403, 403, 403]);
  expect(await withToken(TOKENS.VIEWER)).toEqual([200, 200, 403, 200, 200]);
  expect(await withToken(TOKENS.RESPONDER)).toEqual([200, 200, 200, 200, 200]);
});

it("lists exactly the pages that have a handler", () => {
  const signIn = { publicUrl: "http://localhost", provider: {} };
  const options = { signIn, clock: { now: () => 0 }, logger: silentLogger };
  const pathsOf = ({ stack: layers }: Router): readonly string[] => layers.flatMap(({ route }) => route?.path ?? []);
  const handled = [
    ...pathsOf(createWebRouter(options as unknown as WebOptions)),
    ...pathsOf(createSignInRouter(options as never)).map((path) => `/sign-in${path}`.replace(/\/$/u, "")),
  ];
  const listed = ROUTES.filter(({ group }) => group === "pages").map(({ path }) => path);

  expect(new Set(handled)).toEqual(new Set(listed));
  // No route hides another one that has other access.
  for (const route of ROUTES) expect(findRoute(examplePath(route.path))).toBe(route);
});
