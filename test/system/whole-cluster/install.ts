/* Installs the published chart by the steps that `init --helm` prints, and later adds backups as the manuals say. */
import assert from "node:assert/strict";
import { appendFile, readFile, writeFile } from "node:fs/promises";
import { parseDocument } from "yaml";
import { KMS_HOST, KMS_PODS, SEAL_STANZA } from "./kms.ts";
import type { Published } from "./publish.ts";
import { asRoot, CA_FILE, KUBECTL, readKeys } from "./servers.ts";
import { binary, isTransit, NAMESPACE, scheme, statefulSet } from "./setting.ts";
import { documented, portForward, shell } from "./shell.ts";

export const IN_SEALWATCH = "kubectl --namespace sealwatch exec deployment/sealwatch --";
const EVENTS = "kubectl --namespace sealwatch get events";
const STEPS_FILE = "init.txt";

/** The command with these words among those that `init` printed. */
export async function printedByInit(words: string): Promise<string> {
  const commands = (await readFile(STEPS_FILE, "utf8")).split("`").filter((_, index) => index % 2 === 1);
  return commands.find((each) => each.includes(words)) ?? assert.fail(`init printed no \`${words}\``);
}

/** This cluster has no Prometheus operator. helm does not say why a pod is not ready, so a failure lists the events. */
const helm = async (line: string, { chart }: Published): Promise<string> =>
  await shell(`${line.replace("CHART", chart)} ${await printedByInit("--set")} || { ${EVENTS}; exit 1; }`);

/** The registry asks for a password, as that of a private repository does. */
async function addPullSecret(): Promise<void> {
  const source = '--type=kubernetes.io/dockerconfigjson --from-file=.dockerconfigjson="$HELM_REGISTRY_CONFIG"';
  await shell(`kubectl --namespace sealwatch create secret generic registry ${source}`);
  await appendFile("values.yaml", "imagePullSecrets: [{ name: registry }]\n");
}

/** From a workstation. The charts' main Service leads to any pod, so this takes the harder case, a standby. */
export async function installSealwatch(published: Published): Promise<void> {
  using _forward = await portForward(`${KUBECTL} port-forward service/${statefulSet}-standby 8200`);
  const prefix = binary.toUpperCase();
  const ca = isTransit ? `${prefix}_CACERT=${CA_FILE}` : "";
  const login = `export ${prefix}_TOKEN=$(cat) ${prefix}_ADDR=${scheme}://127.0.0.1:8200 ${ca}`;
  const init = documented("sealwatch init --helm")
    .replace("IMAGE", published.image)
    .replace("POD_NAMESPACE", NAMESPACE);
  const { root_token: token } = await readKeys();
  await shell(`${login}; ${init} > ${STEPS_FILE}`, token);
  await shell(`${login}; ${await printedByInit("sh vault-setup.sh")}`, token);
  await shell(await printedByInit("create namespace"));
  await shell(await printedByInit("create secret"));
  await addPullSecret();
  await helm(await printedByInit("helm install"), published);
}

const BACKUP = {
  name: "nightly",
  directory: "/var/lib/sealwatch",
  take: { every: "1h", auth: { method: "kubernetes", role: "sealwatch-snapshots" } },
};

const RESTORE_DRILL = {
  token: { file: "/etc/sealwatch/secrets/drill/token" },
  ...(isTransit && { allow: [KMS_HOST] }),
  pod: { namespace: "vault-drills", ...(isTransit && { seal: { name: "seal", key: "hcl" }, allowPods: [KMS_PODS] }) },
};

export async function addBackups(published: Published): Promise<void> {
  await shell("kubectl create namespace vault-drills");
  await shell("kubectl label namespace vault-drills pod-security.kubernetes.io/enforce=restricted");
  if (isTransit)
    await shell(
      "cat | kubectl --namespace vault-drills create secret generic seal --from-file=hcl=/dev/stdin",
      SEAL_STANZA,
    );
  const values = parseDocument(await readFile("values.yaml", "utf8"));
  values.setIn(["config", "clusters", 0, "backups"], [BACKUP]);
  values.setIn(["config", "clusters", 0, "restoreDrill"], RESTORE_DRILL);
  values.addIn(["secrets"], { secretName: "drill", optional: true });
  // As much as a server gets, or a busy machine starves it.
  values.setIn(["resources", "requests", "cpu"], "300m");
  await writeFile("values.yaml", values.toString());
  const notes = await helm(documented("helm upgrade sealwatch"), published);
  await asRoot(await shell(/kubectl .* policy kubernetes-auth .*/u.exec(notes)?.[0] ?? assert.fail(notes)));
}
