/* Vault runs outside Kubernetes. The API server is real, and the tests do what the controllers would. */
import { afterAll, afterEach, beforeAll, expect, it, jest } from "@jest/globals";
import { waitFor } from "../../../../src/demo/wait-for.ts";
import { deliveryGrants } from "../../../../src/features/secret-delivery/grants.ts";
import { externalSecret, leased, ready, store, unhealthy, vso } from "../../../features/secret-delivery/objects.ts";
import {
  apply,
  CRDS,
  createPod,
  DELIVERY_NEEDS,
  deployment,
  pathTo,
  startDelivery,
  warn,
  webhook,
} from "../../../features/secret-delivery/real-delivery.ts";
import { describeOnBoth } from "../../../support/real.ts";
import { call } from "../../../cli/captured-io.ts";
import { startDrill } from "./drill-fixture.ts";
import { runKubectl } from "./kubectl.ts";
import { endDrill } from "./record.ts";
import { doneBy, runDrill } from "./run-drill.ts";

jest.setTimeout(300_000);

const EARLIER = Date.now() - 3_600_000;
const PATIENCE = { timeoutMs: 60_000, everyMs: 500 };
const OWN = /injector-failing|secret-store-failing|secrets-not-synced/u;

describeOnBoth(DELIVERY_NEEDS, "clients-failing with secret delivery", (product) => {
  const stack = new AsyncDisposableStack();
  let fixture, kubernetes, api;

  beforeAll(async () => {
    kubernetes = stack.use(await startDelivery());
    ({ api } = kubernetes);
    fixture = { ...stack.use(await startDrill({ product, nodes: 1 }, kubernetes.options)), api };
  });
  afterEach(async () => {
    await kubernetes.setCa("right");
    await apply(api, deployment("injector"), deployment("externalSecrets"));
  });
  afterAll(async () => await stack.disposeAsync());

  const run = async (command) => await call([command, "--json", "--config", fixture.configFile], fixture.env);
  const warnings = async () =>
    JSON.parse((await run("doctor")).out)
      .filter(({ rule, level }) => rule === "secret-delivery" && level !== "ok")
      .map(({ seen }) => seen);
  const scraped = async (pattern) =>
    (await fixture.scrape()).split("\n").flatMap((line) => (pattern.test(line) && OWN.exec(line)?.[0]) || []);
  const problems = async () => await scraped(/^sealwatch_problem\{/u);
  const unjudged = async () => await scraped(/^sealwatch_problem_judged.* 0$/u);
  const waitForCount = async (read, count) =>
    await waitFor(`${count} ${read.name}`, async () => (await read()).length === count || undefined, PATIENCE);
  const waitForInjection = async (wanted) =>
    await waitFor(`injection ${wanted}`, async () => (await createPod(api)) === wanted || undefined);

  /** Runs the printed commands, then `cure`. Gives each step's text and its commands' output. */
  async function drill(name, alert, cure) {
    const steps: { text: string; output: string }[] = [];
    const follow = (then) => async (context) => {
      const { text, commands } = context.loaded.run.phase;
      const outputs = await Promise.all(commands.map(async (command) => await runKubectl(fixture, command)));
      steps.push({ text, output: outputs.join("") });
      await then(context);
    };
    const beginning = alert
      ? { alert, labels: { runbook: "clients-failing" } }
      : { command: "runbook clients-failing prod" };
    const carried = await runDrill(fixture, beginning, {
      fix_delivery: follow(cure),
      recreate_pods: follow(doneBy("alice")),
    });
    expect(carried.ended.run.result).toBe("resolved");
    const story = {
      fault: name,
      cluster: "1 node; a real API server",
      begun: alert ? "alert" : "command",
      verified: "the commands' output",
    };
    await endDrill(fixture, carried, { name: `clients-failing-${name}`, ...story });
    return steps;
  }

  it("checks everything with the printed Role, which reads no Secret", async () => {
    await waitForCount(unjudged, 0);

    expect([await warnings(), await problems()]).toEqual([[], []]);
    expect(await api.statusOf(kubernetes.account.kubeconfigFile, "/api/v1/namespaces/vault/secrets")).toBe(403);
  });

  it.each([
    ["empty", "no CA"],
    ["garbage", "no CA"],
    ["rotated", ""],
    ["expired", "expired"],
    ["right", ""],
  ])("agrees with the API server on the %s CA", async (ca, text) => {
    await kubernetes.setCa(ca);
    await waitForInjection(text === "");

    expect(await warnings()).toEqual(text === "" ? [] : [expect.stringContaining(text)]);
  });

  it("expects the name of the webhook's Service in the certificate, and misses a deleted webhook", async () => {
    const calling = (name) => webhook({ service: { namespace: "vault", name }, caBundle: kubernetes.bundles.right });
    await apply(api, calling("vault-agent-injector-svc"));
    expect(await warnings()).toEqual([]);
    await apply(api, calling("renamed"));
    expect(await warnings()).toEqual([expect.stringContaining("ALTNAME")]);
    await api.admin("DELETE", pathTo(webhook({})));
    expect(await warnings()).toEqual([expect.stringContaining("does not exist")]);
  });

  it("restarts an injector whose CA is wrong, and lists the pod that started meanwhile", async () => {
    await kubernetes.setCa("wrong");
    await waitForInjection(false);
    await createPod(api, "meanwhile");

    const [, pods] = await drill("injector-ca", "VaultInjectorFailing", async () => {
      expect(JSON.stringify(await api.admin("GET", pathTo(deployment("injector"))))).toContain("restartedAt");
      await kubernetes.setCa("right");
      await waitForInjection(true);
      await createPod(api, "afterwards");
    });

    expect(pods?.output).toBe("shop meanwhile\n");
  });

  it("describes an unavailable injector", async () => {
    await apply(api, deployment("injector", 0));

    const [fix] = await drill("injector-down", "", async () => await apply(api, deployment("injector")));

    expect(fix?.output).toContain("0 available");
  });

  it("starts a stopped controller whose stores still say Ready", async () => {
    await apply(api, deployment("externalSecrets", 0, 0));

    await drill("controller-stopped", "", async () => {
      expect((await api.admin("GET", pathTo(deployment("externalSecrets")))).spec.replicas).toBe(1);
      await apply(api, deployment("externalSecrets"));
    });
  });

  it("reports a store with two pages of secrets once, with Vault's answer as plain text", async () => {
    const broken = store("vault", ready(EARLIER, "unable to create client"));
    await apply(
      api,
      broken,
      ...Array.from({ length: 260 }, (_, n) => externalSecret(`shop/app-${n}`, ready(EARLIER, "failed"))),
    );
    await warn(
      api,
      broken,
      "InvalidProviderConfig",
      `\` <!channel> ${fixture.cluster.rootToken} Code: 403. Errors:\n\n* permission denied`,
    );
    expect(await warnings()).toEqual([expect.stringContaining("260 secrets")]);

    const [fix] = await drill("store", "VaultSecretStoreFailing", async () => {
      expect(await problems()).toEqual(["secret-store-failing"]);
      await api.admin("DELETE", "/apis/external-secrets.io/v1/namespaces/shop/externalsecrets");
      await apply(api, store("vault", ready(Date.now())));
    });

    expect(fix).toEqual({
      text: expect.stringMatching(/1h[^]*permission denied/u),
      output: expect.stringContaining("permission denied"),
    });
    expect(JSON.stringify(fixture.slack.payloads())).not.toContain("<!channel>");
  });

  it("finds a dynamic secret that fails only in its events", async () => {
    const secret = (at) => vso("VaultDynamicSecret", "shop/database", leased(at, 86_400));
    await apply(api, secret(EARLIER));
    await warn(api, secret(EARLIER), "VaultClientConfigError", "invalid role name");

    const [fix] = await drill(
      "dynamic-secret",
      "VaultSecretsNotSynced",
      async () => await apply(api, secret(Date.now())),
    );

    expect(fix).toEqual({
      text: expect.stringContaining("invalid role"),
      output: expect.stringContaining("invalid role"),
    });
  });

  it.each([
    store("shop/own", ready(EARLIER, "its message")),
    externalSecret("shop/own", ready(EARLIER, "its message")),
    vso("VaultConnection", "shop/own", unhealthy(EARLIER, "its message", "VaultPing")),
    vso("VaultAuth", "shop/own", { valid: false, error: "its message" }),
    vso("VaultStaticSecret", "shop/own", unhealthy(EARLIER, "its message")),
    vso("VaultPKISecret", "shop/own", { valid: false, error: "its message" }),
  ])("quotes a failing $kind", async (object) => {
    await apply(api, object);
    const found = await warnings();
    await api.admin("DELETE", pathTo(object));

    expect(found).toEqual([expect.stringMatching(`${object.kind} shop/own .*its message`)]);
  });

  it("does not check without rights, and changes no exit code", async () => {
    const codes = async () => [(await run("status")).code, (await run("doctor")).code];
    // Waits until the server has seen the previous fault end. Otherwise that problem would stay unknown.
    await waitForCount(problems, 0);
    await waitForCount(unjudged, 0);
    const before = await codes();
    await apply(api, store("vault", ready(Date.now(), "denied")));
    await kubernetes.account.grant([]);
    await waitForCount(unjudged, 3);

    expect([await problems(), await codes()]).toEqual([[], before]);
    expect(await warnings()).toEqual(Array.from({ length: 6 }, () => expect.stringMatching(/^not checked.*403/u)));
    await kubernetes.account.grant(deliveryGrants(kubernetes.secretDelivery));
  });

  it("reads v1beta1, and names a missing CRD", async () => {
    const crd = `${CRDS}/clustersecretstores.external-secrets.io`;
    await api.admin("PATCH", crd, { spec: { versions: (await api.admin("GET", crd)).spec.versions.slice(1) } });
    await api.admin("DELETE", `${CRDS}/vaultconnections.secrets.hashicorp.com`);
    for (const path of ["external-secrets.io/v1/clustersecretstores", "secrets.hashicorp.com/v1beta1/vaultconnections"])
      await waitFor(
        `no ${path}`,
        async () => (await api.statusOf(api.adminKubeconfig, `/apis/${path}`)) === 404 || undefined,
      );

    expect(await warnings()).toEqual([
      expect.stringContaining("ClusterSecretStore vault"),
      expect.stringMatching(/^not checked.*CRD/u),
    ]);
  });

  it("reports no store while Vault is sealed, nor right after", async () => {
    const [node] = fixture.cluster.nodes;
    await apply(api, { ...store("vault", ready(Date.now(), "sealed")), apiVersion: "external-secrets.io/v1beta1" });
    await waitForCount(problems, 1);
    await fixture.cluster.call(node, "PUT", "sys/seal");
    expect(await problems()).toEqual([]);

    await node.unseal();
    await waitForCount(unjudged, 1);

    expect([await problems(), await unjudged()]).toEqual([[], ["secret-store-failing"]]);
  });
});
