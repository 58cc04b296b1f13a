import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "@jest/globals";
import { renderPolicy } from "../../../src/vocabulary/vault-policy.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { createVaultCluster } from "../../../src/vault/create-cluster.ts";
import { pkiPolicy } from "../../../src/vault/endpoints/pki.ts";
import { call } from "../../cli/captured-io.ts";
import { clientsContract } from "../../support/contracts/clients.contract.ts";
import { startDrill } from "../../system/runbooks/drills/drill-fixture.ts";
import { describeOnBoth } from "../../support/real.ts";
import { startRelay } from "../../support/relay.ts";
import { write } from "../../system/outages/operator.ts";
import { addCanary, addToken, CANARY_VALUE, mountPki, reconfigure } from "./real-clients.ts";

describeOnBoth(["vault", "openbao", "openssl"], "what clients depend on", (product) => {
  const stack = new AsyncDisposableStack();
  let fixture, nodes, token, relay;
  const seeLine = async (pattern) =>
    await waitFor(String(pattern), async () => pattern.exec(await fixture.scrape())?.[0], { everyMs: 500 });

  beforeAll(async () => {
    fixture = stack.use(await startDrill({ product, nodes: 1 }, { runbooks: ["first-look"] }));
    const { cluster } = fixture;
    await mountPki(cluster, "pki", { ttl: "23h", roleTtl: "24h" });
    const open = async (rules) => {
      const opened = createVaultCluster(
        { name: "prod", product, nodes: cluster.nodes, tls: { caFile: cluster.caFile }, token: { env: "TOKEN" } },
        {
          identityMemory: { load: () => undefined, save: () => {} },
          env: { TOKEN: await cluster.createToken(renderPolicy(rules)) },
        },
      );
      stack.defer(opened.close);
      return opened.nodes[0];
    };
    const unrelated = [{ path: "sys/mounts", capabilities: ["read"] }];
    nodes = { printed: await open(pkiPolicy("pki/")), bare: await open(unrelated) };
    await mountPki(cluster, "other-ca", { ttl: "400h", roleTtl: "1h" });
    token = await addToken(cluster, "768h");
    relay = stack.use(await startRelay(cluster.nodes[0].address));
    await reconfigure(fixture, {
      address: relay.address,
      tokens: [{ name: "shop", accessor: token.accessor }],
      canaries: [await addCanary(fixture)],
    });
  }, 240_000);
  afterAll(async () => await stack.disposeAsync());

  clientsContract(() => nodes);

  it("are listed by date, and the role that cannot issue is named", async () => {
    const { expiries } = JSON.parse(await fixture.terminal("expiry", "--json"));
    const dates = expiries.map(({ expires }) => expires);

    expect(dates).toEqual(dates.toSorted());
    expect(expiries.map(({ dependency, subject }) => `${dependency} ${subject}`)).toEqual(
      expect.arrayContaining(["role pki/", "issuer other-ca/", "crl pki/", "token shop", "certificate client-address"]),
    );
    expect(await fixture.terminal("status")).toMatch(/PROBLEM .* pki\/[^]*role web of pki\/ cannot issue since/u);
    await seeLine(/sealwatch_problem\{.*pki-expiry-imminent.*\} 1/u);
    await seeLine(/sealwatch_expiry_timestamp_seconds\{.*dependency="token".*subject="shop"/u);
  });

  it("need no new right: doctor only says what more it could see", async () => {
    const report = await fixture.terminal("doctor");

    expect(report.replaceAll(/\s+/gu, " ")).toMatch(
      /ok +clients .*CRLs of other-ca\/, list them in clients.pkiMounts/iu,
    );
    expect(await fixture.scrape()).not.toMatch(/^sealwatch_collector_success\{.*"problems".*\} 0/mu);
  });

  it("are tried by the canary, which leaves no token and keeps no value", async () => {
    await seeLine(/sealwatch_canary_success\{.*\} 1/u);
    await write(fixture.cluster, "sys/policies/acl/canary", { policy: 'path "none" { capabilities = ["read"] }' });
    await seeLine(/sealwatch_problem\{.*canary-failing.*\} 1/u);

    const leases = "sys/leases/lookup/auth/approle/login?list=true";
    await waitFor("no token of the canary", async () =>
      (await fixture.cluster.call(fixture.cluster.nodes[0], "GET", leases)).statusCode === 404 ? true : undefined,
    );
    const status = await fixture.terminal("status", "--login");
    expect(status).toContain("cannot read secret/canary on client-address");
    expect([status, fixture.log(), await fixture.scrape()].join()).not.toContain(CANARY_VALUE);
  });

  it("include a token that has come to its end", async () => {
    await token.end();
    const file = join(fixture.directory, "alone.yaml");
    const clients = { tokens: [{ name: "shop", accessor: token.accessor }] };
    const entry = { name: "prod", nodes: [{ name: "vault-0", address: fixture.cluster.nodes[0].address }], clients };
    const config = { clusters: [{ ...entry, tls: { caFile: fixture.cluster.caFile }, token: { env: "VAULT" } }] };
    await writeFile(file, JSON.stringify({ ...config, store: { path: join(fixture.directory, "alone.db") } }));

    expect((await call(["expiry", "--config", file], fixture.env)).out).toMatch(/^- +gone +prod +token shop$/mu);
  });

  it("include the address that clients use", async () => {
    expect(await fixture.scrape()).not.toMatch(/sealwatch_problem\{.*balancer-down/u);
    relay[Symbol.dispose]();

    expect(await seeLine(/sealwatch_problem\{.*balancer-down.*\} 1/u)).toContain('vault_node="client-address"');
  });
});
