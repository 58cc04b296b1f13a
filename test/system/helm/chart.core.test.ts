import { cp, mkdtemp, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeAll, describe, expect, it } from "@jest/globals";
import { parse, parseAllDocuments } from "yaml";
import { Config } from "../../../src/config/schema.ts";
import { describeWith } from "../../support/real.ts";
import { helm } from "./helm.ts";
import { access, cluster } from "./render.ts";

const CHART = "helm/sealwatch";
const FULL = "test/system/helm/full-values.yaml";
const PEOPLE = ["--set-json", `config.access=${JSON.stringify(access)}`];

type Named = { readonly name: string };
type Probe = { readonly httpGet: { readonly path: string; readonly port: string } };
type Container = {
  readonly image: string;
  readonly args: readonly string[];
  readonly env: readonly (Named & { readonly value?: string })[];
  readonly ports: readonly { readonly name: string; readonly containerPort: number }[];
  readonly startupProbe: Probe;
  readonly livenessProbe: Probe;
  readonly readinessProbe: Probe;
  readonly securityContext: unknown;
  readonly resources: { readonly limits: unknown; readonly requests: unknown };
  readonly volumeMounts: readonly (Named & { readonly mountPath: string; readonly readOnly?: boolean })[];
};
type PodSpec = {
  readonly containers: readonly [Container];
  readonly securityContext: unknown;
  readonly serviceAccountName: string;
  readonly automountServiceAccountToken: boolean;
  readonly volumes: readonly (Named & Readonly<Record<string, unknown>>)[];
};
/** The parts of all kinds that the sentences below speak of. */
type Manifest = {
  readonly kind: string;
  readonly metadata: {
    readonly name: string;
    readonly labels: Readonly<Record<string, string>>;
    readonly annotations?: unknown;
  };
  readonly data?: Readonly<Record<string, string>>;
  readonly automountServiceAccountToken?: boolean;
  readonly spec: {
    readonly replicas?: number;
    readonly strategy?: unknown;
    readonly groups?: readonly { readonly name: string }[];
    readonly selector?: { readonly matchLabels?: unknown };
    readonly template: {
      readonly metadata: { readonly labels: unknown; readonly annotations: Readonly<Record<string, string>> };
      readonly spec: PodSpec;
    };
  } & Readonly<Record<string, unknown>>;
};

class Release {
  readonly manifests: readonly Manifest[];

  constructor(text: string) {
    this.manifests = parseAllDocuments(text, { strict: true }).flatMap((document) => {
      if (document.errors.length > 0) throw new Error(document.errors.join("; "));
      return document.contents === null ? [] : [document.toJS() as Manifest];
    });
  }

  all(kind: string): readonly Manifest[] {
    return this.manifests.filter((manifest) => manifest.kind === kind);
  }

  one(kind: string, suffix = ""): Manifest {
    const [found, ...others] = this.all(kind).filter(({ metadata }) => metadata.name.endsWith(suffix));
    if (found === undefined || others.length > 0) throw new Error(`the chart made ${others.length + 1} of ${kind}`);
    return found;
  }

  get pod(): PodSpec {
    return this.one("Deployment").spec.template.spec;
  }

  get config(): unknown {
    return parse(this.manifests.find(({ data }) => data?.["config.yaml"] !== undefined)?.data?.["config.yaml"] ?? "");
  }
}

async function render(...args: string[]): Promise<Release> {
  const { exitCode, stdout, stderr } = await helm([
    "template",
    "release",
    CHART,
    "--namespace",
    "watch",
    "--skip-tests",
    ...args,
  ]);
  if (exitCode !== 0) throw new Error(stderr);
  return new Release(stdout);
}

async function texts(folder: string, ending: string): Promise<Record<string, string>> {
  const names = (await readdir(folder)).filter((name) => name.endsWith(ending));
  return Object.fromEntries(
    await Promise.all(names.map(async (name) => [name, await readFile(join(folder, name), "utf8")] as const)),
  );
}

describeWith(["helm"], "the chart under the real helm", () => {
  describe("the chart, as helm sees it", () => {
    it.each([
      { name: "its own values", args: [] },
      { name: "every value set", args: ["--values", FULL] },
    ])("passes helm's strict lint with $name", async ({ args }) => {
      const { exitCode, stdout, stderr } = await helm(["lint", "--strict", CHART, ...args]);

      expect(`${stdout}${stderr}`).toContain("0 chart(s) failed");
      expect(exitCode).toBe(0);
    });

    it("has the version of the program", async () => {
      const chart = parse(await readFile(join(CHART, "Chart.yaml"), "utf8")) as { version: string; appVersion: string };
      const { version } = JSON.parse(await readFile("package.json", "utf8")) as { version: string };

      expect([chart.version, chart.appVersion]).toEqual([version, version]);
    });

    it("sets every value of values.yaml in the full values of these tests", async () => {
      const known = Object.keys(parse(await readFile(join(CHART, "values.yaml"), "utf8")) as object);
      const tried = Object.keys(parse(await readFile(FULL, "utf8")) as object);

      // What the defaults show well enough.
      expect(known.filter((key) => !tried.includes(key))).toEqual(["resources"]);
    });
  });

  describe("values that are wrong", () => {
    it.each([
      { name: "an unknown name", set: "confg.clusters=1", says: "'confg' not allowed" },
      { name: "an unknown name deeper down", set: "persistence.enable=true", says: "'enable' not allowed" },
      { name: "an unknown key of the configuration", set: "config.clustres=1", says: "'clustres' not allowed" },
      { name: "what the chart sets itself", set: "config.listen=0.0.0.0:1", says: "'listen' not allowed" },
      { name: "a secret itself", set: "config.slack.botToken=xoxb", says: "/config/slack/botToken" },
      { name: "a cluster's token itself", set: "config.clusters[0].token=s", says: "/config/clusters/0/token" },
      { name: "a duration without a unit", set: "serviceMonitor.interval=30", says: "/serviceMonitor/interval" },
      { name: "a runbook that is no YAML file", set: "runbooks.extra.notes=x", says: "invalid propertyName 'notes'" },
    ])("are refused: $name", async ({ set, says }) => {
      const { exitCode, stderr } = await helm(["template", "release", CHART, "--set", set]);

      expect(stderr).toContain(says);
      expect(exitCode).not.toBe(0);
    });

    it("are refused: no cluster at all", async () => {
      const { exitCode, stderr } = await helm(["template", "release", CHART, "--set-json", "config.clusters=[]"]);

      expect(stderr).toContain("/config/clusters");
      expect(exitCode).not.toBe(0);
    });

    it("are refused: several pods on one file", async () => {
      const { stderr } = await helm(["template", "release", CHART, ...PEOPLE, "--set", "replicas=2"]);

      expect(stderr).toContain("several replicas need a database that they share");
    });

    it("are refused: no service account to run as", async () => {
      const { stderr } = await helm(["template", "release", CHART, "--set", "serviceAccount.create=false"]);

      expect(stderr).toContain("set serviceAccount.name");
    });
  });

  describe.each([
    { name: "its own values and a person", args: PEOPLE },
    { name: "every value set", args: ["--values", FULL] },
  ])("the chart with $name", ({ args }) => {
    let release: Release;
    let container: Container;

    beforeAll(async () => {
      release = await render(...args);
      [container] = release.pod.containers;
    });

    it("runs one pod at a time, because the store is one file", () => {
      expect(release.one("Deployment").spec).toMatchObject({ replicas: 1, strategy: { type: "Recreate" } });
    });

    it("runs as nobody special, on a root file system that nobody can write", () => {
      expect(release.pod.securityContext).toMatchObject({
        runAsNonRoot: true,
        runAsUser: 1000,
        seccompProfile: { type: "RuntimeDefault" },
      });
      expect(container.securityContext).toEqual({
        allowPrivilegeEscalation: false,
        readOnlyRootFilesystem: true,
        capabilities: { drop: ["ALL"] },
      });
    });

    it("has no access to the Kubernetes API", () => {
      expect(release.pod.automountServiceAccountToken).toBe(false);
      expect(release.one("ServiceAccount").automountServiceAccountToken).toBe(false);
      expect(release.pod.serviceAccountName).toBe(release.one("ServiceAccount").metadata.name);
      expect(release.manifests.filter(({ kind }) => kind.includes("Role"))).toEqual([]);
    });

    it("creates no Secret and holds nothing that looks like one", () => {
      expect(release.all("Secret")).toEqual([]);
      expect(JSON.stringify(release.manifests)).not.toMatch(/xox[abp]-|xapp-|hvs\.|"s\.[A-Za-z0-9]{24}/u);
    });

    it("has health probes on endpoints that the program serves", () => {
      expect(container.ports).toEqual([{ name: "http", containerPort: 9410, protocol: "TCP" }]);
      expect(container.startupProbe.httpGet).toEqual({ path: "/-/healthy", port: "http" });
      expect(container.livenessProbe.httpGet).toEqual({ path: "/-/healthy", port: "http" });
      expect(container.readinessProbe.httpGet).toEqual({ path: "/-/ready", port: "http" });
    });

    it("says what it needs of memory", () => {
      expect(container.resources).toEqual({
        requests: { cpu: "50m", memory: "256Mi" },
        limits: { memory: "512Mi" },
      });
    });

    it("starts the program with the configuration that is mounted", () => {
      const mounted = container.volumeMounts.find(({ mountPath }) => mountPath === "/etc/sealwatch/config");
      const volume = release.pod.volumes.find(({ name }) => name === mounted?.name);

      expect(container.args).toEqual(["serve", "--config", "/etc/sealwatch/config/config.yaml"]);
      // A terminal in the pod finds the same file.
      expect(container.env).toContainEqual({ name: "SEALWATCH_CONFIG", value: container.args[2] });
      expect(volume?.["configMap"]).toEqual({ name: release.one("Deployment").metadata.name });
      expect(release.config).toBeDefined();
    });

    it("gives the program a configuration that it accepts, listening where the Service leads", () => {
      const config = Config.parse(release.config);

      expect(config).toMatchObject({
        listen: "0.0.0.0:9410",
        store: { path: "/var/lib/sealwatch/sealwatch.db" },
        runbooks: { directories: ["/etc/sealwatch/runbooks"] },
      });
    });

    it("mounts a volume for everything it mounts, and writes only to the store and to /tmp", () => {
      const volumes = release.pod.volumes.map(({ name }) => name);
      const writable = container.volumeMounts
        .filter(({ readOnly }) => readOnly !== true)
        .map(({ mountPath }) => mountPath);

      expect(new Set(container.volumeMounts.map(({ name }) => name))).toEqual(new Set(volumes));
      expect(writable).toEqual(["/var/lib/sealwatch", "/tmp"]);
    });

    it("mounts whole volumes, because the kubelet never renews a file that is mounted by subPath", () => {
      expect(JSON.stringify(container.volumeMounts)).not.toContain("subPath");
    });

    it("selects the pods that it makes", () => {
      const { selector, template } = release.one("Deployment").spec;

      expect(template.metadata.labels).toMatchObject(selector?.matchLabels ?? { none: true });
      expect(template.metadata.labels).toMatchObject(release.one("Service").spec.selector ?? { none: true });
    });
  });

  describe("the chart's own values", () => {
    it("make no object of a kind that a plain cluster does not know", async () => {
      const { manifests } = await render();

      expect(manifests.map(({ kind }) => kind).sort()).toEqual([
        "ConfigMap",
        "ConfigMap",
        "Deployment",
        "Service",
        "ServiceAccount",
      ]);
    });

    it("leave the shipped runbooks to the image", async () => {
      const release = await render();

      expect(release.one("ConfigMap", "-runbooks").data).toEqual({});
    });

    it("keep the store on a volume that outlives an uninstall, once someone can start a run", async () => {
      const release = await render(...PEOPLE);
      const claim = release.one("PersistentVolumeClaim");

      expect(release.pod.volumes).toContainEqual({
        name: "store",
        persistentVolumeClaim: { claimName: claim.metadata.name },
      });
      expect(claim.metadata.annotations).toMatchObject({ "helm.sh/resource-policy": "keep" });
    });
  });

  describe("a database in the configuration", () => {
    const json = `config.store.postgres=${JSON.stringify({ host: "db.example.org", password: { file: "/run/db" } })}`;
    let shared: Release;

    beforeAll(async () => {
      shared = await render("--set-json", json, "--set", "replicas=2");
    });

    it("lets several pods run, of which one more comes before one goes", () => {
      expect(shared.one("Deployment").spec).toMatchObject({
        replicas: 2,
        strategy: { type: "RollingUpdate", rollingUpdate: { maxUnavailable: 0, maxSurge: 1 } },
      });
      expect(shared.one("PodDisruptionBudget").spec).toMatchObject({ maxUnavailable: 1 });
    });

    it("replaces the file and its claim", () => {
      const [container] = shared.pod.containers;

      expect(Config.parse(shared.config).store).toMatchObject({ postgres: { host: "db.example.org" } });
      expect(Config.parse(shared.config).store.path).toBeUndefined();
      expect(shared.all("PersistentVolumeClaim")).toEqual([]);
      expect(container.volumeMounts.map(({ name }) => name)).not.toContain("store");
      expect(shared.pod.volumes.map(({ name }) => name)).not.toContain("store");
    });
  });

  describe("the service account's token", () => {
    const login = { method: "kubernetes", role: "sealwatch" };
    const pods = { type: "kubernetes", namespace: "vault" };
    const jwt = (file: string) => ({ method: "jwt", role: "sealwatch", jwt: { file } });
    const [FOR_API, FOR_VAULT] = ["/var/run/secrets/kubernetes.io/serviceaccount", "/var/run/secrets/sealwatch"];

    /** Renders two clusters, of which the second has these keys. */
    async function renderWith(keys: object, audience: string): Promise<Release> {
      const nodes = [{ name: "vault-0", address: "https://vault-0:8200" }];
      const clusters = JSON.stringify([
        { name: "a", nodes },
        { name: "b", nodes, ...keys },
      ]);
      return await render(
        "--set-json",
        `config.clusters=${clusters}`,
        "--set",
        `serviceAccount.tokenAudience=${audience}`,
      );
    }

    it.each([
      { name: "a login", keys: { auth: login }, audience: "", mounted: [FOR_API] },
      { name: "the operator's login", keys: { operator: { auth: login } }, audience: "", mounted: [FOR_API] },
      { name: "a JWT login with it", keys: { auth: jwt(`${FOR_API}/token`) }, audience: "", mounted: [FOR_API] },
      {
        name: "a login with another file",
        keys: { auth: { ...login, jwtFile: "/own" } },
        audience: "vault",
        mounted: [],
      },
      { name: "no login", keys: {}, audience: "vault", mounted: [] },
      { name: "a login with an audience", keys: { auth: login }, audience: "vault", mounted: [FOR_VAULT] },
      {
        name: "a JWT login with an audience",
        keys: { auth: jwt(`${FOR_VAULT}/token`) },
        audience: "vault",
        mounted: [FOR_VAULT],
      },
      {
        name: "discovery beside it",
        keys: { auth: login, discovery: pods },
        audience: "vault",
        mounted: [FOR_API, FOR_VAULT],
      },
    ])("is mounted where it is needed and nowhere else: $name", async ({ keys, audience, mounted }) => {
      const { pod } = await renderWith(keys, audience);
      const paths = pod.containers[0].volumeMounts.map(({ mountPath }) => mountPath);

      expect([
        ...(pod.automountServiceAccountToken ? [FOR_API] : []),
        ...paths.filter((path) => path === FOR_VAULT),
      ]).toEqual(mounted);
    });

    it("is made out to serviceAccount.tokenAudience, and both logins read that one", async () => {
      const { pod, config } = await renderWith({ auth: login, operator: { auth: login } }, "vault");
      const auth = { jwtFile: `${FOR_VAULT}/token` };

      expect(config).toMatchObject({ clusters: [{ name: "a" }, { auth, operator: { auth } }] });
      expect(pod.volumes).toContainEqual({
        name: "login-token",
        projected: {
          sources: [{ serviceAccountToken: { path: "token", audience: "vault", expirationSeconds: 3600 } }],
        },
      });
    });
  });

  describe("a value", () => {
    let full: Release;

    beforeAll(async () => {
      full = await render("--values", FULL);
    });

    it("prometheusRule.allRules brings every rule of alerts/, with externalUrl in its link", async () => {
      const files = Object.entries(await texts("alerts", ".rules.yaml")).sort(([left], [right]) =>
        left < right ? -1 : 1,
      );
      const base = '{{ or $externalLabels.sealwatch_url "https://sealwatch.example.org" }}';
      const withBase = (_: unknown, value: unknown) =>
        typeof value === "string" ? value.replace("{{ $externalLabels.sealwatch_url }}", () => base) : value;
      const groups = files.flatMap(([, text]) => (parse(text, withBase) as { groups: unknown[] }).groups);

      expect(groups.length).toBeGreaterThan(0);
      const release = await render("--values", FULL, "--set", "prometheusRule.allRules=true");

      expect(release.one("PrometheusRule").spec.groups).toEqual(groups);
    });

    it("serviceMonitor.enabled makes Prometheus scrape the Service", () => {
      expect(full.one("ServiceMonitor").spec).toEqual({
        selector: { matchLabels: full.one("Service").spec.selector },
        endpoints: [{ port: "http", path: "/metrics", interval: "1m", scrapeTimeout: "20s" }],
      });
    });

    it("serviceMonitor.tlsConfig keeps a server name of your own", async () => {
      const release = await render("--values", FULL, "--set", "serviceMonitor.tlsConfig.serverName=own.example.org");

      expect(release.one("ServiceMonitor").spec["endpoints"]).toMatchObject([
        { scheme: "https", tlsConfig: { serverName: "own.example.org" } },
      ]);
    });

    it("fixedUser: false leaves user and groups to OpenShift, and still refuses root", async () => {
      expect((await render("--set", "fixedUser=false")).pod.securityContext).toEqual({
        runAsNonRoot: true,
        fsGroupChangePolicy: "OnRootMismatch",
        seccompProfile: { type: "RuntimeDefault" },
      });
    });

    it("that an older release does not have changes nothing, as after `helm upgrade --reuse-values`", async () => {
      const added = [
        "fixedUser",
        "image.registry",
        "global.imageRegistry",
        "containerSecurityContext",
        "extraArgs",
        "prometheusRule.namespace",
        "serviceMonitor.namespace",
        "serviceAccount.tokenAudience",
        "serviceMonitor.scheme",
        "serviceMonitor.tlsConfig",
        "serviceMonitor.basicAuth",
      ];
      const release = await render("--values", FULL, "--set", added.map((name) => `${name}=null`).join(","));

      expect(release.manifests).toEqual(full.manifests);
    });

    it("secrets mounts existing Secrets as files that only the group reads", () => {
      const [container] = full.pod.containers;

      expect(container.volumeMounts).toContainEqual({
        name: "secret-sealwatch-slack",
        mountPath: "/etc/sealwatch/secrets/sealwatch.slack",
        readOnly: true,
      });
      expect(full.pod.volumes).toContainEqual({
        name: "secret-sealwatch-slack",
        secret: { secretName: "sealwatch.slack", defaultMode: 0o440 },
      });
    });

    it("runbooks.extra adds runbooks and replaces built-in ones", () => {
      expect(full.one("ConfigMap", "-runbooks").data).toEqual({
        "stale-backup.yaml": "id: stale-backup\ntitle: Ours replaces the one that sealwatch brings\n",
        "own.yaml": 'id: own\ntitle: "It has {{ braces }} and ${expressions}"\n',
      });
    });

    it("runbooks.builtin: false leaves only your own", async () => {
      const release = await render("--values", FULL, "--set", "runbooks.builtin=false");

      expect(Object.keys(release.one("ConfigMap", "-runbooks").data ?? {})).toEqual(["own.yaml", "stale-backup.yaml"]);
      expect(JSON.stringify(release.manifests)).toContain("runbooks:\\n  directory: /etc/sealwatch/runbooks");
    });

    it("runbooks and config restart the pod when they change", async () => {
      const annotations = (release: Release) => release.one("Deployment").spec.template.metadata.annotations;
      const [before, after] = [annotations(await render()), annotations(full)];

      expect(after["checksum/config"]).not.toBe(before["checksum/config"]);
      expect(after["checksum/runbooks"]).not.toBe(before["checksum/runbooks"]);
    });

    it("persistence.enabled: false keeps the store in the pod", async () => {
      const release = await render(...PEOPLE, "--set", "persistence.enabled=false");

      expect(release.all("PersistentVolumeClaim")).toEqual([]);
      expect(release.pod.volumes).toContainEqual({ name: "store", emptyDir: {} });
    });

    it("persistence.existingClaim is used and no other made", async () => {
      const release = await render("--set", "persistence.existingClaim=mine");

      expect(release.all("PersistentVolumeClaim")).toEqual([]);
      expect(release.pod.volumes).toContainEqual({ name: "store", persistentVolumeClaim: { claimName: "mine" } });
    });

    it("networkPolicy.enabled lets in whom it names, to one port", () => {
      expect(full.one("NetworkPolicy").spec).toMatchObject({
        policyTypes: ["Ingress", "Egress"],
        ingress: [
          {
            ports: [{ port: "http", protocol: "TCP" }],
            from: [
              { namespaceSelector: { matchLabels: { name: "monitoring" } } },
              { podSelector: { matchLabels: { "app.kubernetes.io/name": "sealwatch-test" } } },
            ],
          },
        ],
      });
    });

    it("image.digest wins over the tag", async () => {
      const digest = `sha256:${"0".repeat(64)}`;
      const release = await render("--values", FULL, "--set", `image.digest=${digest}`);

      expect(release.pod.containers[0].image).toBe(`registry.example.org/sealwatch@${digest}`);
    });
  });

  describe("the chart's notes", () => {
    it("warn when the record of runs is lost with the pod", async () => {
      expect(await notes(...PEOPLE, "--set", "persistence.enabled=false")).toContain(
        "WARNING: persistence.enabled is false",
      );
      expect(await notes(...PEOPLE)).not.toContain("WARNING");
      expect(await notes()).not.toContain("WARNING");
    });

    it.each([
      { name: "with Slack", args: ["--values", FULL] },
      { name: "without Slack", args: PEOPLE },
    ])("say $name that terminals in the pod are one person, so that no two can agree there", async ({ args }) => {
      const text = await notes(...args);

      expect(text).toMatch(/kubectl --namespace default exec -it deployment\/\S+ -- sealwatch status/u);
      expect(text).toContain("Everyone who does this is the same person to sealwatch");
      expect(text).toContain("--id-token-file");
    });

    it("warn when the ServiceMonitor is not set up for a web configuration", async () => {
      const guarded = ["--set", "config.exporter.webConfigFile=/web.yaml,serviceMonitor.enabled=true"];

      expect(await notes(...guarded)).toContain("WARNING: config.exporter.webConfigFile is set");
      expect(await notes(...guarded, "--set", "serviceMonitor.scheme=https")).not.toContain("WARNING");
    });

    it("say how to prepare Vault, and to publish runs, and warn of a Role that no policy limits", async () => {
      const kubernetes = { namespace: "vault", statefulSet: "vault" };
      const clusters = [cluster({ kubernetes, operator: { auth: { method: "kubernetes", role: "r" } } })];
      const set = "serviceAccount.tokenAudience=vault,rbac.extraSteps={kubernetes.pause-rollout}";
      const args = ["--values", FULL, "--set", set, "--set-json", `config.clusters=${JSON.stringify(clusters)}`];

      const text = await notes(...args, "--kube-version", "1.29.0");

      expect(text).toContain(
        "-- sealwatch policy kubernetes-auth --cluster prod --service-account default/watcher --audience 'vault'",
      );
      expect(text).toContain("set config.signIn");
      expect(text).toContain("WARNING: no admission policy limits");
    });

    it("say which clusters are watched, and what is not configured", async () => {
      const text = await notes(...PEOPLE);

      expect(text).toContain("sealwatch watches: vault (3 nodes)");
      expect(text).toContain("Slack is not configured");
    });
  });
});

describe("the chart's schema", () => {
  it("knows exactly the keys of the configuration, without those that the chart sets", async () => {
    const schema = JSON.parse(await readFile(join(CHART, "values.schema.json"), "utf8")) as {
      properties: { config: { properties: object } };
    };
    const known = Object.keys(Config.shape).filter((key) => !["listen", "runbooks"].includes(key));

    expect(Object.keys(schema.properties.config.properties).sort()).toEqual(known.sort());
  });

  it("describes every value in the words of the README's table", async () => {
    type Node = { readonly description?: string; readonly properties?: Readonly<Record<string, Node>> };
    const rowsOf = ({ description, properties = {} }: Node, path: readonly string[]): readonly string[] =>
      description === undefined
        ? Object.entries(properties).flatMap(([name, inside]) => rowsOf(inside, [...path, name]))
        : [`${path.join(".")}: ${description}`];
    const schema = JSON.parse(await readFile(join(CHART, "values.schema.json"), "utf8")) as Node;
    const [, table = ""] = (await readFile(join(CHART, "README.md"), "utf8")).split("\n## Values\n");
    const rows = [...table.matchAll(/^\| `(.+?)` \| .+? \| (.+) \|$/gmu)].map(([, name, help]) => `${name}: ${help}`);

    expect(rows).toContain("image.tag: The tag defaults to the chart's appVersion.");
    expect(rows).toEqual(rowsOf(schema, []));
  });

  it("knows exactly the values of values.yaml", async () => {
    const schema = JSON.parse(await readFile(join(CHART, "values.schema.json"), "utf8")) as { properties: object };
    const values = parse(await readFile(join(CHART, "values.yaml"), "utf8")) as object;

    expect(Object.keys(schema.properties)).toEqual(Object.keys(values));
  });
});

/** Renders NOTES.txt, which `helm template` leaves out: the same text as a template of another name. */
async function notes(...args: string[]): Promise<string> {
  const copy = await mkdtemp(join(tmpdir(), "sealwatch-notes-"));
  try {
    const text = await readFile(join(CHART, "templates/NOTES.txt"), "utf8");
    await cp(CHART, copy, { recursive: true, dereference: true });
    await writeFile(
      join(copy, "templates/notes.yaml"),
      `notes: |\n  {{- include "notes" . | nindent 2 }}\n{{ define "notes" }}${text}{{ end }}`,
    );
    const { stdout, stderr, exitCode } = await helm([
      "template",
      "release",
      copy,
      "-s",
      "templates/notes.yaml",
      ...args,
    ]);
    if (exitCode !== 0) throw new Error(stderr);
    return (parse(stdout) as { notes: string }).notes;
  } finally {
    await rm(copy, { recursive: true, force: true });
  }
}
