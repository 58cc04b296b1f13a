import { readFileSync } from "node:fs";
import { createServer } from "node:https";
import { createServer as createTcpServer, type AddressInfo } from "node:net";
import { once } from "node:events";
import { describe, expect, it } from "@jest/globals";
import { createHttpCalls } from "../../../src/actions/adapters/http-calls.ts";
import { fillHttp, httpFact } from "../../../src/actions/own/http-request.ts";
import { openAlertmanager } from "../../../src/app/open-alertmanager.ts";
import { openPrometheus } from "../../../src/app/open-prometheus.ts";
import { systemClock } from "../../../src/app/system.ts";
import { loadConfig } from "../../../src/config/load.ts";
import { Config } from "../../../src/config/schema.ts";
import { createCertificateAuthority } from "../../../src/demo/openbao/certificates.ts";
import { silentLogger } from "../../../src/lib/logger.ts";
import { createServiceClient } from "../../../src/lib/wire/service-client.ts";
import { openIssuer, readJson } from "../../../src/people/identity/identity-service.ts";
import { readOnCall } from "../../../src/people/identity/schedules.ts";
import { createHttpProbes } from "../../../src/web/server/probes.ts";
import { fakeDisk } from "../../config/fake-disk.ts";
import { describeWith } from "../../support/real.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { inOrder } from "../../support/text-matchers.ts";
import { startTunnelProxy } from "../../support/tunnel-proxy.ts";
import { json, startRawServer } from "../../vault/raw-server.ts";
import { errorMessageOf } from "./clients.ts";

const CANARY = "canary/of+a-secret";
const signal = new AbortController().signal;
const clusters = [{ name: "prod", nodes: [{ name: "a", address: "https://a.example" }] }];
const parse = (sections: object) => Config.parse({ clusters, ...sections });
const callOf = (url: string, keys: object) => {
  const [call] = parse({ calls: [{ name: "a", description: "A", danger: "reading", http: { url, ...keys } }] }).calls;
  return fillHttp({ call, values: {} }, "call", call.http);
};

type SendRequest = (url: string, keys: object, env: Record<string, string>) => Promise<unknown>;

/** Each goes from the configuration's keys to one request. */
const WITH_LOGIN: Record<string, SendRequest> = {
  prometheus: async (url, keys, env) =>
    await openPrometheus(parse({ prometheus: { url, ...keys } }).prometheus, { env }, silentLogger).query("up", {
      signal,
    }),
  "alertmanager.api": async (url, keys, env) => {
    const { alertmanager } = parse({ alertmanager: { token: { env: "A" }, api: { urls: [url], ...keys } } });
    return await openAlertmanager(alertmanager.api, { env }).list();
  },
  "probes[]": async (url, keys, env) =>
    await createHttpProbes(parse({ probes: [{ name: "a", url, ...keys }] }).probes, systemClock, { env }).probe("a", {
      signal,
    }),
  "calls[]": async (url, keys, env) => await createHttpCalls({ env }).read(callOf(url, keys), { signal }),
};

const ALL: Record<string, SendRequest> = {
  ...WITH_LOGIN,
  "access.oidc": async (issuer, keys, env) => {
    const service = openIssuer(parse({ access: { oidc: { issuer, audience: "a", ...keys } } }).access.oidc, env);
    return await readJson(issuer, { service, what: "it", timeoutMs: 10_000 });
  },
  onCall: async (url, keys, env) => {
    const onCall = { service: "pagerduty", schedule: "P1", token: { env: "CANARY" }, url, ...keys };
    return await readOnCall(parse({ access: { groups: [{ name: "a", onCall }] } }).access.groups[0].onCall, {
      CANARY,
      ...env,
    });
  },
};

describe.each(Object.entries(WITH_LOGIN))("%s", (_section, send) => {
  it.each([
    { keys: { token: { env: "CANARY" } }, sent: { authorization: `Bearer ${CANARY}` } },
    {
      keys: { basicAuth: { username: "sw", password: { env: "CANARY" } } },
      sent: { authorization: `Basic ${btoa(`sw:${CANARY}`)}` },
    },
    {
      keys: { headers: { "X-Scope-OrgID": "team", "X-Api-Key": { env: "CANARY", prefix: "Key " } } },
      sent: { "x-scope-orgid": "team", "x-api-key": `Key ${CANARY}` },
    },
  ])("sends $sent, and repeats no secret from an echo", async ({ keys, sent }) => {
    await using server = await startRawServer((response, { headers }) => {
      response
        .writeHead(400)
        .end(`${JSON.stringify(headers)} ${"x-api-key" in headers ? encodeURIComponent(CANARY) : ""}`);
    });
    const message = await errorMessageOf(async () => await send(server.address, keys, { CANARY }));
    expect(server.received).toMatchObject([{ headers: sent }]);
    expect(message).not.toMatch(new RegExp(`canary|${btoa(`sw:${CANARY}`)}`, "u"));
  });

  it("uses the environment's proxy only if it is configured to", async () => {
    await using server = await startRawServer(json(200, {}));
    await using proxy = await startTunnelProxy();
    await errorMessageOf(async () => await send(server.address, {}, { HTTP_PROXY: proxy.host }));
    expect(proxy.tunnels).toHaveLength(0);
    await errorMessageOf(async () => await send(server.address, { proxy: "environment" }, { HTTP_PROXY: proxy.host }));
    expect([proxy.tunnels.length, server.received.length]).toEqual([1, 2]);
  });
});

describeWith(["openssl"], "every outside service", () => {
  it("is reached with its CA, client certificate and proxy, and names what is missing", async () => {
    await using directory = await temporaryDirectory();
    const { caFile, issue } = await createCertificateAuthority(directory.path, "services");
    const [its, ours] = [await issue("server"), await issue("sealwatch")];
    const tls = { ca: readFileSync(caFile), cert: readFileSync(its.certFile), key: readFileSync(its.keyFile) };
    const create = (listener) => createServer({ ...tls, requestCert: true }, listener);
    for (const [section, send] of Object.entries(ALL)) {
      await using server = await startRawServer(json(200, {}), create, "https");
      await using proxy = await startTunnelProxy("ops:right");
      const message = async (keys: object, password = "right") =>
        await errorMessageOf(
          async () => await send(server.address, keys, { PROXY: `http://ops:${password}@${proxy.host}` }),
        );
      const whole = { caFile, certFile: ours.certFile, keyFile: ours.keyFile, proxy: { env: "PROXY" } };

      expect(await message({})).toContain(section === "probes[]" ? "unknown CA" : `set ${section}.caFile`);
      expect(await message({ caFile })).toContain("wants a valid client certificate");
      expect(await message(whole, "canary")).toMatch(/^(?!.*canary).*\(407\); check the proxy, and \S+\.proxy/u);
      expect(server.received).toHaveLength(0);
      await message(whole);
      expect([proxy.tunnels.length, server.received.length]).toEqual([1, 1]);
    }
  }, 30_000);
});

describe("an error", () => {
  it.each([
    { body: "no org id\n", says: inOrder("401", '"no org id"', "prometheus.headers", "X-Scope-OrgID") },
    { body: '{"error":{"message":"Key expired"}}', says: '(401): "Key expired"; check prometheus.token' },
    { body: "<html><title>Sign in</title><body>…", says: '(401): "Sign in"; ' },
    { body: "tenant 1 has used 10 of 10", says: '"tenant <redacted> has used 10 of 10"' },
    { body: "", says: "denied access (401); " },
  ])("gives the server's reason in $body", async ({ body, says }) => {
    await using server = await startRawServer((response) => void response.writeHead(401).end(body));
    await expect(ALL["prometheus"](server.address, { headers: { "X-Team": "1" } }, {})).rejects.toThrow(says);
  });
});

describe("a request counts as not sent", () => {
  const post = async (url: string, keys = {}, timeoutMs = 10_000) =>
    await createServiceClient(keys, { section: "a" }).send({ method: "POST", url, timeoutMs, maxBytes: 1000 });

  it("if it times out during the TLS handshake", async () => {
    const unresponsive = createTcpServer((socket) => socket.resume().on("error", () => {})).listen(0, "127.0.0.1");
    await once(unresponsive, "listening");
    const url = `https://127.0.0.1:${(unresponsive.address() as AddressInfo).port}`;
    await expect(post(url, {}, 200)).rejects.toMatchObject({ reason: "timeout", isUnsent: true });
    unresponsive.close();
  });

  it("if the proxy refuses, and not if the server drops it behind the proxy", async () => {
    await using server = await startRawServer((response) => void response.destroy());
    await using strict = await startTunnelProxy("ops:right");
    await using open = await startTunnelProxy();
    await expect(post(server.address, { proxy: `http://${strict.host}` })).rejects.toMatchObject({ isUnsent: true });
    expect(server.received).toHaveLength(0);
    await expect(post(server.address, { proxy: `http://${open.host}` })).rejects.toMatchObject({ isUnsent: false });
    expect(server.received).toHaveLength(1);
  });
});

it("an approval is bound to a call's login and proxy, and to nothing new without them", () => {
  const url = "https://a.example/";
  expect(httpFact(callOf(url, {}))).toStrictEqual({ method: "GET", url, headers: {}, body: null });
  const keys = { token: { env: "A" }, proxy: "environment" };
  expect(httpFact(callOf(url, keys))).toMatchObject(keys);
});

it.each([
  ["headers: { X-Api-Key: canary }", "never holds a secret"],
  ["headers: { Host: a }", "sets this header itself"],
  ["headers: { X-Scope-OrgID: 12 }", "must be text"],
  ["token: { env: A }, headers: { authorization: { env: A } }", "remove one of them"],
  ["token: { env: A }, basicAuth: { username: a, password: { env: A } }", "remove one of them"],
  ["certFile: /a.pem", "both certFile and keyFile"],
  ["proxy: proxy.example:3128", "an address like http://"],
  ["proxy: 'http://ops:canary@proxy.example'", "keep the whole address as a secret"],
  ["proxy: { env: UNSET }", "variable UNSET"],
  ["headers: { X-Api-Key: { file: /missing } }", "no such file"],
])("the configuration explains %s", async (keys, says) => {
  const text = `clusters: ${JSON.stringify(clusters)}\nprometheus: { url: "https://p.example", ${keys} }`;
  const loading = await loadConfig({ file: "c.yaml", env: { A: "a" }, readers: fakeDisk({ "c.yaml": text }) });
  const messages = (loading.ok ? loading.warnings : loading.findings).map(({ message }) => message);
  expect(messages).toEqual([expect.stringContaining(says)]);
  expect(messages.join()).not.toContain("canary");
});
