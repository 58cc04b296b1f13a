/* Installs three servers with values of the official charts, and plays their administrator and key holders. */
import { readFile } from "node:fs/promises";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { typeShare } from "../../features/restore-drill/drill-source.ts";
import { SEAL_STANZA, startKms } from "./kms.ts";
import * as setting from "./setting.ts";
import { eventually, shell, SLOWLY } from "./shell.ts";

const { binary, isTransit, NAMESPACE, pods, product, scheme, statefulSet } = setting;

export const KUBECTL = `kubectl --namespace ${NAMESPACE}`;
export const CA_FILE = "ca.crt";
const KEYS_FILE = "keys.json";
const TLS = `/${product}/userconfig/tls`;

export const inPod = (pod: string): string => `${KUBECTL} exec --stdin ${pod} --`;
export const valueOf = async (object: string, path: string): Promise<string> =>
  await shell(`${KUBECTL} get ${object} --output 'jsonpath={${path}}'`);

type Keys = { readonly root_token: string; readonly unseal_keys_b64: readonly string[] };
export const readKeys = async (): Promise<Keys> => JSON.parse(await readFile(KEYS_FILE, "utf8")) as Keys;

/** By the label that service registration sets. */
export async function activePod(): Promise<string> {
  const list = `${KUBECTL} get pods --selector ${product}-active=true --output 'jsonpath={.items[*].metadata.name}'`;
  return await eventually(`${list} | grep -x '[^ ]\\+'`);
}

export async function asRoot(script: string): Promise<string> {
  return await shell(
    `${inPod(await activePod())} sh`,
    `export VAULT_TOKEN=${(await readKeys()).root_token}\n${script}`,
  );
}

export async function typeShares(command: string): Promise<void> {
  const { KUBECONFIG, KUBECACHEDIR } = process.env;
  const login = `KUBECONFIG=${KUBECONFIG} KUBECACHEDIR=${KUBECACHEDIR}`;
  for (const share of (await readKeys()).unseal_keys_b64.slice(0, 2)) await typeShare(`${login} ${command}`, share);
}

/** A server that joins takes shares only once it has found the leader, so the key holders may have to type again. */
export async function unseal(command: string): Promise<void> {
  const pod = pods.find((name) => command.includes(name)) ?? "";
  const isOpen = async (): Promise<string> => await shell(`${inPod(pod)} ${binary} status`);
  const typeAgain = async (): Promise<string> => await typeShares(command).then(isOpen);
  await waitFor(`${pod} unsealed`, async () => await isOpen().catch(typeAgain), { ...SLOWLY, everyMs: 3000 });
}

/** Teams write it at either length, so each product gets one. */
const POD_DOMAIN = `${statefulSet}-internal${product === "vault" ? "" : `.${NAMESPACE}.svc.cluster.local`}`;

const retryJoin = (pod: string): string => `retry_join {
    leader_api_addr = "${scheme}://${pod}.${POD_DOMAIN}:8200"
    ${isTransit ? `leader_ca_cert_file = "${TLS}/${CA_FILE}"` : ""}
  }`;

/** OpenBao takes audit devices only from its configuration. */
const AUDIT_STANZA = 'audit "file" "stdout" { options { file_path = "stdout" } }';

const CONFIG = `${product === "vault" ? "disable_mlock = true" : AUDIT_STANZA}
listener "tcp" {
  address = "[::]:8200"
  cluster_address = "[::]:8201"
  ${isTransit ? `tls_cert_file = "${TLS}/tls.crt"\n  tls_key_file = "${TLS}/tls.key"` : "tls_disable = true"}
}
storage "raft" {
  path = "/${product}/data"
  ${pods.map(retryJoin).join("\n  ")}
}
service_registration "kubernetes" {}
telemetry {
  prometheus_retention_time = "24h"
  disable_hostname = true
}
${isTransit ? SEAL_STANZA : ""}
`;

const REPOSITORY =
  product === "vault" ? { repository: "sealwatch.test/server" } : { registry: "sealwatch.test", repository: "server" };

const TLS_VALUES = {
  extraEnvironmentVars: { [`${binary.toUpperCase()}_CACERT`]: `${TLS}/${CA_FILE}` },
  volumes: [{ name: "tls", secret: { secretName: "tls" } }],
  volumeMounts: [{ name: "tls", mountPath: TLS }],
};

const VALUES = {
  nameOverride: product,
  global: { tlsDisable: !isTransit },
  injector: { enabled: false },
  server: {
    image: { ...REPOSITORY, tag: setting.oldVersion },
    // There is only one host.
    affinity: "",
    // Without a request, the readiness probe times out on a busy machine.
    resources: { requests: { cpu: "300m" } },
    dataStorage: { size: "1Gi" },
    ha: { enabled: true, raft: { enabled: true, config: CONFIG } },
    ...(isTransit ? TLS_VALUES : { updateStrategyType: "RollingUpdate" }),
  },
};

/** As is usual, the certificate lacks the pods' IP addresses, although those are what the servers advertise. */
async function createCertificate(): Promise<void> {
  const create = "openssl req -x509 -newkey rsa:2048 -nodes -days 365";
  const names = `DNS:*.${POD_DOMAIN},DNS:*.${NAMESPACE}.svc,IP:127.0.0.1`;
  const extensions = `-addext 'subjectAltName=${names}' -addext basicConstraints=CA:FALSE`;
  await shell(`${create} -subj /CN=ca -keyout ca.key -out ${CA_FILE}`);
  await shell(`${create} -subj /CN=server -keyout tls.key -out tls.crt -CA ${CA_FILE} -CAkey ca.key ${extensions}`);
  await shell(`${KUBECTL} create secret generic tls --from-file=${CA_FILE},tls.crt,tls.key`);
}

export async function untilAllVote(): Promise<void> {
  const hasTolerance = `${binary} operator raft autopilot state | grep 'Failure Tolerance: *1'`;
  await waitFor("three healthy voters", async () => await asRoot(hasTolerance), SLOWLY);
  await eventually(`${KUBECTL} wait --for=condition=Ready pod ${pods.join(" ")}`);
}

export async function startServers(): Promise<void> {
  await shell(`kubectl create namespace ${NAMESPACE}`);
  if (isTransit) await Promise.all([startKms(), createCertificate()]);
  const install = `helm install ${setting.RELEASE} ${setting.serversChart} --namespace ${NAMESPACE} --values -`;
  await shell(install, JSON.stringify(VALUES));
  const kind = isTransit ? "recovery" : "key";
  const init = `${binary} operator init -${kind}-shares=3 -${kind}-threshold=2 -format=json`;
  await eventually(`${inPod(pods[0])} ${init} > ${KEYS_FILE}`);
  if (!isTransit) for (const pod of pods) await unseal(`${KUBECTL} exec -it ${pod} -- ${binary} operator unseal`);
  await untilAllVote();
  if (product === "vault") await asRoot("vault audit enable file file_path=stdout");
}
