import { describe, expect, it } from "@jest/globals";
import { mountStatus } from "../../../src/actions/checks/mount-status.ts";
import { oldestRequests } from "../../../src/actions/checks/oldest-requests.ts";
import { certificateWithDates } from "../../../src/sandbox/vault/der.ts";
import { policyRuleOf } from "../../../src/vault/response-failure.ts";
import { evaluatePolicy } from "../../support/contracts/evaluate-policy.ts";
import { DAY, failure, pki } from "../../diagnosis/clients/fake-vault.ts";
import { NOW } from "../../diagnosis/cluster-state.ts";
import { textWith } from "../../support/text-matchers.ts";

const TABLES = {
  "sys/mounts": { "pki/": { type: "pki", accessor: "p" }, "team/db/": { type: "database", accessor: "d" } },
  "sys/auth": { "k8s/": { type: "kubernetes", accessor: "k" }, "approle/": { type: "approle", accessor: "a" } },
  "sys/namespaces": { keys: [] },
};

async function run(check, mount, more) {
  const responses = { ...TABLES, ...more };
  const requested = [];
  const respond = (endpoint) => {
    if (endpoint.query?.help !== undefined) throw failure("not-found", "unsupported path", 404);
    const found = responses[endpoint.path] ?? new Error(`nobody answers ${endpoint.path}`);
    if (!endpoint.path.match(/\/(?:issuers|crl\/der)$/u)) requested.push(policyRuleOf({ method: "GET", ...endpoint }));
    if (found instanceof Error) throw found;
    return found;
  };
  const node = {
    read: async (endpoint) =>
      endpoint.response.parse(endpoint.path === "sys/in-flight-req" ? respond(endpoint) : { data: respond(endpoint) }),
    stream: async (endpoint) => ({ body: [respond(endpoint)] }),
    health: async () => ({ hasVaultOnlyKeys: !("sys/namespaces" in (more ?? {})) }),
  };
  const context = { cluster: { activeNode: async () => node }, clock: { now: () => NOW }, signal: AbortSignal.any([]) };
  const result = await check.read(context, { mount });
  return { ...result, uncovered: evaluatePolicy(check.policy, requested).uncovered };
}

describe("vault.mount-status", () => {
  const config = (until) => ({
    "auth/k8s/config": {
      kubernetes_host: "https://admin:hunter2@api.example:6443",
      kubernetes_ca_cert: certificateWithDates("ca", 0, until),
    },
  });
  const locked = (mount_accessor) => ({
    "sys/locked-users": { by_namespace: [{ mount_accessors: [{ mount_accessor, counts: 2 }] }] },
  });

  it.each([
    ["pki", pki("pki/", { roles: { web: { ttl: 60 } } }), { cause: "" }],
    ["pki/issue/web", pki("pki/", { ends: -DAY }), { cause: "issuer", mount: "pki/" }],
    ["pki", { "pki/issuers": failure("not-found") }, { finding: textWith("pki/", "no default issuer") }],
    [" /v1/auth/k8s/login ", config(NOW + DAY), { mount: "auth/k8s/", cause: "", backend: "api.example:6443" }],
    ["k8s", config(NOW - DAY), { cause: "backend-ca" }],
    ["k8s", { "auth/k8s/config": failure("denied") }, { cause: "", unchecked: ["auth/k8s/config"] }],
    ["approle", locked("a"), { finding: "auth/approle/ has locked out 2 users after failed logins." }],
    ["approle", locked("another"), { cause: "" }],
    ["pk", {}, { cause: "not-mounted" }],
    ["auth_k8s/", config(NOW + DAY), { mount: "auth/k8s/", cause: "" }],
    ["pki", { "sys/mounts": failure("denied") }, { cause: "", unchecked: ["sys/mounts"] }],
  ])("reads %s within its policy (case %#)", async (mount, responses, expected) => {
    expect(await run(mountStatus, mount, responses)).toMatchObject({ ...expected, uncovered: [] });
  });
});

describe("vault.oldest-requests", () => {
  // The node's clock is wrong by years, and the check must not depend on it.
  const since = (seconds, path, client_id = "one") => ({
    start_time: new Date(1e12 - seconds * 1000).toISOString(),
    request_path: `/v1/${path}`,
    client_id,
  });
  const requests = {
    "sys/in-flight-req": Object.fromEntries(
      [
        since(0, "sys/in-flight-req"),
        since(900, "sys/monitor"),
        since(44, "team/db/creds/app"),
        since(9, "team/db/creds/app", "two"),
        since(1, "team/db/creds/app"),
        since(6, "auth/k8s/login"),
      ].entries(),
    ),
  };

  it.each([
    ["", { mount: "team/db/", stuck: 2, callers: 2, oldest: "44s" }],
    ["k8s", { mount: "auth/k8s/", stuck: 1 }],
    ["pki", { mount: "", stuck: 0 }],
  ])("finds what hangs at '%s', by the node's clock and without streams", async (mount, expected) => {
    expect(await run(oldestRequests, mount, requests)).toMatchObject(expected);
  });

  it.each([
    ["db/creds/app", "", { mount: "eu/db/", candidates: [] }],
    ["db/creds/app", "eu/db", { mount: "eu/db/", stuck: 1 }],
    ["pki/issue/app", "", { candidates: ["pki/", "eu/pki/"] }],
    ["pki/issue/app", "eu/pki", { mount: "eu/pki/", stuck: 1 }],
    ["eu/pki/issue/app", "", { mount: "eu/pki/", candidates: [] }],
    ["eu/pki/issue/app", "pki", { stuck: 0 }],
  ])("allows for a namespace in the header of %s, when queried for '%s'", async (path, mount, expected) => {
    const responses = {
      "sys/in-flight-req": { own: since(0, "sys/in-flight-req"), other: since(44, path) },
      "sys/namespaces": { keys: ["eu/"] },
      "eu/sys/namespaces": { keys: [] },
      "eu/sys/mounts": { "pki/": { type: "pki", accessor: "q" }, "db/": { type: "database", accessor: "e" } },
      "eu/sys/auth": {},
    };
    expect(await run(oldestRequests, mount, responses)).toMatchObject(expected);
  });
});
