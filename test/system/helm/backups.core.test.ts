import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, it } from "@jest/globals";
import { parse, parseAllDocuments, stringify } from "yaml";
import { Config } from "../../../src/config/schema.ts";
import { describeWith } from "../../support/real.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { helm } from "./helm.ts";

type Manifest = {
  readonly kind: string;
  readonly data?: Readonly<Record<string, string>>;
  readonly spec?: { readonly template: { readonly metadata: object; readonly spec: object } };
};

/** Renders the chart for one cluster with these backups. */
async function render(backups: readonly object[], values: object = {}) {
  await using directory = await temporaryDirectory();
  const file = join(directory.path, "values.yaml");
  const clusters = [{ name: "prod", discovery: { type: "dns", name: "vault" }, backups }];
  await writeFile(file, stringify({ config: { clusters }, ...values }));
  const { exitCode, stdout, stderr } = await helm([
    "template",
    "watch",
    "helm/sealwatch",
    "-n",
    "monitoring",
    "-f",
    file,
  ]);
  if (exitCode !== 0) throw new Error(stderr);
  const all = parseAllDocuments(stdout).flatMap((document) => (document.toJS() as Manifest | null) ?? []);
  const of = (kind: string): readonly Manifest[] => all.filter((manifest) => manifest.kind === kind);
  const [text = ""] = all.flatMap(({ data }) => data?.["config.yaml"] ?? []);
  return { of, pod: of("Deployment")[0]?.spec?.template, config: Config.parse(parse(text)) };
}

const job = (namespace: string, name: string, more: object = {}) => ({
  name: `${namespace}-${name}`,
  cronJob: { namespace, name, ...more },
});

describeWith(["helm"], "the chart, for backup destinations", () => {
  it("lets the service account get exactly the configured CronJobs, and mounts its token", async () => {
    const { of, pod } = await render([job("vault", "hourly"), job("bao", "copy"), job("vault", "daily")]);

    const role = (namespace: string, resourceNames: readonly string[]) => ({
      metadata: { name: "watch-sealwatch-backups", namespace },
      rules: [{ apiGroups: ["batch"], resources: ["cronjobs"], resourceNames, verbs: ["get"] }],
    });
    expect(of("Role")).toMatchObject([role("bao", ["copy"]), role("vault", ["hourly", "daily"])]);
    expect(of("RoleBinding")).toHaveLength(2);
    expect(pod?.spec).toMatchObject({ automountServiceAccountToken: true });
  });

  it.each([
    { name: "a kubeconfig says as whom", backup: job("vault", "hourly", { kubeconfigFile: "/k" }), isMounted: false },
    { name: "told to leave it to others", backup: job("vault", "hourly"), rbac: { create: false }, isMounted: true },
  ])("makes no Role when $name", async ({ backup, rbac = {}, isMounted }) => {
    const { of, pod } = await render([backup], { rbac });

    expect([...of("Role"), ...of("RoleBinding")]).toEqual([]);
    expect(pod?.spec).toMatchObject({ automountServiceAccountToken: isMounted });
  });

  it.each([
    { name: "a CronJob without a name", place: { cronJob: { namespace: "vault" } }, says: "cronJob" },
    {
      name: "a key of S3 in the values",
      place: { s3: { bucket: "b", secretAccessKey: "x" } },
      says: "secretAccessKey",
    },
    { name: "a key of Azure in the values", place: { azure: { accountKey: "x" } }, says: "accountKey" },
    { name: "a token of Google in the values", place: { gcs: { accessToken: "x" } }, says: "accessToken" },
  ])("refuses $name", async ({ place, says }) => {
    await expect(render([{ name: "b", ...place }])).rejects.toThrow(says);
  });

  it("gives the login of `take` the pod's token, or the one for Vault's audience", async () => {
    const take = { every: "6h", auth: { method: "kubernetes", role: "snapshots" } };
    const backups = [{ name: "b", s3: { bucket: "backups" }, take }];

    expect((await render(backups)).pod?.spec).toMatchObject({ automountServiceAccountToken: true });
    const { pod, config } = await render(backups, { serviceAccount: { tokenAudience: "vault" } });
    expect(config.clusters[0]?.backups[0]?.take?.auth).toMatchObject({ jwtFile: "/var/run/secrets/sealwatch/token" });
    expect(pod?.spec).toMatchObject({
      volumes: expect.arrayContaining([expect.objectContaining({ name: "login-token" })]),
    });
  });

  it("passes on the marks of a workload identity, and mounts no token of its own for it", async () => {
    const backups = [
      { name: "gcs", gcs: { bucket: "backups" } },
      { name: "azure", azure: { account: "backups", container: "vault" } },
    ];
    const annotations = { "iam.gke.io/gcp-service-account": "a@b.example", "azure.workload.identity/client-id": "c" };
    const podLabels = { "azure.workload.identity/use": "true" };

    const { of, pod } = await render(backups, { serviceAccount: { annotations }, podLabels });

    expect(of("ServiceAccount")).toMatchObject([{ metadata: { annotations } }]);
    expect(pod).toMatchObject({ metadata: { labels: podLabels }, spec: { automountServiceAccountToken: false } });
  });

  it("mounts a Secret where the logins of the clouds name their files", async () => {
    const mountPath = "/etc/sealwatch/secrets/backups";
    const backups = [
      { name: "gcs", gcs: { bucket: "backups", credentialsFile: `${mountPath}/key.json` } },
      { name: "azure", azure: { account: "backups", container: "vault", sasToken: { file: `${mountPath}/sas` } } },
    ];

    const { pod, config } = await render(backups, { secrets: [{ secretName: "backups" }] });

    expect(config.clusters[0]?.backups).toMatchObject(backups);
    expect(pod?.spec).toMatchObject({
      containers: [{ volumeMounts: expect.arrayContaining([expect.objectContaining({ mountPath })]) }],
    });
  });

  it("takes snapshots only into a directory on a writable volume", async () => {
    const backups = [{ name: "disk", directory: "/backups/prod", take: { every: "6h" } }];
    const mounted = async (mount: object) => await render(backups, { extraVolumeMounts: [{ name: "b", ...mount }] });
    const refusal = "backup disk takes snapshots into /backups/prod: mount a volume there";

    await expect(mounted({ mountPath: "/backups/" })).resolves.toBeDefined();
    await expect(mounted({ mountPath: "/backups", readOnly: true })).rejects.toThrow(refusal);
    await expect(mounted({ mountPath: "/back" })).rejects.toThrow(refusal);
  });
});
