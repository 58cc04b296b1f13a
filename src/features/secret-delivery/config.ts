import { z } from "zod";
import { KubernetesName, NodeAddress } from "../../config/sections/values.ts";

const controller = (usualName: string) =>
  z.strictObject({
    namespace: KubernetesName.describe("Namespace of its Deployment."),
    deployment: KubernetesName.describe(`Name of its Deployment, usually ${usualName}.`),
  });

const Injector = controller("`vault-agent-injector` or `openbao-agent-injector`").extend({
  webhook: KubernetesName.optional().describe("Its MutatingWebhookConfiguration; default: `DEPLOYMENT-cfg`."),
  address: NodeAddress.optional().describe(
    "Where sealwatch verifies its certificate; default without `kubeconfigFile`: the webhook's Service.",
  ),
});

export const SecretDelivery = z
  .strictObject({
    injector: Injector.optional().describe("The Agent Injector of Vault or OpenBao."),
    externalSecrets: controller("`external-secrets`").optional().describe("The External Secrets Operator."),
    secretsOperator: controller("`vault-secrets-operator-controller-manager`")
      .optional()
      .describe("The Vault Secrets Operator."),
    addresses: z
      .array(NodeAddress)
      .default([])
      .describe("Addresses that stores use for this cluster, besides its nodes, its Services and `clients.address`."),
    kubeconfigFile: z.string().min(1).optional().describe("Kubeconfig; default: the pod's own service account."),
  })
  .refine(
    ({ injector, externalSecrets, secretsOperator }) => (injector ?? externalSecrets ?? secretsOperator) !== undefined,
    "secretDelivery needs `injector`, `externalSecrets` or `secretsOperator`",
  );

export const CLUSTER_KEYS = {
  secretDelivery: SecretDelivery.optional().describe(
    "What brings secrets to pods. Watching it needs a ClusterRole, but no access to Secrets.",
  ),
};

export const TEST_CHANGE_KEYS = {
  delivery: z
    .enum(["works", "injector down", "no ca", "store fails", "secret fails", "no store", "times out"])
    .optional()
    .describe("What `cluster.secret-delivery` finds; without it `secretDelivery` is not configured."),
};
