import { isIPv6 } from "node:net";
import type { V1Container, V1NetworkPolicy, V1Pod } from "@kubernetes/client-node";
import type { ScratchPod } from "./config.ts";
import { API_ADDRESS, SCRATCH, SEAL_FILE, SUPERVISOR, WITNESS, WITNESS_PORTS } from "./scripts.ts";

/** An address of the KMS, as sealwatch has resolved it. `name` is undefined if `allow` gave the address. */
export type KmsAddress = { readonly name: string | undefined; readonly ip: string; readonly port: number };

/** The inputs of a drill's manifests. */
export type ManifestOptions = {
  /** The name of the copy's Pod and of the NetworkPolicy. */
  readonly name: string;
  readonly settings: ScratchPod;
  readonly image: string;
  /** Undefined where OpenShift chooses the user. */
  readonly user: number | undefined;
  /** The KMS addresses that the pod may reach for auto-unseal. */
  readonly keyService: readonly KmsAddress[];
  readonly lifetimeMs: number;
};

type Role = "copy" | "witness";

export const CONTAINER = "server";

const APP = "sealwatch-restore-drill";
const APP_LABEL = "app.kubernetes.io/name";
const DRILL_LABEL = "app.kubernetes.io/instance";
const ROLE_LABEL = "app.kubernetes.io/component";

/** Limits the witness' life, in case sealwatch exits before the proof is complete. */
const WITNESS_SECONDS = 900;

/** The name of the drill that made this object; undefined if no drill did. */
export function drillOf({ metadata }: V1Pod | V1NetworkPolicy): string | undefined {
  return metadata?.labels?.[APP_LABEL] === APP ? metadata.labels[DRILL_LABEL] : undefined;
}

/** The name of the witness' Pod and of its NetworkPolicy. */
export function witnessOf(drill: string): string {
  return `${drill}-witness`;
}

const drillLabels = (drill: string) => ({ [APP_LABEL]: APP, [DRILL_LABEL]: drill });

export function labelsOf({ name, settings }: Pick<ManifestOptions, "name" | "settings">, role: Role) {
  return { ...settings.labels, ...drillLabels(name), [ROLE_LABEL]: role };
}

const podsOf = (drill: string, role: Role) => ({
  podSelector: { matchLabels: { ...drillLabels(drill), [ROLE_LABEL]: role } },
});
const tcp = (...ports: number[]) => ports.map((port) => ({ protocol: "TCP", port }));

/**
 * Covers the copy and the witness, and lets nothing in. The copy may call only one of the witness' two ports, so that
 * the other shows whether its egress is limited.
 */
export function networkPolicy({ name, settings, keyService }: Omit<ManifestOptions, "image">): V1NetworkPolicy {
  const labels = drillLabels(name);
  const toAddresses = keyService.map(({ ip, port }) => ({
    to: [{ ipBlock: { cidr: `${ip}/${isIPv6(ip) ? 128 : 32}` } }],
    ports: tcp(port),
  }));
  const toPods = settings.allowPods.map(({ namespace, labels: matchLabels, port }) => ({
    to: [
      {
        namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": namespace } },
        podSelector: { matchLabels },
      },
    ],
    ports: tcp(port),
  }));
  return {
    metadata: { name, labels },
    spec: {
      podSelector: { matchLabels: labels },
      policyTypes: ["Ingress", "Egress"],
      egress: [{ to: [podsOf(name, "witness")], ports: tcp(WITNESS_PORTS.open) }, ...toAddresses, ...toPods],
    },
  };
}

/**
 * Opens both ports of the witness to the copy. This rule cannot be part of the drill's policy: kube-router lets a
 * packet leave a pod if any rule of a policy matches it, even an ingress rule.
 */
export function witnessPolicy({ name }: Pick<ManifestOptions, "name">, policy: V1NetworkPolicy): V1NetworkPolicy {
  return {
    metadata: { name: witnessOf(name), labels: drillLabels(name), ...ownedBy(policy) },
    spec: {
      ...podsOf(name, "witness"),
      policyTypes: ["Ingress"],
      ingress: [{ _from: [podsOf(name, "copy")], ports: tcp(WITNESS_PORTS.open, WITNESS_PORTS.closed) }],
    },
  };
}

export function copyPod(blueprint: ManifestOptions, policy?: V1NetworkPolicy): V1Pod {
  const { name, settings, keyService, lifetimeMs } = blueprint;
  const { seal, files, auditDirectories, serviceAccount, dataSize } = settings;
  const mounts = [
    ...[SCRATCH, ...auditDirectories].map((path) => ({ path, source: { emptyDir: { sizeLimit: dataSize } } })),
    ...files.map(({ secret, mountPath }) => ({ path: mountPath, source: { secret: { secretName: secret } } })),
    ...(seal === undefined ? [] : [sealMount(seal)]),
  ];
  const variables = settings.env.map(({ name: variable, value = "", secret }) =>
    secret === undefined ? { name: variable, value } : { name: variable, valueFrom: { secretKeyRef: secret } },
  );
  // For the key holders' command.
  const addresses = ["VAULT_ADDR", "BAO_ADDR"].map((variable) => ({ name: variable, value: API_ADDRESS }));
  const named = keyService.flatMap(({ name: host, ip }) => (host === undefined ? [] : [{ ip, host }]));
  return {
    metadata: { name, labels: labelsOf(blueprint, "copy"), ...ownedBy(policy) },
    spec: {
      ...podSpec(blueprint, { script: SUPERVISOR, mounts, env: [...variables, ...addresses], ports: [] }),
      activeDeadlineSeconds: Math.ceil(lifetimeMs / 1000),
      hostAliases: [...Map.groupBy(named, ({ ip }) => ip)].map(([ip, same]) => ({
        ip,
        hostnames: [...new Set(same.map(({ host }) => host))],
      })),
      ...(serviceAccount !== undefined && { serviceAccountName: serviceAccount }),
    },
  };
}

/** An empty server of the same image, without any Secret. */
export function witnessPod(blueprint: ManifestOptions, policy: V1NetworkPolicy): V1Pod {
  const mounts = [{ path: SCRATCH, source: { emptyDir: { sizeLimit: "10Mi" } } }];
  return {
    metadata: { name: witnessOf(blueprint.name), labels: labelsOf(blueprint, "witness"), ...ownedBy(policy) },
    spec: {
      ...podSpec(blueprint, { script: WITNESS, mounts, env: [], ports: Object.values(WITNESS_PORTS) }),
      activeDeadlineSeconds: WITNESS_SECONDS,
    },
  };
}

function sealMount({ name, key }: NonNullable<ScratchPod["seal"]>) {
  return { path: SEAL_FILE.folder, source: { secret: { secretName: name, items: [{ key, path: SEAL_FILE.name }] } } };
}

/** If a person deletes the policy, Kubernetes then deletes the rest of the drill too. */
function ownedBy(policy: V1NetworkPolicy | undefined) {
  const { name = "", uid } = policy?.metadata ?? {};
  const owner = { apiVersion: "networking.k8s.io/v1", kind: "NetworkPolicy", name };
  return uid === undefined ? {} : { ownerReferences: [{ ...owner, uid }] };
}

type Content = {
  readonly script: string;
  readonly mounts: readonly { readonly path: string; readonly source: object }[];
  readonly env: NonNullable<V1Container["env"]>;
  readonly ports: readonly number[];
};

/** Meets the Pod Security Standard `restricted`. */
function podSpec({ settings, image, user }: ManifestOptions, { script, mounts, env, ports }: Content) {
  return {
    restartPolicy: "Never",
    terminationGracePeriodSeconds: 1,
    automountServiceAccountToken: false,
    enableServiceLinks: false,
    // The Pod has no name server. With this one, a lookup fails at once.
    dnsPolicy: "None",
    dnsConfig: { nameservers: ["127.0.0.1"] },
    nodeSelector: settings.nodeSelector,
    imagePullSecrets: settings.imagePullSecrets.map((name) => ({ name })),
    securityContext: {
      runAsNonRoot: true,
      seccompProfile: { type: "RuntimeDefault" },
      ...(user !== undefined && { runAsUser: user }),
    },
    volumes: mounts.map(({ source }, at) => ({ name: `volume-${at}`, ...source })),
    containers: [
      {
        name: CONTAINER,
        image,
        command: ["sh", "-c", script],
        env: [...["HOME", "TMPDIR"].map((name) => ({ name, value: SCRATCH })), ...env],
        ports: ports.map((containerPort) => ({ containerPort })),
        resources: settings.resources,
        volumeMounts: mounts.map(({ path }, at) => ({ name: `volume-${at}`, mountPath: path })),
        securityContext: {
          allowPrivilegeEscalation: false,
          readOnlyRootFilesystem: true,
          capabilities: { drop: ["ALL"] },
        },
      },
    ],
  };
}
