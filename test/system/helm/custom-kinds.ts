import { waitFor } from "../../../src/demo/wait-for.ts";
import type { KubernetesApi } from "../../support/kubernetes-api.ts";

const API_VERSIONS = {
  ServiceMonitor: "monitoring.coreos.com/v1",
  PrometheusRule: "monitoring.coreos.com/v1",
  AlertmanagerConfig: "monitoring.coreos.com/v1alpha1",
  HTTPRoute: "gateway.networking.k8s.io/v1",
  ExternalSecret: "external-secrets.io/v1",
  Application: "argoproj.io/v1alpha1",
  HelmRelease: "helm.toolkit.fluxcd.io/v2",
  Kustomization: "kustomize.toolkit.fluxcd.io/v1",
} as const;

type CustomKind = keyof typeof API_VERSIONS;

export const CUSTOM_KINDS = Object.keys(API_VERSIONS) as CustomKind[];

/** Teaches the API server these kinds, whatever their fields. */
export async function defineKinds(api: KubernetesApi, kinds: readonly CustomKind[]): Promise<void> {
  const openAPIV3Schema = { type: "object", "x-kubernetes-preserve-unknown-fields": true };
  // A group below k8s.io needs this annotation.
  const annotations = { "api-approved.kubernetes.io": "unapproved, for a test" };
  const define = async (kind: CustomKind): Promise<void> => {
    const [group, name] = API_VERSIONS[kind].split("/");
    const plural = `${kind.toLowerCase()}s`;
    await api.admin("POST", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", {
      metadata: { name: `${plural}.${group}`, annotations },
      spec: {
        group,
        scope: "Namespaced",
        names: { kind, plural },
        versions: [{ name, served: true, storage: true, schema: { openAPIV3Schema } }],
      },
    });
    await waitFor(`the kind ${kind}`, async () => await api.admin("GET", `/apis/${API_VERSIONS[kind]}/${plural}`));
  };
  await Promise.all(kinds.map(define));
}
