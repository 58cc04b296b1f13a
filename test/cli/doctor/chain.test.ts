import { describe, expect, it } from "@jest/globals";
import { stringify } from "yaml";
import { systemClock } from "../../../src/app/system.ts";
import { checkAlertChain } from "../../../src/cli/doctor/chain/check-chain.ts";
import { Config } from "../../../src/config/schema.ts";
import { startSlackStandIn } from "../../support/slack/stand-in.ts";
import { startIssuer } from "../../people/identity/issuer.ts";
import { json, startRawServer } from "../../vault/raw-server.ts";

const env = { KEY: "canary" };
const token = { env: "KEY" };

async function evaluate(sections, testAlert = false) {
  const config = Config.parse({ clusters: [{ name: "prod" }], store: { path: "/not/there.db" }, ...sections });
  const wanted = testAlert ? { report: () => {}, signal: new AbortController().signal } : undefined;
  const verdicts = await checkAlertChain(config, { env, clusters: ["prod"], testAlert: wanted });
  return verdicts.map(({ level, rule, seen, fix }) => `${level} ${rule}: ${seen}${fix ? ` → ${fix}` : ""}`);
}

const matching = (...forms) => forms.map((form) => expect.stringMatching(form));

async function stoppedAddress() {
  await using server = await startRawServer(json(200, {}));
  return server.address;
}

it("says nothing of what is not configured", async () => {
  expect(await evaluate({})).toEqual([]);
});

it("has one problem for each service that is stopped", async () => {
  const url = await stoppedAddress();
  const onCall = (schedule) => ({ name: schedule, onCall: { service: "pagerduty", schedule, url, token } });
  const sections = {
    prometheus: { url },
    alertmanager: { token, api: { urls: [url, `${url}/second`] } },
    slack: { botToken: token, appToken: token, channel: "C0VAULT", apiUrl: `${url}/api/` },
    access: {
      oidc: { issuer: url, audience: "a" },
      groups: [onCall("P1"), onCall("P2")],
      people: [{ name: "a", slack: "U1" }],
    },
  };
  expect(await evaluate(sections, true)).toEqual(
    ["prometheus", "silences", "slack", "oidc", "on-call"].map((rule) => expect.stringMatching(`^problem ${rule}: `)),
  );
});

it("names the channel that Slack does not know", async () => {
  const secrets = { botToken: "canary", appToken: "canary-app" };
  await using slack = await startSlackStandIn({
    users: [],
    channel: { id: "C0VAULT", name: "v" },
    ...secrets,
    clock: systemClock,
  });
  const section = { mode: "http", botToken: token, signingSecret: token, channel: "C0OTHER", apiUrl: slack.apiUrl };
  expect(await evaluate({ slack: section, externalUrl: "https://s.example" })).toEqual(
    matching(/^problem slack: channel C0OTHER: .*no such channel/u),
  );
});

it("accepts an issuer only under its own name", async () => {
  await using issuer = await startIssuer();
  const at = async (address) => await evaluate({ access: { oidc: { issuer: address, audience: "a" } } });
  expect(await at(issuer.address)).toEqual(matching(/^ok oidc/u));
  expect(await at(`${issuer.address}/`)).toEqual(matching(/^problem oidc: .*names the issuer/u));
});

it.each([
  { emails: ["Bob@example.com"], says: /^ok on-call: rota: bob$/u },
  { emails: ["eve@example.com"], says: /^warning .*only eve@example.com → add that email/u },
  { emails: [], says: /^warning .*nobody on call → .*escalation policy/u },
])("says who of $emails is on call", async ({ emails, says }) => {
  await using server = await startRawServer(
    json(200, { oncalls: emails.map((email) => ({ user: { email }, schedule: { id: "P1" } })) }),
  );
  const groups = [{ name: "rota", onCall: { service: "pagerduty", schedule: "P1", url: server.address, token } }];
  expect(await evaluate({ access: { groups, people: [{ name: "bob", email: "bob@example.com" }] } })).toEqual(
    matching(says),
  );
});

it.each([
  { cluster: "prod", says: /^ok .*scrapes sealwatch/u },
  { cluster: "stage", says: /^problem .*metrics of stage, but none of prod/u },
])("queries a query-only server for the metrics, here of $cluster", async ({ cluster, says }) => {
  const data = { resultType: "vector", result: [{ metric: { vault_cluster: cluster }, value: [1, "1"] }] };
  await using mimir = await startRawServer((response, request) =>
    (request.url.endsWith("/query") ? json(200, { status: "success", data }) : json(404, {}))(response, request),
  );
  expect(await evaluate({ prometheus: { url: mimir.address } })).toEqual(matching(says, /^ok .*rules not checked/u));
});

describe("an Alertmanager that hides its URLs", () => {
  const hook = { url: "<secret>", http_config: { authorization: { credentials: "<secret>" } } };
  const pager = { name: "pager", webhook_configs: [hook] };
  const ours = (name, more = {}) => ({ name, webhook_configs: [hook], ...more });
  /** The store is not there, so this is where a test alert that was allowed ends. */
  const ALLOWED = /^problem test-alert: not sent: the server's store/u;

  it.each([
    { has: "only sealwatch", receiver: ours("sealwatch"), fallback: "nobody", says: [/^ok .*routes all/u, ALLOWED] },
    { has: "a pager that our route bypasses", receiver: ours("sealwatch"), says: [/^warning .*pager/u, ALLOWED] },
    {
      has: "another name",
      receiver: ours("bot"),
      says: [/^warning .*pager, bot posts/u, /not known who would be notified/u],
    },
    { has: "a pager named after sealwatch", receiver: ours("sealwatch-pager"), says: [/^warning/u, /not known who/u] },
    {
      has: "the configured name",
      receiver: ours("bot"),
      api: { receiver: "bot" },
      fallback: "nobody",
      says: [/^ok .*receiver bot$/u, ALLOWED],
    },
    {
      has: "a pager in our receiver",
      receiver: ours("sealwatch", { pagerduty_configs: [{}] }),
      says: [/^ok/u, /notifies others too/u],
    },
    {
      has: "a pager behind our route",
      receiver: ours("sealwatch"),
      after: [{ receiver: "pager" }],
      says: [/^ok/u, /would also notify pager/u],
    },
    {
      has: "the operator's route",
      receiver: ours("vault/sw/sealwatch"),
      matchers: ['namespace="vault"', 'runbook!=""'],
      fallback: "nobody",
      says: [/^ok .*if Prometheus labels them namespace=vault$/u, ALLOWED],
    },
    {
      has: "a matcher of a new form",
      receiver: ours("sealwatch"),
      matchers: ["a in b"],
      says: [/routes cannot be read/u, /not known who/u],
    },
  ])("with $has", async ({ receiver, api, after = [], matchers = [], fallback = "pager", says }) => {
    const route = { receiver: fallback, routes: [{ receiver: receiver.name, matchers, continue: true }, ...after] };
    const status = { config: { original: stringify({ route, receivers: [{ name: "nobody" }, pager, receiver] }) } };
    await using server = await startRawServer((response, request) =>
      json(200, request.url.endsWith("status") ? status : [])(response, request),
    );
    const lines = await evaluate({ alertmanager: { token, api: { urls: [server.address], ...api } } }, true);
    expect(lines).toEqual(matching(/^ok silences/u, ...says));
    expect(server.received.filter(({ method }) => method === "POST")).toEqual([]);
  });
});

it("warns of personal tokens that have expired or will soon", async () => {
  const people = [-1, 13, 15].map((days) => ({
    name: `in${days}`,
    token,
    tokenExpires: new Date(Date.now() + days * 86_400_000).toISOString(),
  }));

  expect(await evaluate({ access: { people: [...people, { name: "never", token }] } })).toEqual(
    matching(/^warning sign-in: .*expired/u, /^warning sign-in: .*expires/u, /^ok sign-in/u),
  );
});
