import { readdir, readFile } from "node:fs/promises";
import { beforeAll, describe, expect, it } from "@jest/globals";
import { parse } from "yaml";
import { ROUTE_GROUPS, ROUTES } from "../../../src/web/server/routes.ts";
import { describeWith } from "../../support/real.ts";
import { examplePath } from "../../web/example-path.ts";
import { cluster, render, type Rendered } from "./render.ts";

const FULL = ["--values", "test/system/helm/full-values.yaml"];

type Matcher = { readonly name: string; readonly matchType: string; readonly value: string };
type AlertmanagerSpec = {
  readonly route: { readonly matchers: readonly Matcher[] };
  readonly receivers: readonly [{ readonly webhookConfigs: readonly [object] }];
  readonly inhibitRules: readonly { sourceMatch: Matcher[]; targetMatch: Matcher[]; equal: string[] }[];
};
type RuleSpec = { readonly groups: readonly { readonly rules: readonly { labels: Record<string, string> }[] }[] };
type IngressSpec = { rules: { host: string; http: { paths: { path: string; pathType: string }[] } }[] };
type RouteSpec = {
  hostnames: string[];
  rules: { matches: { path: { type: string; value: string } }[]; filters: unknown }[];
};

type Specs = {
  readonly AlertmanagerConfig: AlertmanagerSpec;
  readonly PrometheusRule: RuleSpec;
  readonly Ingress: IngressSpec;
  readonly HTTPRoute: RouteSpec;
  readonly Deployment: { readonly selector: object };
  readonly Service: { readonly selector: Record<string, string> };
  readonly NetworkPolicy: { readonly ingress: [{ from: { podSelector?: { matchLabels: object } }[] }] };
};

const specOf = <Kind extends keyof Specs>({ of }: Rendered, kind: Kind) => of(kind)[0]?.["spec"] as Specs[Kind];

describeWith(["helm"], "what the chart adds on request", () => {
  let full: Rendered;

  beforeAll(async () => {
    const more = "alertmanagerConfig.enabled=true,dashboards.enabled=true,prometheusRule.alertLabels.team=platform";
    full = await render({}, ...FULL, "--set", more);
  });

  it.each([
    ["10s", "15s"],
    ["25s", "25s"],
  ])("scrapes with a timeout of %s every %s", async (scrapeTimeout, interval) => {
    const rendered = await render({ serviceMonitor: { enabled: true, scrapeTimeout } });

    expect(specOf(rendered, "ServiceMonitor")).toMatchObject({ endpoints: [{ interval, scrapeTimeout }] });
  });

  describe("an AlertmanagerConfig", () => {
    const withWebhook = async (alertmanager: object | undefined, values: object = {}) =>
      await render({ config: { alertmanager }, alertmanagerConfig: { enabled: true }, ...values });

    it("has the route and every inhibition of the example", async () => {
      const example = parse(await readFile("alerts/alertmanager.example.yaml", "utf8")) as { inhibit_rules: object[] };
      const { route, inhibitRules } = specOf(full, "AlertmanagerConfig");
      const spelled = (all: readonly Matcher[]) => all.map((one) => `${one.name} ${one.matchType} "${one.value}"`);

      expect(route).toMatchObject({ receiver: "sealwatch", repeatInterval: "1m", continue: true });
      expect(route).toMatchObject({ routes: [{ matchers: [{ value: "VaultClusterSealed" }], groupWait: "1s" }] });
      expect(spelled(route.matchers)).toEqual(['runbook != ""', 'vault_cluster != ""']);
      expect(
        inhibitRules.map(({ sourceMatch, targetMatch, equal }) => ({
          source_matchers: spelled(sourceMatch),
          target_matchers: spelled(targetMatch),
          equal,
        })),
      ).toEqual(example.inhibit_rules);
    });

    it("takes other matchers for the route", async () => {
      const matchers = [{ name: "team", matchType: "=", value: "vault" }];
      const alertmanagerConfig = {
        enabled: true,
        matchers,
        httpConfig: { authorization: { credentials: { name: "a", key: "b" } } },
      };
      const rendered = await withWebhook({ token: { env: "TOKEN" } }, { alertmanagerConfig });

      expect(specOf(rendered, "AlertmanagerConfig").route).toMatchObject({ matchers, continue: true });
    });

    it("sends the token from the Secret that sealwatch reads it from", () => {
      expect(specOf(full, "AlertmanagerConfig").receivers[0].webhookConfigs).toEqual([
        {
          url: "http://watch.watch.svc:80/alertmanager",
          sendResolved: true,
          httpConfig: {
            authorization: { type: "Bearer", credentials: { name: "sealwatch-alertmanager", key: "token" } },
            followRedirects: false,
          },
        },
      ]);
    });

    it("gives every alert the label `namespace`, without which the operator's route matches none", () => {
      const rules = specOf(full, "PrometheusRule").groups.flatMap((group) =>
        group.rules.filter((rule) => "alert" in rule),
      );

      expect(new Set(rules.map(({ labels }) => `${labels["namespace"]} ${labels["team"]}`))).toEqual(
        new Set(["watch platform"]),
      );
    });

    it("trusts the CA that Prometheus trusts", async () => {
      const ca = { secret: { name: "tls", key: "ca.crt" } };
      const token = { file: "/etc/sealwatch/secrets/webhook/token" };
      const release = await withWebhook({ token }, { serviceMonitor: { tlsConfig: { ca } } });

      expect(specOf(release, "AlertmanagerConfig").receivers[0].webhookConfigs).toMatchObject([
        { url: "https://sealwatch.watch.svc:9410/alertmanager", httpConfig: { tlsConfig: { ca } } },
      ]);
    });

    it.each([
      { name: "sealwatch has no webhook", alertmanager: undefined, says: "set config.alertmanager.token" },
      { name: "the token is in no Secret", alertmanager: { token: { env: "T" } }, says: "cannot tell which Secret" },
    ])("is refused if $name", async ({ alertmanager, says }) => {
      await expect(withWebhook(alertmanager)).rejects.toThrow(says);
    });
  });

  it("gives the sidecar every dashboard, unchanged", async () => {
    const maps = full.of("ConfigMap").filter(({ metadata }) => metadata.labels?.["grafana_dashboard"] === "1");
    const names = (await readdir("alerts/dashboards")).sort();
    const read = async (name: string) => ({
      [`sealwatch-${name}`]: await readFile(`alerts/dashboards/${name}`, "utf8"),
    });

    expect(maps.map(({ data }) => data)).toEqual(await Promise.all(names.map(read)));
  });

  it("puts externalUrl into every link of the dashboards, without its login", async () => {
    const config = { externalUrl: "https://user:password@tools.example.org/watch/", clusters: [cluster()] };
    const release = await render({ config, dashboards: { enabled: true } });
    const maps = release.of("ConfigMap").filter(({ metadata }) => metadata.labels?.["grafana_dashboard"] === "1");
    const dashboards = maps.flatMap(({ data }) => Object.values(data ?? {}));

    expect(dashboards).not.toHaveLength(0);
    for (const text of dashboards) {
      expect(JSON.stringify(JSON.parse(text))).toContain('"query":"https://tools.example.org/watch"');
      expect(text).not.toMatch(/sealwatch[.]example[.]org|password@/u);
    }
  });

  describe("an Ingress or an HTTPRoute", () => {
    const base = "/watch";
    const examples = (groups: readonly unknown[]): readonly string[] =>
      ROUTES.filter(({ group }) => groups.includes(group)).map(({ path }) => base + examplePath(path));
    const everyPath = examples([...ROUTE_GROUPS, undefined]);

    it.each([undefined, ...ROUTE_GROUPS.map((group) => [group]), ROUTE_GROUPS].map((publish) => ({ publish })))(
      "leads to exactly the server's routes of $publish, at the host and below the path of externalUrl",
      async ({ publish }) => {
        const filters = [{ type: "ExtensionRef", extensionRef: { group: "example.org", kind: "Login", name: "sso" } }];
        const release = await render({
          config: { externalUrl: `https://tools.example.org:8443${base}/`, clusters: [cluster()] },
          ingress: { enabled: true, publish },
          httpRoute: { enabled: true, publish, filters, parentRefs: [{ name: "internal" }] },
        });
        const { rules } = specOf(release, "Ingress");
        const route = specOf(release, "HTTPRoute");
        const ofIngress = rules.flatMap(({ http }) => http.paths.map(({ pathType, path }) => [pathType, path]));
        const ofRoute = route.rules.flatMap(({ matches }) => matches.map(({ path }) => [path.type, path.value]));

        expect([rules.map(({ host }) => host), route.hostnames]).toEqual([
          ["tools.example.org"],
          ["tools.example.org"],
        ]);
        for (const published of [ofIngress, ofRoute]) {
          const isRouted = (wanted: string): boolean =>
            published.some(([type, path]) => wanted === path || (type !== "Exact" && wanted.startsWith(`${path}/`)));
          expect(everyPath.filter(isRouted)).toEqual(examples(publish ?? ["pages"]));
          expect(isRouted(base)).toBe(isRouted(`${base}/`));
        }
        for (const rule of route.rules) {
          expect(rule.filters).toEqual(filters);
          expect(rule.matches.length).toBeLessThanOrEqual(8);
        }
      },
    );

    it("is refused without a host, because it would match every name", async () => {
      await expect(render({ ingress: { enabled: true } })).rejects.toThrow("set config.externalUrl");
    });
  });

  it("puts the common labels and annotations on every object of its own, and into no selector", () => {
    for (const { metadata } of full.all.filter(({ kind }) => kind !== "ExternalSecret"))
      expect(metadata).toMatchObject({ labels: { owner: "platform" }, annotations: { contact: expect.any(String) } });
    expect(specOf(full, "Deployment")).toMatchObject({ template: { metadata: { labels: { owner: "platform" } } } });
    expect(JSON.stringify(specOf(full, "Deployment").selector)).not.toContain("owner");
  });

  it("passes on what belongs into the pod", () => {
    expect(specOf(full, "Deployment")).toMatchObject({
      revisionHistoryLimit: 0,
      template: {
        spec: {
          runtimeClassName: "gvisor",
          hostAliases: [{ ip: "192.0.2.1" }],
          dnsConfig: { options: [{ name: "ndots" }] },
          securityContext: { runAsNonRoot: true, supplementalGroups: [2000] },
          initContainers: [{ name: "fetch" }],
          containers: [{ name: "sealwatch", envFrom: [{ configMapRef: { name: "proxy" } }] }, { name: "proxy" }],
        },
      },
    });
  });

  it("leaves the braces of an extra object alone, unless it is given as a text", () => {
    expect(full.of("ExternalSecret")).toMatchObject([
      { spec: { target: { template: { data: { token: "{{ .token }}" } } } } },
      { metadata: { name: "sealwatch-slack" } },
    ]);
  });

  it("lets the pod of `helm test` pass the NetworkPolicy, and keeps it out of the Service", () => {
    const labels = full.of("Pod")[0]?.metadata.labels;
    const { ingress } = specOf(full, "NetworkPolicy");

    expect(labels).toMatchObject({ ...(ingress[0].from.at(-1)?.podSelector?.matchLabels ?? { none: "" }) });
    expect(labels).not.toMatchObject(specOf(full, "Service").selector);
  });

  it("refuses a secret wherever the configuration takes one", async () => {
    const auth = { method: "approle", roleId: "r", secretId: "canary" };
    const config = { clusters: [cluster({ operator: { auth } })], alertmanager: { basicAuth: { password: "canary" } } };

    const refusal = await render({ config }).catch(({ message }: Error) => message);

    expect(refusal).toContain("/config/clusters/0/operator/auth/secretId");
    expect(refusal).toContain("/config/alertmanager/basicAuth/password");
    expect(refusal).not.toContain("canary");
  });
});
