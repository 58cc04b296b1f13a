import type { Grant } from "../../vocabulary/kubernetes-role.ts";

export type ControllerSettings = { readonly namespace: string; readonly deployment: string };

export type InjectorSettings = ControllerSettings & {
  readonly webhook?: string | undefined;
  readonly address?: string | undefined;
};

export type DeliverySettings = {
  readonly injector?: InjectorSettings | undefined;
  readonly externalSecrets?: ControllerSettings | undefined;
  readonly secretsOperator?: ControllerSettings | undefined;
};

export const SYNC_GROUPS = {
  externalSecrets: "external-secrets.io",
  secretsOperator: "secrets.hashicorp.com",
} as const;

export function listGrant(apiGroup: string, kind: string): Grant {
  return { verb: "list", apiGroup, resource: `${kind.toLowerCase()}s` };
}

function listsOf(apiGroup: string, kinds: readonly string[]): readonly Grant[] {
  return [...kinds.map((kind) => listGrant(apiGroup, kind)), listGrant("", "Event")];
}

export const OPERATOR_SECRET_KINDS = ["VaultStaticSecret", "VaultDynamicSecret", "VaultPKISecret"] as const;

/** What is listed in all namespaces, by key of `secretDelivery`. */
export const SYNC_GRANTS = {
  externalSecrets: listsOf(SYNC_GROUPS.externalSecrets, ["SecretStore", "ClusterSecretStore", "ExternalSecret"]),
  secretsOperator: listsOf(SYNC_GROUPS.secretsOperator, [
    "VaultConnection",
    "VaultAuth",
    "VaultAuthGlobal",
    ...OPERATOR_SECRET_KINDS,
  ]),
};

/** By name, because a Deployment's template may hold credentials. */
export function deploymentGrant({ namespace, deployment }: ControllerSettings): Grant {
  return { verb: "get", apiGroup: "apps", resource: "deployments", namespace, name: deployment };
}

export function webhookGrant({
  deployment,
  webhook = `${deployment}-cfg`,
}: InjectorSettings): Grant & { readonly name: string } {
  return {
    verb: "get",
    apiGroup: "admissionregistration.k8s.io",
    resource: "mutatingwebhookconfigurations",
    name: webhook,
  };
}

/** Every request that `secretDelivery` makes. None is for a Secret. */
export function deliveryGrants({
  injector,
  externalSecrets,
  secretsOperator,
}: DeliverySettings = {}): readonly Grant[] {
  return [
    ...(injector ? [deploymentGrant(injector), webhookGrant(injector)] : []),
    ...(externalSecrets ? [deploymentGrant(externalSecrets), ...SYNC_GRANTS.externalSecrets] : []),
    ...(secretsOperator ? [deploymentGrant(secretsOperator), ...SYNC_GRANTS.secretsOperator] : []),
  ];
}
