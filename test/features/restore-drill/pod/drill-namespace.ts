import { readFile } from "node:fs/promises";
import { dirname } from "node:path";
import { scratchPodGrants } from "../../../../src/features/restore-drill/pod/grants.ts";
import { RestoreDrill } from "../../../../src/features/restore-drill/config.ts";
import type { OpenBaoCluster, ServerProduct } from "../../../../src/demo/openbao/openbao.ts";
import { readVersion, requireBinary } from "../../../support/binaries.ts";
import { startKubernetesApi, type KubernetesApi } from "../../../support/kubernetes-api.ts";
import { OUTSIDE_IP, startScratchKubelet, type ScratchKubelet } from "../../../support/kubernetes/scratch-kubelet.ts";
import { createServiceAccount, type ServiceAccount } from "../../../support/kubernetes/service-account.ts";
import { typeShare, type PreparedDrill } from "../drill-source.ts";

export const PODS = "/api/v1/namespaces/drills/pods";
export const POLICIES = "/apis/networking.k8s.io/v1/namespaces/drills/networkpolicies";

/** A real API server with the namespace `drills`, which enforces the Pod Security Standard `restricted`. */
export type DrillNamespace = AsyncDisposable & {
  readonly api: KubernetesApi;
  /** It has exactly the grants of a drill. */
  readonly account: ServiceAccount;
  /** The least that `restoreDrill.pod` needs. */
  readonly pod: { readonly namespace: string; readonly kubeconfigFile: string };
  /** The names of its pods and policies. */
  readonly objects: () => Promise<readonly string[]>;
};

export async function startDrillNamespace(): Promise<DrillNamespace> {
  await using stack = new AsyncDisposableStack();
  // Otherwise the API server translates kubectl's WebSocket into SPDY, which the tests' kubelet does not speak.
  const api = stack.use(await startKubernetesApi(["--feature-gates=TranslateStreamCloseWebsocketRequests=false"]));
  const labels = { "pod-security.kubernetes.io/enforce": "restricted" };
  await api.admin("POST", "/api/v1/namespaces", { metadata: { name: "drills", labels } });
  const account = await createServiceAccount(api, "monitoring", "sealwatch");
  const pod = { namespace: "drills", kubeconfigFile: account.kubeconfigFile };
  await account.grant(scratchPodGrants({ restoreDrill: RestoreDrill.parse({ pod }) }));
  const namesAt = async (path: string): Promise<readonly string[]> =>
    ((await api.admin("GET", path)) as { items: { metadata: { name: string } }[] }).items.map(
      ({ metadata }) => metadata.name,
    );
  const owned = stack.move();
  return {
    api,
    account,
    pod,
    objects: async () => [...(await namesAt(PODS)), ...(await namesAt(POLICIES))],
    [Symbol.asyncDispose]: async () => await owned.disposeAsync(),
  };
}

/** The same, with a host that has the official image of the product's version. */
export type PodSite = DrillNamespace & {
  readonly kubelet: ScratchKubelet;
  readonly image: string;
  /** `restoreDrill` for a prepared cluster. With `kms`, this makes the Secrets of its seal, and needs the stanza. */
  readonly settingsFor: (prepared: PreparedDrill, kms?: OpenBaoCluster) => Promise<PodSettings>;
  /** Runs the key holders' command with the real kubectl, and types a share. */
  readonly typeShare: (command: string, share: string) => Promise<void>;
};

type PodSettings = Readonly<Record<string, unknown>> & { readonly pod: object };

export async function startPodSite(product: ServerProduct): Promise<PodSite> {
  await using stack = new AsyncDisposableStack();
  const namespace = stack.use(await startDrillNamespace());
  const { api, pod } = namespace;
  const [repository, name] = product === "vault" ? ["hashicorp/vault", "vault"] : ["openbao/openbao", "bao"];
  const image = `${repository}:${await readVersion(product)}`;
  const images = { [image]: { [name]: requireBinary(product) }, "without-server": {} };
  const kubelet = stack.use(await startScratchKubelet(api, { namespace: "drills", images }));
  const owned = stack.move();
  return {
    ...namespace,
    kubelet,
    image,
    settingsFor: async ({ restoreDrill }, kms) => {
      const shared = { ...restoreDrill, program: undefined, sealFile: undefined, files: undefined, pod };
      if (kms === undefined) return shared;
      const { port } = new URL((await kms.activeNode()).address);
      kubelet.outside.add(Number(port));
      const seal = await storeSeal(api, await readFile(String(restoreDrill["sealFile"]), "utf8"), kms);
      return { ...shared, allow: [`${OUTSIDE_IP}:${port}`], pod: { ...pod, ...seal } };
    },
    typeShare: async (command, share) => {
      const variables = `KUBECONFIG=${api.adminKubeconfig} KUBECACHEDIR=${dirname(api.adminKubeconfig)}/cache`;
      await typeShare(`${variables} ${command.replace("kubectl", requireBinary("kubectl"))}`, share);
    },
    [Symbol.asyncDispose]: async () => await owned.disposeAsync(),
  };
}

/** The stanza, its token as a variable and its CA as a file: each of the three ways in which a Pod gets a Secret. */
async function storeSeal(api: KubernetesApi, stanza: string, kms: OpenBaoCluster): Promise<object> {
  const setting = (name: string): string => new RegExp(`\\b${name}\\s*=\\s*"([^"]*)"`, "u").exec(stanza)?.[1] ?? "";
  const text = `seal "transit" {
    address = "${setting("address").replace("127.0.0.1", OUTSIDE_IP)}"
    key_name = "${setting("key_name")}"
    mount_path = "${setting("mount_path")}"
    tls_ca_cert = "/etc/kms/ca.pem"
    tls_server_name = "localhost"
  }`;
  const secrets = {
    seal: { stanza: text, token: setting("token") },
    "kms-ca": { "ca.pem": kms.caFile === "" ? "" : await readFile(kms.caFile, "utf8") },
  };
  for (const [name, stringData] of Object.entries(secrets))
    await api.admin("POST", "/api/v1/namespaces/drills/secrets", { metadata: { name }, stringData });
  return {
    seal: { name: "seal", key: "stanza" },
    env: [{ name: "VAULT_TOKEN", secret: { name: "seal", key: "token" } }],
    files: [{ secret: "kms-ca", mountPath: "/etc/kms" }],
  };
}

/** The command for the key holders in a text of progress; undefined if it has none. */
export function kubectlCommandIn(text: string): string | undefined {
  return /kubectl exec -it [\w -]+ operator unseal/u.exec(text)?.[0];
}
