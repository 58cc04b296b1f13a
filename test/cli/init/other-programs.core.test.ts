import { execFile } from "node:child_process";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, it } from "@jest/globals";
import { parse, parseAllDocuments } from "yaml";
import { loadRunbooks } from "../../../src/app/load-settings.ts";
import { configurationOf, helmValuesText } from "../../../src/cli/init/configuration.ts";
import { filesOf } from "../../../src/cli/init/files.ts";
import { makePlan } from "../../../src/cli/init/plan.ts";
import { Config } from "../../../src/config/schema.ts";
import { createCertificateAuthority } from "../../../src/demo/openbao/certificates.ts";
import { render } from "../../system/helm/render.ts";
import { helm } from "../../system/helm/helm.ts";
import { requireBinary } from "../../support/binaries.ts";
import { describeWith } from "../../support/real.ts";
import { startInitFixture, TWO } from "./init-fixture.ts";

const run = async (tool: "promtool" | "amtool", ...args: readonly string[]): Promise<string> =>
  (await promisify(execFile)(requireBinary(tool), args)).stdout.trim();

const routeOf = async (file: string, ...labels: readonly string[]): Promise<string> =>
  await run("amtool", "config", "routes", "test", `--config.file=${file}`, ...labels);

/** With a byte-order mark, CRLF, an empty section, an anchor, and scalars that only YAML 1.1 reads rightly. */
const PROMETHEUS = `\uFEFF# mine
global: { scrape_interval: 1m, external_labels: { zone: 010 } }
rule_files:
  # - "first_rules.yml"
alerting:
scrape_configs:
- &node
  job_name: node
  honor_labels: on
  static_configs: [{ targets: ["node.example:9100"] }]
- <<: *node
  job_name: other
`.replaceAll("\n", "\r\n");

const ALERTMANAGER = `# mine
route:
  receiver: team
  routes: [{ matchers: [team = "db"], receiver: db }]
receivers:
  - name: team
  - name: db
`;

describeWith(["promtool", "amtool"], "what init writes for Prometheus and Alertmanager", () => {
  const ALERTMANAGER_URL = ["--alertmanager", "https://alerts.example/am"];

  it("is valid by itself", async () => {
    await using fixture = await startInitFixture();
    await fixture.init([...TWO, ...ALERTMANAGER_URL]);

    expect(await run("promtool", "check", "config", join(fixture.out, "prometheus/prometheus.yml"))).toMatch(
      /\d\d+ rules found/u,
    );
    const file = join(fixture.out, "alertmanager/alertmanager.yml");
    expect(await routeOf(file, "vault_cluster=prod", "runbook=sealed-node", "severity=critical")).toBe(
      "sealwatch,pager",
    );
  });

  it("adds to existing files, and leaves their jobs, comments and pages as they are", async () => {
    await using fixture = await startInitFixture();
    const [prometheus, alertmanager] = [join(fixture.home, "prometheus.yml"), join(fixture.home, "alertmanager.yml")];
    await Promise.all([writeFile(prometheus, PROMETHEUS), writeFile(alertmanager, ALERTMANAGER)]);
    const flags = [...TWO, ...ALERTMANAGER_URL, "--prometheus-config", prometheus, "--alertmanager-config"];

    expect((await fixture.init([...flags, alertmanager])).code).toBe(0);

    expect(await run("promtool", "check", "config", join(fixture.out, "prometheus/prometheus.yml"))).toMatch(
      /\d\d+ rules found/u,
    );
    const text = (await fixture.files())["prometheus/prometheus.yml"] ?? "";
    for (const preserved of ["# mine", "zone: 010", "honor_labels: on", "first_rules.yml"])
      expect(text).toContain(preserved);
    expect(parse(text, { merge: true })).toMatchObject({
      scrape_configs: [{ job_name: "node" }, { job_name: "other" }, { job_name: "sealwatch", scrape_interval: "15s" }],
      alerting: { alertmanagers: [{ scheme: "https", path_prefix: "/am" }] },
    });
    const merged = join(fixture.out, "alertmanager/alertmanager.yml");
    for (const labels of [["team=db"], ["team=web"], ["team=db", "runbook=x"], ["runbook=x"]]) {
      const ours = labels.includes("runbook=x") ? "sealwatch," : "";
      expect(await routeOf(merged, "vault_cluster=prod", ...labels)).toBe(
        ours + (await routeOf(alertmanager, ...labels)),
      );
    }
    expect(await routeOf(merged, "alertname=SealwatchTestAlert")).toBe("sealwatch");
    expect(await readFile(prometheus, "utf8")).toBe(PROMETHEUS);
    const again = await fixture.init([...flags, merged, "--out", join(fixture.home, "again")]);
    expect(again).toMatchObject({ code: 2, err: expect.stringContaining("already has name sealwatch") });
  });

  it("does not load the rules twice, and does not quote a broken file", async () => {
    await using fixture = await startInitFixture();
    const file = join(fixture.home, "prometheus.yml");
    await writeFile(file, "password: [canary\nx: y");
    const broken = await fixture.init([...TWO, "--prometheus-config", file]);
    await writeFile(file, 'rule_files: ["*.yaml"]');
    await fixture.init([...TWO, "--prometheus-config", file]);

    expect(broken).toMatchObject({ code: 2, err: expect.stringContaining("not valid YAML at line") });
    expect(broken.err).not.toContain("canary");
    expect(parse((await fixture.files())["prometheus/prometheus.yml"] ?? "").rule_files).toEqual(["*.yaml"]);
  });
});

describeWith(["helm", "openssl"], "what init writes for Helm", () => {
  const configIn = (text: string) => parse(parse(text).data["config.yaml"] ?? Object.values(parse(text).data)[0]);

  it("renders, with its names as text and every secret in the one Secret", async () => {
    const names = ["no", "010", "{{ fail 1 }}", "who?"];
    await using fixture = await startInitFixture({ names });
    const { caFile } = await createCertificateAuthority(join(fixture.home, "tls"), "prod");
    const flags = ["--helm", "watch", "--image", "registry.example:5000/sealwatch:1.0", "--slack-channel", "C0VAULT"];
    await fixture.init([...flags, "--approver", "on=U01,{{ .Release.Name }}=U02"], { env: { VAULT_CACERT: caFile } });
    const template = async (...more: readonly string[]) =>
      await helm(["template", "any", "helm/sealwatch", "-n", "watch", "-f", join(fixture.out, "values.yaml"), ...more]);

    const { exitCode, stdout, stderr } = await template();

    expect([exitCode, stderr]).toEqual([0, expect.not.stringContaining("Error")]);
    for (const part of [
      "ServiceMonitor",
      "PrometheusRule",
      "AlertmanagerConfig",
      "registry.example:5000/sealwatch:1.0",
    ])
      expect(stdout).toContain(part);
    expect(stdout).toMatch(/serviceAccountName: "?sealwatch"?$/mu);
    const config = configIn((await template("--show-only", "templates/configmap.yaml")).stdout);
    expect(config.clusters[0].nodes.map(({ name }: { name: unknown }) => name).sort()).toEqual(names.toSorted());
    expect(config.access.people.map(({ name }: { name: unknown }) => name)).toEqual(["on", "{{ .Release.Name }}"]);
    const files = await fixture.files();
    const named = JSON.stringify(config).match(/(?<=\/etc\/sealwatch\/secrets\/sealwatch\/)[^"]+/gu) ?? [];
    expect(named.map((key) => `secrets/${key}`).sort()).toEqual(
      Object.keys(files).filter((path) => path.startsWith("secrets/")),
    );
    expect(files["vault-setup.sh"]).toMatch(/\(binding_of \S+ \S+ watch\)/u);
  });

  it("prints flags with which the chart needs no Prometheus operator, and a forward to its Service", async () => {
    await using fixture = await startInitFixture();
    const { out } = await fixture.init([...TWO, "--helm", "watch", "--image", "sealwatch"]);
    const flags = /`(--set \S+)`/u.exec(out)?.[1]?.split(" ") ?? [];
    const [, service, port] = /port-forward service\/(\S+) 9410:(\d+)/u.exec(out) ?? [];

    const { stdout } = await helm(["template", "helm/sealwatch", "-f", join(fixture.out, "values.yaml"), ...flags]);

    expect(stdout).not.toContain("monitoring.coreos.com");
    expect(
      parseAllDocuments(stdout)
        .map((each) => each.toJS())
        .find((each) => each?.kind === "Service"),
    ).toMatchObject({
      metadata: { name: service },
      spec: { ports: [{ port: Number(port) }] },
    });
  });

  it("discovers the pods of the official chart, with a Role in their namespace", async () => {
    const pods = { statefulSet: "vault", namespace: undefined, isPlainHttp: false };
    const cluster = { product: "vault", version: "", clusterId: "", clusterName: "prod" } as const;
    const answers = { helm: "watch", image: "sealwatch", podNamespace: "ops", approver: ["alice", "bob"] };
    const plan = makePlan({ ...cluster, tls: {}, nodes: [], size: 3, pods }, answers, false);

    const values = parse(helmValuesText(plan));

    expect(values.config.clusters[0]).toMatchObject({
      discovery: { serverName: "{pod}.vault-internal" },
      expectedNodes: 3,
    });
    const roles = (await render(values)).of("Role");
    expect(new Set(roles.map(({ metadata }) => metadata.namespace))).toEqual(new Set(["ops"]));
  });

  it.each([false, true])(
    "reviews the alerts and Roles that the chart renders, with watchOnly: %s",
    async (watchOnly) => {
      const pods = { statefulSet: "vault", namespace: "ops", isPlainHttp: false };
      const telemetry = { state: "on", hasClusterName: true };
      const found = { product: "vault", version: "", clusterId: "", clusterName: "prod", tls: {}, nodes: [], size: 3 };
      const flags = { helm: "watch", image: "sealwatch", approver: ["alice", "bob"], out: ".", watchOnly };
      const plan = makePlan({ ...found, pods, telemetry }, flags, false);
      const config = Config.parse(configurationOf(plan));

      const [review, values] = await filesOf(plan, { config, ...(await loadRunbooks({ config })) }, flags);

      const chart = await render(parse(values.text));
      const rules = chart
        .of("PrometheusRule")
        .flatMap(({ spec }) => spec.groups.flatMap((group) => group.rules.filter((rule) => "alert" in rule)));
      expect(review.text.match(/(?<=^\| `)(?:Vault|Sealwatch)\w+/gmu)).toEqual(
        rules
          .flatMap(({ alert, labels }): string[] => (labels.severity === "critical" ? [alert] : []))
          .sort((left, right) => (left < right ? -1 : 1)),
      );
      const granted = [...chart.of("Role"), ...chart.of("ClusterRole")]
        .flatMap((role) => role.rules)
        .flatMap(({ verbs, resources: [resource] }) =>
          verbs.map((verb) => (["get", "list", "watch"].includes(verb) ? resource : `${verb} ${resource}`)),
        );
      const listed = /^## Its rights in Kubernetes.*?(^- .*?)^## /msu
        .exec(review.text)?.[1]
        .match(/(?<=`)\w[^`]*(?=`)/gu);
      expect(new Set(listed)).toEqual(new Set(granted));
      expect(granted.some((grant) => grant.includes(" "))).toBe(!watchOnly);
    },
  );
});
