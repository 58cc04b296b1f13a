/* Outages in which every node is healthy. They share a cluster, and the first three begin together. */
import { afterAll, beforeAll, expect, it, jest } from "@jest/globals";
import { waitFor } from "../../../../src/demo/wait-for.ts";
import { reconfigure, writeClients } from "../../../diagnosis/clients/real-clients.ts";
import { describeOnBoth } from "../../../support/real.ts";
import { every } from "../../outages/application.ts";
import { startClients } from "../../outages/clients.ts";
import { write } from "../../outages/operator.ts";
import { runDrill } from "./run-drill.ts";
import { startDrill } from "./drill-fixture.ts";
import { endDrill } from "./record.ts";

jest.setTimeout(400_000);

describeOnBoth(["vault", "openbao", "openssl", "postgresql"], "clients-failing on a real cluster", (product) => {
  const stack = new AsyncDisposableStack();
  let fixture, clients, node, cures, shop;

  const seeProblem = async (name, mount = "") =>
    await waitFor(
      `${name} ${mount}`,
      async () =>
        (await fixture.scrape())
          .split("\n")
          .find((line) => line.startsWith("sealwatch_problem{") && line.includes(`"${name}"`) && line.includes(mount)),
      { timeoutMs: 180_000, everyMs: 2000 },
    );
  const logIn = async () =>
    (await write(fixture.cluster, "auth/token/create", { policies: ["shop"], ttl: "99h" })).auth;

  /** Runs the drill, and returns the task that the person read before `cure`. */
  async function drill({ beginning, cure, request, ...story }) {
    let read = "";
    const fix = async ({ loaded: { run } }) => {
      read = [run.phase.text, ...run.phase.commands].join("\n");
      await cure();
    };
    const carried = await runDrill(fixture, beginning, { fix });
    expect({ result: carried.ended.run.result, read }).toEqual({ result: "resolved", read });
    expect(await request(node)).toBe(200);
    const usual = { cluster: "1 node; PostgreSQL", begun: "alert", verified: "the client's request succeeds" };
    await endDrill(fixture, carried, { ...usual, ...story });
    return read;
  }
  const alertOn = (mount) => ({ alert: "VaultMountFailing", labels: { mount, runbook: "clients-failing" } });

  beforeAll(async () => {
    const runbooks = ["first-look", "clients-failing"];
    const started = stack.use(await startDrill({ product, nodes: 1 }, { runbooks, readInterval: "5s" }));
    fixture = { ...started, secrets: () => [...started.secrets(), "the-password-of-vault", shop.client_token] };
    node = await fixture.cluster.activeNode();
    clients = stack.use(await startClients(fixture.cluster));
    // Vault logs the database's response only when it fails to revoke a lease.
    await write(fixture.cluster, "database/roles/app", { default_ttl: "60s" });
    await write(fixture.cluster, "sys/policies/acl/shop", { policy: 'path "secret/*" { capabilities = ["read"] }' });
    shop = await logIn();
    await reconfigure(fixture, { tokens: [{ name: "shop", accessor: shop.accessor }] });
    const { podLogin, credentials, certificate, read } = clients.requests;
    for (const request of [podLogin, credentials, certificate, read])
      stack.use(every(500, async () => await request(node)));
    stack.use(every(200, readAsShop));
    stack.use(every(5000, fixture.scrape));
    const hasBaseline = async () => (await fixture.scrape()).match(/^sealwatch_mount_successes_total\S+ \d\d/gmu)?.[2];
    await waitFor("the usual rates", hasBaseline, { timeoutMs: 90_000, everyMs: 2000 });
    const { reviewerRefused, databasePasswordChanged, issuerNearItsEnd } = clients.faults;
    cures = { pods: await reviewerRefused(), database: await databasePasswordChanged(), pki: await issuerNearItsEnd() };
  }, 240_000);
  afterAll(async () => await stack.disposeAsync());

  async function readAsShop() {
    return (await fixture.cluster.call(node, "GET", "secret/app", undefined, shop.client_token)).statusCode;
  }

  it("finds in the log that Kubernetes refuses the token review", async () => {
    await seeProblem("mount-failing", "auth/kubernetes/");
    const read = await drill({
      name: "clients-failing-kubernetes",
      fault: "a stand-in for Kubernetes refuses Vault's reviewer token",
      beginning: alertOn("auth/kubernetes/"),
      cure: cures.pods,
      request: clients.requests.podLogin,
    });

    expect(read).toMatch(/service account unauthorized[^]*token_reviewer_jwt/u);
  });

  it("finds in the log that the database refuses Vault's password", async () => {
    await seeProblem("mount-failing", "database/");
    const read = await drill({
      name: "clients-failing-database-password",
      fault: "the password of Vault's user is changed in PostgreSQL",
      beginning: { command: "runbook clients-failing prod mount=database" },
      begun: "/vault runbook",
      cure: cures.database,
      request: clients.requests.credentials,
    });

    expect(read).toMatch(/password authentication failed[^]*write database\/config\/orders password=@FILE/u);
  });

  it("finds the mount by itself, and that a role's TTL reaches past its issuer", async () => {
    await seeProblem("mount-failing", "pki-int/");
    const read = await drill({
      name: "clients-failing-issuer",
      fault: "the default issuer expires in an hour, and a role's TTL is a day",
      beginning: { command: "runbook clients-failing prod" },
      begun: "/vault runbook",
      cure: cures.pki,
      request: clients.requests.certificate,
    });

    expect(read).toMatch(/of pki-int\/ cannot issue since .* its TTL of 1d/u);
  });

  it("says that requests wait for the database, and forbids a step-down", async () => {
    const cure = await clients.faults.databaseHangs();
    await seeProblem("mount-slow", "database/");
    const read = await drill({
      name: "clients-failing-database-hangs",
      fault: "a firewall holds back all that Vault sends to the database",
      beginning: { alert: "VaultMountSlow", labels: { mount: "database/", runbook: "clients-failing" } },
      cure,
      request: clients.requests.credentials,
    });

    expect(read).toMatch(/wait for orders\b[^]*Do not step down/u);
  });

  it("names the token that has expired", async () => {
    await write(fixture.cluster, "auth/token/renew-accessor", { accessor: shop.accessor, increment: "1s" });
    await seeProblem("clients-refused");
    await seeProblem("token-expiry-imminent");
    const read = await drill({
      name: "clients-failing-token",
      fault: "a named token expires long before its date",
      beginning: { alert: "VaultClientsRefused", labels: { runbook: "clients-failing" } },
      cure: async () => {
        shop = await logIn();
        await writeClients(fixture, { tokens: [{ name: "shop", accessor: shop.accessor }] });
        await fixture.app.reload();
      },
      request: readAsShop,
    });

    expect(read).toContain("token shop has expired or was revoked");
  });
});
