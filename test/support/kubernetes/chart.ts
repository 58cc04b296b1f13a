import type { ServerProduct } from "../../../src/demo/openbao/openbao.ts";
import { ensureNamespace, pathOf, type Release } from "./objects.ts";

/** The values of the official charts that matter to sealwatch. */
export type ChartValues = {
  /** Default `OnDelete`. */
  readonly strategy?: "OnDelete" | "RollingUpdate";
  /** Default `Parallel`. */
  readonly podManagement?: "Parallel" | "OrderedReady";
  /** The name of the data claim's template; default `data`. */
  readonly dataVolume?: "data" | "vault-raft";
  /** A second container, which enters the key shares. */
  readonly unsealer?: object;
  /** A second claim for each pod, `audit`. */
  readonly auditStorage?: boolean;
  /** A liveness probe, which restarts a sealed server after this many seconds; the charts have none by default. */
  readonly livenessAfterSeconds?: number;
  /** Between SIGTERM and SIGKILL; default 10. */
  readonly graceSeconds?: number;
  /** Default true: a disruption budget with `maxUnavailable: 1`. */
  readonly budget?: boolean;
  /** What happens to the claims of pods that are scaled away; default `Retain`. */
  readonly whenScaled?: "Retain" | "Delete";
};

type Servers = { readonly product: ServerProduct; readonly image: string; readonly replicas: number };

/** Creates what `helm install` of hashicorp/vault or openbao/openbao creates with raft, as far as sealwatch reads it. */
export async function installChart(release: Release, servers: Servers, values: ChartValues): Promise<void> {
  const { api, namespace, name } = release;
  const labels = { "app.kubernetes.io/name": servers.product, "app.kubernetes.io/instance": name };
  const matchLabels = { ...labels, component: "server" };
  const metadata = { name, labels: { ...labels, "app.kubernetes.io/managed-by": "Helm" } };
  const volumes = [values.dataVolume ?? "data", ...(values.auditStorage === true ? ["audit"] : [])];
  await ensureNamespace(api, namespace);
  await api.admin("POST", pathOf(release, "services"), {
    metadata: { ...metadata, name: `${name}-internal` },
    spec: { clusterIP: "None", publishNotReadyAddresses: true, selector: matchLabels, ports: [{ port: 8200 }] },
  });
  await api.admin("POST", pathOf(release, "statefulsets"), {
    metadata,
    spec: {
      serviceName: `${name}-internal`,
      replicas: servers.replicas,
      podManagementPolicy: values.podManagement ?? "Parallel",
      updateStrategy: { type: values.strategy ?? "OnDelete" },
      persistentVolumeClaimRetentionPolicy: { whenScaled: values.whenScaled ?? "Retain" },
      selector: { matchLabels },
      template: {
        metadata: { labels: matchLabels },
        spec: {
          terminationGracePeriodSeconds: values.graceSeconds ?? 10,
          containers: [serverContainer(servers, volumes, values), ...(values.unsealer ? [values.unsealer] : [])],
        },
      },
      volumeClaimTemplates: volumes.map((volume) => ({
        metadata: { name: volume },
        spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "10Gi" } } },
      })),
    },
  });
  if (values.budget === false) return;
  const spec = { maxUnavailable: 1, selector: { matchLabels } };
  await api.admin("POST", pathOf(release, "poddisruptionbudgets"), { metadata, spec });
}

function serverContainer({ product, image }: Servers, volumes: readonly string[], values: ChartValues): object {
  const command = [product === "vault" ? "vault" : "bao", "status", "-tls-skip-verify"];
  const httpGet = { path: "/v1/sys/health?standbyok=true", port: 8200, scheme: "HTTPS" };
  const { livenessAfterSeconds: initialDelaySeconds } = values;
  return {
    name: product,
    image,
    ports: [
      { name: "https", containerPort: 8200 },
      { name: "https-internal", containerPort: 8201 },
    ],
    volumeMounts: volumes.map((name) => ({
      name,
      mountPath: name === "vault-raft" ? "/vault/file" : `/${product}/${name}`,
    })),
    readinessProbe: { exec: { command }, failureThreshold: 2 },
    ...(initialDelaySeconds !== undefined && { livenessProbe: { httpGet, initialDelaySeconds, failureThreshold: 2 } }),
  };
}
