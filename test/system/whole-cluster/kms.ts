/* The transit server that unseals the others: one pod in development mode. */
import { binary, imageOf, newVersion } from "./setting.ts";
import { eventually, shell } from "./shell.ts";

export const KMS_HOST = "kms.kms.svc.cluster.local:8200";
export const KMS_PODS = { namespace: "kms", labels: { run: "kms" }, port: 8200 };
export const KMS_KEY = "unseal";
export const KMS_TOKEN = "token-of-the-seal";

export const SEAL_STANZA = `seal "transit" {
  address = "http://${KMS_HOST}"
  token = "${KMS_TOKEN}"
  mount_path = "transit"
  key_name = "${KMS_KEY}"
}`;

const IN_POD = `kubectl --namespace kms exec --stdin kms -- ${binary}`;

export async function startKms(): Promise<void> {
  const env = "--env VAULT_ADDR=http://127.0.0.1:8200 --env VAULT_TOKEN=root";
  const server = `${binary} server -dev -dev-root-token-id=root -dev-listen-address=0.0.0.0:8200`;
  await shell("kubectl create namespace kms");
  await eventually("kubectl --namespace kms get serviceaccount default");
  await shell(
    `kubectl --namespace kms run kms --image ${imageOf(newVersion)} --port 8200 --expose ${env} -- ${server}`,
  );
  await eventually(`${IN_POD} secrets enable transit`);
  await shell(`${IN_POD} write -force transit/keys/${KMS_KEY}`);
  await setKmsAccess("update");
  await shell(`${IN_POD} token create -id=${KMS_TOKEN} -policy=seal -period=24h`);
}

export async function setKmsAccess(capability: "update" | "deny"): Promise<void> {
  await shell(`${IN_POD} policy write seal -`, `path "transit/+/${KMS_KEY}" { capabilities = ["${capability}"] }`);
}
