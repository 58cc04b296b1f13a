const NODE = { name: "vault-0", address: "https://vault-0.example.org:8200" };
const CLUSTER = { name: "prod", nodes: [NODE], token: { env: "VAULT_TOKEN" } };

export const MINIMAL = { externalUrl: "https://sealwatch.example.org", clusters: [CLUSTER] };

/** Only the second cluster has the keys. */
const withCluster = (keys: object) => ({ ...MINIMAL, clusters: [CLUSTER, { ...CLUSTER, name: "stage", ...keys }] });

const BACKUP = { name: "disk", directory: "/backups" };
const OF_BACKUPS = ["VaultBackupBroken", "VaultBackupShrunk", "VaultBackupUnverified"];
const OF_RUNS = [
  "SealwatchDrillOverdue",
  "SealwatchRunUnknown",
  "SealwatchRunWaiting",
  "VaultRestoreDrillFailed",
  "VaultSealUnverified",
  "VaultUnsealedDuringSeal",
];
const OF_AUDIT_LOGS = [
  "SealwatchAuditLogIncomplete",
  "VaultAuditDeviceChanged",
  "VaultAuthMethodChanged",
  "VaultDenialsBurst",
  "VaultPolicyChanged",
  "VaultRootTokenUsed",
  "VaultSealCalled",
  "VaultSensitivePathUsed",
  "VaultUnusualReads",
];
const PODS = withCluster({ discovery: { type: "kubernetes", namespace: "vault" } });
const CLIENTS = {
  tokens: [{ name: "shop", accessor: "a".repeat(24) }],
  canaries: [{ name: "shop", token: { env: "CANARY" }, read: "secret/data/canary" }],
  secrets: [{ prefix: "secret/shop", maxAge: "90d" }],
};

type Configuration = { readonly name: string; readonly config: object; readonly adds: readonly string[] };

/** Configurations as people write them, with the alerts that each has beyond those of `MINIMAL`. */
export const CONFIGURATIONS: readonly Configuration[] = [
  { name: "empty lists", config: { ...withCluster({ kmsKeys: [], backups: [] }), access: { people: [] } }, adds: [] },
  { name: "a backup destination", config: withCluster({ backups: [BACKUP] }), adds: OF_BACKUPS },
  {
    name: "two destinations, snapshots and restore drills",
    config: withCluster({
      backups: [BACKUP, { name: "copy", directory: "/var/lib/sealwatch/copy", take: {} }],
      restoreDrill: { every: "30d" },
    }),
    adds: [
      ...OF_BACKUPS,
      "VaultBackupCopyBehind",
      "VaultSnapshotFailing",
      "VaultRestoreDrillFailed",
      "VaultRestoreDrillOverdue",
    ],
  },
  { name: "a person", config: { ...MINIMAL, access: { people: [{ name: "alice", cli: "alice" }] } }, adds: OF_RUNS },
  {
    name: "Slack and a schedule",
    config: {
      ...MINIMAL,
      slack: { botToken: { env: "BOT" }, appToken: { env: "APP" }, channel: "C012AB3CD" },
      schedule: [{ name: "look", runbook: "diagnose", when: "0 9 * * *" }],
    },
    adds: [...OF_RUNS, "SealwatchScheduleSkipped", "SealwatchSlackBehind", "SealwatchSlackDisconnected"],
  },
  {
    name: "an audit log",
    config: withCluster({ nodes: [{ ...NODE, auditLog: { file: "/a.log" } }] }),
    adds: OF_AUDIT_LOGS,
  },
  { name: "the pods' logs", config: { ...PODS, serverLogs: { pods: true } }, adds: OF_AUDIT_LOGS },
  { name: "pods whose logs are not read", config: { ...PODS, serverLogs: { pods: false } }, adds: [] },
  {
    name: "a module with the collector host",
    config: { ...MINIMAL, exporter: { modules: { hosts: { collectors: ["host"] } } } },
    adds: ["VaultDiskFull", "VaultDiskLow", "VaultMemoryLow"],
  },
  {
    name: "clients, KMS keys and secret delivery",
    config: withCluster({
      clients: CLIENTS,
      kmsKeys: [{ name: "unseal", aws: { keyId: "alias/unseal" } }],
      secretDelivery: {},
    }),
    adds: [
      "VaultCanaryFailing",
      "VaultInjectorFailing",
      "VaultKmsKeyDisabled",
      "VaultKmsKeyExpiresSoon",
      "VaultKmsKeyPendingDeletion",
      "VaultSecretStoreFailing",
      "VaultSecretsNotSynced",
      "VaultSecretsOverdue",
      "VaultTokenExpiresSoon",
      "VaultTokenExpiryImminent",
    ],
  },
];
