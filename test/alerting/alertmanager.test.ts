import { readFile } from "node:fs/promises";
import { createServer } from "node:https";
import { afterEach, describe, expect, it } from "@jest/globals";
import type { AlertmanagerClient } from "../../src/alerting/alertmanager.ts";
import { createMatcherPredicate, type Matcher } from "../../src/alerting/silence.ts";
import { openAlertmanager } from "../../src/app/open-alertmanager.ts";
import { AlertmanagerApi } from "../../src/config/sections/alertmanager-api.ts";
import { createCertificateAuthority } from "../../src/demo/openbao/certificates.ts";
import { describeWith } from "../support/real.ts";
import { temporaryDirectory } from "../support/temporary-directory.ts";
import { json, startRawServer } from "../vault/raw-server.ts";

const CANARY = "not-the-form-of-any-secret-0001";
const WANTED = {
  matchers: [{ name: "vault_cluster", operator: "=", value: "prod" }],
  startsAt: 0,
  endsAt: 60_000,
  createdBy: "alice",
  comment: "repair",
} as const;

const opened: AlertmanagerClient[] = [];
afterEach(() => {
  for (const client of opened.splice(0)) client.close();
});

function clientOf(urls: readonly string[], more: object = {}): AlertmanagerClient {
  const client = openAlertmanager(AlertmanagerApi.parse({ urls, timeout: "20s", ...more }), { env: { CANARY } });
  opened.push(client);
  return client;
}

async function stoppedAddress(): Promise<string> {
  await using server = await startRawServer(json(200, []));
  return server.address;
}

type Handler = Parameters<typeof startRawServer>[0];

describe("the client of Alertmanager", () => {
  it("makes the silence at the next address when nothing listens at the first", async () => {
    await using second = await startRawServer(json(200, { silenceID: "a-1" }));
    const client = clientOf([await stoppedAddress(), `${second.address}/prefix/`]);
    expect(await client.create(WANTED)).toEqual({ outcome: "made", id: "a-1" });
    expect(second.received).toMatchObject([{ method: "POST", url: "/prefix/api/v2/silences" }]);
  });

  it.each<{ name: string; handle: Handler }>([
    { name: "breaks the connection", handle: (response) => void response.destroy() },
    { name: "is behind a proxy that says 504", handle: json(504, {}) },
    { name: "answers with something else", handle: json(200, {}) },
  ])("makes no second silence when the first address $name", async ({ handle }) => {
    await using first = await startRawServer(handle);
    await using second = await startRawServer(json(200, { silenceID: "a-1" }));
    expect(await clientOf([first.address, second.address]).create(WANTED)).toMatchObject({ outcome: "unknown" });
    expect(second.received).toEqual([]);
  });

  it("begins with the address that responded last", async () => {
    await using first = await startRawServer(json(503, {}));
    await using second = await startRawServer(json(200, []));
    const client = clientOf([first.address, second.address]);
    await client.list();
    await client.expire("a-1");
    expect([first.received.length, second.received.at(-1)?.url]).toEqual([1, "/api/v2/silence/a-1"]);
  });

  it("names every address and its cause when none responds, and follows no redirect", async () => {
    await using target = await startRawServer(json(200, []));
    await using first = await startRawServer(json(302, {}, { location: target.address }));
    await using second = await startRawServer(json(401, {}));
    await expect(clientOf([first.address, second.address]).list()).rejects.toThrow(
      new RegExp(`at ${first.address}: it redirects .* Nor at ${second.address}: it denied access`, "u"),
    );
    expect(target.received).toEqual([]);
  });

  it.each([
    { auth: { token: { env: "CANARY" } }, header: `Bearer ${CANARY}` },
    { auth: { basicAuth: { username: "sw", password: { env: "CANARY" } } }, header: `Basic ${btoa(`sw:${CANARY}`)}` },
  ])("sends its credentials, and does not repeat them from a proxy's echo (%#)", async ({ auth, header }) => {
    await using server = await startRawServer((response, request) =>
      json(400, request.headers.authorization)(response, request),
    );
    const created = await clientOf([server.address], auth).create(WANTED);
    expect(server.received[0]?.headers.authorization).toBe(header);
    expect(created).toEqual({ outcome: "not-made", why: expect.stringMatching(/\(400\): "\w+ <redacted>";/u) });
  });
});

describeWith(["openssl"], "the client of an Alertmanager with TLS", () => {
  it("trusts only the configured authority, and shows its own certificate", async () => {
    await using directory = await temporaryDirectory();
    const { caFile, issue } = await createCertificateAuthority(directory.path, "alertmanager");
    const [its, ours] = [await issue("alertmanager"), await issue("sealwatch")];
    const tls = { cert: await readFile(its.certFile), key: await readFile(its.keyFile), requestCert: true };
    const shown: unknown[] = [];
    await using server = await startRawServer(
      json(200, []),
      (listener) =>
        createServer({ ...tls, rejectUnauthorized: false }, listener).on("secureConnection", (socket) =>
          shown.push(socket.getPeerCertificate().subject?.CN),
        ),
      "https",
    );
    await expect(clientOf([server.address]).list()).rejects.toThrow("set alertmanager.api.caFile");
    expect(await clientOf([server.address], { caFile, ...ours }).list()).toEqual([]);
    expect(shown).toContain("sealwatch");
  });
});

describe("a matcher", () => {
  it.each<[Matcher["operator"], string, string, boolean]>([
    ["=", "prod", "prod", true],
    ["=", "", "prod", false],
    ["!=", "prod", "", true],
    ["=~", "prod|stage", "stage", true],
    ["=~", "prod|stage", "production", false],
    ["=~", String.raw`(?i)VAULT\-\d`, "vault-1", true],
    ["!~", "prod.*", "production", false],
    ["!~", "prod.*", "stage", true],
    ["!~", "(?P<go>only)", "stage", true],
    ["!~", "(open", "stage", false],
    ["=~", "(a+)+b", "a".repeat(60), false],
  ])("%s%s on %s is %s", (operator, pattern, value, wanted) => {
    expect(createMatcherPredicate()({ name: "label", operator, value: pattern }, value)).toBe(wanted);
  });
});
