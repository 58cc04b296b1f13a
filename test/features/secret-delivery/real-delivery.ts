import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { createServer, type Server } from "node:https";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";
import { kubernetesGrants } from "../../../src/cli/kubernetes-policy.ts";
import type { Certificate } from "../../../src/demo/openbao/certificates.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import type { DrillOptions } from "../../system/runbooks/drills/drill-fixture.ts";
import { startKubernetesApi, type KubernetesApi } from "../../support/kubernetes-api.ts";
import { ensureNamespace, unless } from "../../support/kubernetes/objects.ts";
import { createServiceAccount } from "../../support/kubernetes/service-account.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { createDatedAuthority } from "../../vault/dated-authority.ts";
import {
  CONTROLLERS,
  iso,
  OPERATOR_DEFAULTS,
  OPERATOR_KINDS,
  OURS,
  ready,
  store,
  type KubernetesObject,
} from "./objects.ts";

export const CRDS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
export const DELIVERY_NEEDS = ["vault", "openbao", "openssl", "kube-apiserver", "etcd", "kubectl"] as const;

const STATUS = "vault.hashicorp.com/agent-inject-status";
const DAY_MS = 86_400_000;

function collectionOf({ apiVersion, kind, metadata: { namespace } }: KubernetesObject): string {
  return `/apis/${apiVersion}/${namespace === undefined ? "" : `namespaces/${namespace}/`}${kind.toLowerCase()}s`;
}

export const pathTo = (object: KubernetesObject): string => `${collectionOf(object)}/${object.metadata.name}`;

/** Creates or changes the objects, and writes their status as their controller would. */
export async function apply(api: KubernetesApi, ...objects: readonly KubernetesObject[]): Promise<void> {
  const strict = "?fieldValidation=Strict";
  for (const { status, ...object } of objects) {
    const created = await unless(409, api.admin("POST", collectionOf(object) + strict, object));
    if (created === undefined) await api.admin("PATCH", pathTo(object) + strict, object);
    if (status !== undefined) await api.admin("PATCH", `${pathTo(object)}/status${strict}`, { status });
  }
}

export async function warn(
  api: KubernetesApi,
  object: KubernetesObject,
  reason: string,
  message: string,
): Promise<void> {
  const { apiVersion, kind, metadata } = object;
  const {
    metadata: { uid },
  } = (await api.admin("GET", pathTo(object))) as { metadata: { uid: string } };
  const event = {
    type: "Warning",
    reason,
    message,
    count: 4,
    lastTimestamp: iso(Date.now()),
    involvedObject: { apiVersion, kind, ...metadata, uid },
  };
  await api.admin("POST", `/api/v1/namespaces/${metadata.namespace ?? "default"}/events`, {
    metadata: { generateName: "event-" },
    ...event,
  });
}

export function deployment(tool: keyof typeof CONTROLLERS, available = 1, replicas = 1): KubernetesObject {
  const { namespace, deployment: name } = CONTROLLERS[tool];
  const containers = [
    { name, image: "none", env: tool === "injector" ? [{ name: "AGENT_INJECT_TLS_AUTO", value: `${name}-cfg` }] : [] },
  ];
  return {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { namespace, name },
    spec: {
      replicas,
      selector: { matchLabels: { name } },
      template: { metadata: { labels: { name } }, spec: { containers } },
    },
    status: { replicas: 1, readyReplicas: available, availableReplicas: available },
  };
}

export function webhook(clientConfig: object): KubernetesObject & { readonly webhooks: readonly object[] } {
  const rules = [{ operations: ["CREATE"], apiGroups: [""], apiVersions: ["v1"], resources: ["pods"] }];
  return {
    apiVersion: "admissionregistration.k8s.io/v1",
    kind: "MutatingWebhookConfiguration",
    metadata: { name: "vault-agent-injector-cfg" },
    webhooks: [
      {
        name: "vault.hashicorp.com",
        failurePolicy: "Ignore",
        sideEffects: "None",
        admissionReviewVersions: ["v1"],
        rules,
        clientConfig,
      },
    ],
  };
}

async function defineKind(api: KubernetesApi, group: string, kind: string, names: readonly string[]): Promise<void> {
  const plural = `${kind.toLowerCase()}s`;
  const schema = { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } };
  const versions = names.map((name) => ({
    name,
    served: true,
    storage: name === "v1beta1",
    schema,
    subresources: { status: {} },
  }));
  const scope = kind.startsWith("Cluster") ? "Cluster" : "Namespaced";
  await api.admin("POST", CRDS, {
    metadata: { name: `${plural}.${group}` },
    spec: { group, scope, names: { kind, plural }, versions },
  });
  await waitFor(`the kind ${kind}`, async () => await api.admin("GET", `/apis/${group}/v1beta1/${plural}`));
}

/** Marks every pod as injected. */
async function startInjector({ certFile, keyFile }: Certificate): Promise<Server> {
  const patch = btoa(
    JSON.stringify([{ op: "add", path: `/metadata/annotations/${STATUS.replace("/", "~1")}`, value: "injected" }]),
  );
  const server = createServer(
    { cert: await readFile(certFile), key: await readFile(keyFile) },
    (incoming, outgoing) => {
      void json(incoming).then((review) => {
        const { request, ...envelope } = review as { request: { uid: string } };
        outgoing.writeHead(200, { "content-type": "application/json", connection: "close" });
        return outgoing.end(
          JSON.stringify({ ...envelope, response: { uid: request.uid, allowed: true, patchType: "JSONPatch", patch } }),
        );
      });
    },
  );
  await once(server.listen(0, "127.0.0.1"), "listening");
  return server;
}

/** Whether the API server has had the pod injected. Without a name it is a dry run. */
export async function createPod(api: KubernetesApi, name?: string): Promise<boolean> {
  const pod = await api.admin("POST", `/api/v1/namespaces/shop/pods${name === undefined ? "?dryRun=All" : ""}`, {
    metadata: { name: name ?? "probe", annotations: { "vault.hashicorp.com/agent-inject": "true" } },
    spec: { containers: [{ name: "app", image: "none" }] },
  });
  return STATUS in (pod as { metadata: { annotations: object } }).metadata.annotations;
}

async function makeCertificates(directory: string) {
  const root = await createDatedAuthority(directory);
  const days = (until: number) => ({
    from: new Date(Date.now() - 9 * DAY_MS),
    until: new Date(Date.now() + until * DAY_MS),
  });
  const bundle = async ({ certFile }: Certificate) => await readFile(certFile, "base64");
  const issuer = await root.issue({ name: "issuer", names: "", ...days(1) });
  const served = await root.issue({ name: "vault-agent-injector-svc.vault.svc", by: issuer, ...days(1) });
  const wrong = await bundle(await root.issue({ name: "wrong", names: "", ...days(1) }));
  const expired = await bundle(await root.issue({ name: "expired", names: "", ...days(-1) }));
  const right = await bundle(issuer);
  return {
    served,
    bundles: { right, wrong, expired, rotated: btoa(atob(expired) + atob(right)), empty: "", garbage: btoa("\n") },
  };
}

/** A real API server in which all three tools are healthy. No controller runs. */
export async function startDelivery() {
  await using stack = new AsyncDisposableStack();
  const api = stack.use(await startKubernetesApi());
  const { served, bundles } = await makeCertificates(stack.use(await temporaryDirectory()).path);
  const address = `https://127.0.0.1:${(stack.use(await startInjector(served)).address() as AddressInfo).port}`;
  for (const namespace of ["default", "vault", "eso", "vso", "shop"]) await ensureNamespace(api, namespace);
  await Promise.all([
    ...["SecretStore", "ClusterSecretStore", "ExternalSecret"].map(
      async (kind) => await defineKind(api, "external-secrets.io", kind, ["v1", "v1beta1"]),
    ),
    ...OPERATOR_KINDS.map(async (kind) => await defineKind(api, "secrets.hashicorp.com", kind, ["v1beta1"])),
  ]);
  const setCa = async (name: keyof typeof bundles) =>
    await apply(api, webhook({ url: address, caBundle: bundles[name] }));
  await setCa("right");
  await apply(
    api,
    deployment("injector"),
    deployment("externalSecrets"),
    deployment("secretsOperator"),
    store("vault", ready(Date.now())),
    ...OPERATOR_DEFAULTS,
  );
  const account = await createServiceAccount(api, "sealwatch", "sealwatch");
  const secretDelivery = {
    ...CONTROLLERS,
    injector: { ...CONTROLLERS.injector, address },
    addresses: [OURS],
    kubeconfigFile: account.kubeconfigFile,
  };
  const options: DrillOptions = {
    runbooks: ["first-look", "clients-failing"],
    entry: () => ({ secretDelivery }),
    prepare: async (_, settings) => {
      await account.grant(kubernetesGrants(settings, "prod"));
      return new AsyncDisposableStack();
    },
  };
  const owned = stack.move();
  return {
    api,
    account,
    bundles,
    setCa,
    secretDelivery,
    options,
    [Symbol.asyncDispose]: async () => await owned.disposeAsync(),
  };
}
