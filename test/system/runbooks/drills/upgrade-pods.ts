import type { OpenBaoNode, ServerProduct } from "../../../../src/demo/openbao/openbao.ts";
import type { OpenBaoSeal } from "../../../support/seals.ts";
import { waitFor } from "../../../../src/demo/wait-for.ts";
import { requireBinary } from "../../../support/binaries.ts";
import { startKubernetesDrill, type KubernetesDrillOptions, type KubernetesDrillFixture } from "./on-kubernetes.ts";
import { OFFERED, VERSIONS } from "./upgrade-steps.ts";

const SHAMIR = { type: "shamir", shares: 3, threshold: 2 } as const;

/**
 * Each product uses a different seal, so that both kinds are tested. `cluster` is the description for the drill
 * records.
 */
export const SEALS = {
  vault: { seal: SHAMIR, cluster: "3 pods on Kubernetes, Shamir 2 of 3" },
  openbao: { seal: { type: "static" }, cluster: "3 pods on Kubernetes, auto-unseal with a static key" },
} as const satisfies Record<ServerProduct, { seal: OpenBaoSeal; cluster: string }>;

export function newImageOf(product: ServerProduct): string {
  return `${product === "vault" ? "hashicorp/vault" : "openbao/openbao"}:${VERSIONS[product].NEW}`;
}

/** Three pods of the old version, on hosts that can pull the new one. */
export async function startOldPods(
  product: ServerProduct,
  options: KubernetesDrillOptions = {},
): Promise<KubernetesDrillFixture> {
  return await startKubernetesDrill(
    { product, nodes: 3, seal: SEALS[product].seal, binary: requireBinary(`${product}-previous`) },
    { ...OFFERED, ...options, pods: { images: { [newImageOf(product)]: requireBinary(product) }, ...options.pods } },
  );
}

/** A person deletes the node's pod, and sees to it that the next one is unsealed. */
export async function recreatePod({ api, pods, cluster }: KubernetesDrillFixture, node: OpenBaoNode): Promise<void> {
  const before = await pods.waitForPod(node.name);
  await api.admin("DELETE", `/api/v1/namespaces/${pods.namespace}/pods/${node.name}`);
  await pods.waitForPod(node.name, ({ metadata }) => metadata.uid !== before.metadata.uid);
  await waitFor(`${node.name} answer`, async () => await cluster.call(node, "GET", "sys/seal-status", undefined, ""));
  if (SEALS[cluster.product].seal.type === "shamir") await node.unseal();
  await pods.waitForPod(node.name);
}

/** How many evictions the API server has carried out since its start, by its own metrics. */
export async function countEvictions({ api }: KubernetesDrillFixture): Promise<number> {
  const lines = String(await api.admin("GET", "/metrics")).split("\n");
  return lines
    .filter((line) => line.startsWith('apiserver_request_total{code="201"') && line.includes('subresource="eviction"'))
    .reduce((sum, line) => sum + Number(line.split(" ").at(-1)), 0);
}
