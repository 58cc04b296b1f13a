import type { V1Container, V1ObjectMeta, V1PodSpec } from "@kubernetes/client-node";

/** The API server accepts any text in a reference, and this one goes into commands and messages. */
export function ownerOf({ ownerReferences = [] }: V1ObjectMeta = {}): string {
  const owner = ownerReferences.find(({ controller }) => controller === true);
  if (owner === undefined) return "";
  const resource = [owner.kind.toLowerCase(), ...owner.apiVersion.split("/").slice(0, -1)].join(".");
  const reference = `${resource}/${owner.name}`;
  return /^[a-z][a-z\d.-]*\/[a-z\d.-]+$/u.test(reference) ? reference : "OWNER";
}

/** A script that only waits until the server is "unsealed" does not count. */
const UNSEAL = /unseal(?!ed)/iu;

/** Any one sign is enough, because teams rename containers and mirror images. */
export function unsealerOf(spec: V1PodSpec | undefined, server: V1Container | undefined): string {
  const { containers = [], initContainers = [] } = spec ?? {};
  const running = [...containers, ...initContainers.filter(({ restartPolicy }) => restartPolicy === "Always")];
  const sidecar = running.find((each) => each !== server && unseals(each));
  const hooked = running.find(({ lifecycle }) => UNSEAL.test(JSON.stringify(lifecycle?.postStart ?? "")));
  return (sidecar ?? hooked)?.name ?? "";
}

function unseals({ name, image = "", command = [], args = [], env = [] }: V1Container): boolean {
  const words = [...command, ...args];
  // Bank-Vaults then leaves it to the KMS.
  if (words.includes("bank-vaults") && words.includes("--auto")) return false;
  return [name, image, ...words, ...env.map((each) => each.name)].some((text) => UNSEAL.test(text));
}

/** SAFETY: this claim may be deleted. Only the default name gives way, and only to the one claim that looks like data. */
export function dataVolumeOf(configured: string, templates: readonly string[], server?: V1Container): string {
  if (configured !== "data" || templates.includes(configured)) return configured;
  const [only, another] = templates.filter((template) =>
    server?.volumeMounts?.some(
      ({ name, mountPath }) =>
        name === template &&
        /^\/(?:vault|openbao|bao)\/(?:file|data|raft)\/?$/u.test(mountPath) &&
        !/audit|log|backup|snapshot|plugin/u.test(name),
    ),
  );
  return only !== undefined && another === undefined ? only : configured;
}
