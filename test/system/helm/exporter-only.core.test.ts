import { expect, it } from "@jest/globals";
import { parse } from "yaml";
import { Config } from "../../../src/config/schema.ts";
import { describeWith } from "../../support/real.ts";
import { EXPORTER_VALUES } from "./readme-values.ts";
import { access, cluster, render, type Rendered } from "./render.ts";

const discovery = { type: "kubernetes", namespace: "vault" };
const kubernetes = { namespace: "vault", statefulSet: "vault" };
const DISCOVERY_RULES = [{ apiGroups: [""], resources: ["pods"], verbs: ["list", "watch"] }];
const SECRET = { env: "SECRET" };
const take = { every: "6h" };

const rulesOf = ({ of }: Rendered): readonly unknown[] =>
  ["Role", "ClusterRole"].flatMap(of).flatMap(({ rules }) => rules);
const configOf = ({ all }: Rendered): Config =>
  Config.parse(parse(all.map(({ data }) => data?.["config.yaml"] ?? "").join("")));

describeWith(["helm"], "the chart where nobody can start a run", () => {
  it("installs the exporter, its ServiceMonitor and its rules from the README's ten lines", async () => {
    const release = await render(parse(EXPORTER_VALUES) as object, "--skip-tests");

    expect(EXPORTER_VALUES.split("\n")).toHaveLength(10);
    expect(new Set(release.all.map(({ kind }) => kind))).toEqual(
      new Set([
        "ConfigMap",
        "Deployment",
        "PrometheusRule",
        "Role",
        "RoleBinding",
        "Service",
        "ServiceAccount",
        "ServiceMonitor",
      ]),
    );
    expect(rulesOf(release)).toEqual(DISCOVERY_RULES);
    expect(release.text).not.toContain("claimName");
    expect(configOf(release).serverLogs?.pods).toBe(false);
  });

  it("grants nothing for runbooks or drills", async () => {
    const clusters = [cluster({ discovery, kubernetes, restoreDrill: { pod: { namespace: "drills" } } })];

    const release = await render({ config: { clusters, access: { people: [], groups: [] }, schedule: [] } });

    expect(rulesOf(release)).toEqual(DISCOVERY_RULES);
    expect(release.of("ValidatingAdmissionPolicy")).toEqual([]);
  });

  it.each([{ serverLogs: { pods: true } }, { auditLog: { callerLabels: true } }])(
    "reads the pods' logs with %j",
    async (more) => {
      const { of, text } = await render({ config: { clusters: [cluster({ discovery })], ...more } });

      expect(JSON.stringify(of("Role"))).toContain("pods/log");
      expect(text).not.toContain("pods: false");
    },
  );

  it.each([
    { access },
    { access: { groups: [{ name: "ops", role: "approver" }] } },
    { slack: { appToken: SECRET, botToken: SECRET, channel: "C0VAULT" } },
    { signIn: { sessionKey: SECRET } },
    { schedule: [{ name: "drill", runbook: "restore-drill", when: "0 9 * * 1" }] },
  ])("gives way to the claim and the runbooks' Role with %j", async (more) => {
    const release = await render({ config: { clusters: [cluster({ kubernetes })], ...more } });

    const annotations = { "helm.sh/resource-policy": "keep", "argocd.argoproj.io/sync-options": "Prune=false" };
    expect(release.of("PersistentVolumeClaim")).toMatchObject([{ metadata: { annotations } }]);
    expect(rulesOf(release)).toContainEqual(expect.objectContaining({ resources: ["pods/eviction"] }));
  });

  it.each([
    { persistence: { enabled: true } },
    { config: { clusters: [cluster({ backups: [{ name: "disk", directory: "/var/lib/sealwatch/backups", take }] })] } },
  ])("still has a claim with %j", async (values) => {
    const { of, text } = await render(values);

    expect(of("PersistentVolumeClaim")).toHaveLength(1);
    expect(text).toContain("claimName: sealwatch");
  });

  it("runs several pods without a database, unless each would take snapshots", async () => {
    const clusters = [cluster({ backups: [{ name: "bucket", s3: { bucket: "backups" }, take }] })];

    expect((await render({ replicas: 2 })).of("Deployment")).toMatchObject([
      { spec: { replicas: 2, strategy: { type: "RollingUpdate" } } },
    ]);
    await expect(render({ replicas: 2, config: { clusters } })).rejects.toThrow("config.store.postgres");
  });
});
