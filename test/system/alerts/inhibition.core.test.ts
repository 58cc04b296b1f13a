import { readFile } from "node:fs/promises";
import { afterAll, beforeAll, expect, it } from "@jest/globals";
import { parse } from "yaml";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { postAlerts, startAlertmanager, type RunningAlertmanager } from "../../support/alertmanager.ts";
import { describeWith } from "../../support/real.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { ALERTS } from "./read-alerts.ts";

type Labels = Readonly<Record<string, string>>;

/** An alert of a case: its name, then labels such as `vault_node=vault-1`. */
type Written = string;

/** Alerts that are only consequences of a cluster being down. */
const FOLLOWING = [
  "VaultQuorumAtRisk vault_node=vault-1",
  "VaultStandbyCutOff vault_node=vault-2",
  "VaultFollowerLagging vault_node=vault-0",
  "VaultRequestsSlow",
  "VaultBackupStale destination=nfs",
  "VaultSnapshotFailing destination=gcs",
  "SealwatchCollectorFailing",
  "SealwatchCollectorFailing collector=raft",
];

/**
 * Alerts that must not be inhibited while a cluster is down. Each names a node to bring back, is a separate danger, or
 * needs no active node.
 */
const STANDING = [
  "VaultNodeSealed vault_node=vault-3",
  "VaultNodeUnreachable vault_node=vault-4",
  "VaultKmsUnavailable",
  "VaultCertificateEndsInDays vault_node=vault-3",
  "VaultDiskLow vault_node=vault-4",
  "VaultBackupMissing destination=s3",
  "SealwatchCollectorFailing collector=node",
  "SealwatchCollectorFailing collector=kms-key",
];

/** Alerts that fire together, in one cluster unless they name another. */
const CASES: readonly { name: string; sent: readonly Written[]; inhibited: readonly Written[] }[] = [
  {
    name: "a cluster that is unreachable is not also sealed, or without an active node",
    sent: ["VaultClusterUnreachable", ...STANDING],
    inhibited: ["VaultClusterSealed", "VaultNoActiveNode", ...FOLLOWING],
  },
  {
    name: "a cluster that is sealed is not also without an active node",
    sent: ["VaultClusterSealed", ...STANDING],
    inhibited: ["VaultNoActiveNode", ...FOLLOWING],
  },
  ...["VaultClusterUnreachable", "VaultClusterSealed", "VaultNoActiveNode"].map((alert) => ({
    name: `${alert} alone hides what merely follows, and nothing else`,
    sent: [alert, ...STANDING],
    inhibited: FOLLOWING,
  })),
  { name: "without an outage, what could follow from one is sent", sent: FOLLOWING, inhibited: [] },
  {
    name: "one cluster hides nothing of another",
    sent: ["VaultClusterUnreachable vault_cluster=another", "VaultClusterSealed"],
    inhibited: [],
  },
  {
    name: "a node that is sealed is not also called a lost voter, but another node is",
    sent: ["VaultNodeSealed vault_node=vault-2", "VaultQuorumAtRisk vault_node=vault-1"],
    inhibited: ["VaultQuorumAtRisk vault_node=vault-2"],
  },
  {
    name: "a lost voter is not also called unreachable or lagging, but another node is",
    sent: ["VaultQuorumAtRisk vault_node=vault-2", "VaultNodeUnreachable vault_node=vault-1"],
    inhibited: ["VaultNodeUnreachable vault_node=vault-2", "VaultFollowerLagging vault_node=vault-2"],
  },
  {
    name: "a lost voter that is no configured node hides no other member, configured or not",
    sent: [
      "VaultQuorumAtRisk raft_node_id=n9",
      "VaultNodeUnreachable vault_node=vault-1",
      "VaultNonVoterStuck raft_node_id=n8",
    ],
    inhibited: [],
  },
  {
    name: "a leader that writes nothing hides no lost standby: ending it would then stop the cluster",
    sent: ["VaultLeaderWritesNothing vault_node=vault-0", "VaultQuorumAtRisk vault_node=vault-1"],
    inhibited: [],
  },
  ...["VaultKmsKeyDisabled", "VaultKmsKeyPendingDeletion"].map((alert) => ({
    name: `${alert} pages alone, also when the active node notices and when the cluster is sealed`,
    sent: [`${alert} key=unseal`, "VaultClusterSealed"],
    inhibited: ["VaultKmsUnavailable"],
  })),
  {
    name: "an unavailable KMS hides no sealed node",
    sent: ["VaultKmsUnavailable", "VaultNodeSealed vault_node=vault-2"],
    inhibited: [],
  },
  {
    name: "while nothing audited is answered, requests are slow and raft cannot be read, but backups can be listed",
    sent: ["VaultAuditBlocked", "SealwatchCollectorFailing collector=backup"],
    inhibited: ["VaultAuditSlow", "VaultRequestsSlow", "SealwatchCollectorFailing collector=raft"],
  },
  {
    name: "each node's certificate has one alert, the most urgent",
    sent: [
      "VaultCertificateEnded vault_node=vault-0",
      "VaultCertificateEndsInHours vault_node=vault-1",
      "VaultCertificateEndsInDays vault_node=vault-2",
      "VaultCertificateEndsSoon vault_node=vault-3",
    ],
    inhibited: [
      "VaultCertificateEndsInHours vault_node=vault-0",
      "VaultCertificateEndsInDays vault_node=vault-1",
      "VaultCertificateEndsSoon vault_node=vault-1",
      "VaultCertificateEndsSoon vault_node=vault-2",
    ],
  },
  {
    name: "a full disk is not also low, but another disk is",
    sent: [
      "VaultDiskFull vault_node=vault-0 mountpoint=/data",
      "VaultDiskLow vault_node=vault-0 mountpoint=/audit",
      "VaultDiskLow vault_node=vault-1 mountpoint=/data",
    ],
    inhibited: ["VaultDiskLow vault_node=vault-0 mountpoint=/data"],
  },
  {
    name: "a licence that terminates does not also end soon",
    sent: ["VaultLicenseTerminates"],
    inhibited: ["VaultLicenseEndsSoon"],
  },
  {
    name: "a broken replication is not also lagging, but the other kind is",
    sent: ["VaultReplicationBroken replication=dr", "VaultReplicationLagging replication=performance"],
    inhibited: ["VaultReplicationLagging replication=dr"],
  },
  {
    name: "each destination of backups has one alert, the gravest",
    sent: ["VaultBackupMissing destination=a", "VaultBackupStale destination=b", "VaultBackupCopyBehind destination=c"],
    inhibited: [
      "VaultBackupStale destination=a",
      "VaultBackupCopyBehind destination=a",
      "VaultBackupCopyBehind destination=b",
      "SealwatchCollectorFailing collector=backup",
    ],
  },
  {
    name: "snapshots that fail are told until the backup is stale, and their destination is not also behind",
    sent: ["VaultSnapshotFailing destination=a", "VaultBackupStale destination=b"],
    inhibited: ["VaultBackupCopyBehind destination=a", "VaultSnapshotFailing destination=b"],
  },
  {
    name: "snapshots fail while the key service is away",
    sent: ["VaultKmsUnavailable"],
    inhibited: ["VaultSnapshotFailing destination=a"],
  },
  {
    name: "a drill fails on a broken backup",
    sent: ["VaultBackupBroken"],
    inhibited: ["VaultRestoreDrillFailed destination=a"],
  },
  {
    name: "a drill that failed is not also overdue, and without a backup it is neither",
    sent: ["VaultRestoreDrillFailed destination=a", "VaultBackupMissing destination=b"],
    inhibited: [
      "VaultRestoreDrillOverdue destination=a",
      "VaultRestoreDrillFailed destination=b",
      "VaultRestoreDrillOverdue destination=b",
    ],
  },
];

function labelsOf(written: Written, test: string): Labels {
  const [alertname = "", ...pairs] = written.split(" ");
  return { alertname, vault_cluster: test, ...Object.fromEntries(pairs.map((pair) => pair.split("="))), test, written };
}

describeWith(["alertmanager"], "the inhibitions of alertmanager.example.yaml", () => {
  const resources = new AsyncDisposableStack();
  let alertmanager: RunningAlertmanager;

  beforeAll(async () => {
    const { path: directory } = resources.use(await temporaryDirectory());
    const { inhibit_rules: inhibitRules } = parse(await readFile(`${ALERTS}alertmanager.example.yaml`, "utf8")) as {
      inhibit_rules: readonly unknown[];
    };
    // No notification is sent during the test, which only reads the alerts' states.
    const noNotifications = { webhookUrl: "http://127.0.0.1:1/", groupWait: "1h", resolveTimeout: "1h" };
    const options = { directory, ...noNotifications, groupBy: ["vault_cluster"], inhibitRules };
    alertmanager = resources.use(await startAlertmanager(options));
    const alerts = CASES.flatMap(({ name, sent, inhibited }) =>
      [...sent, ...inhibited].map((written) => ({ labels: labelsOf(written, name) })),
    );
    // Alertmanager processes inhibiting alerts in order of arrival. Once the last pair is inhibited, it has processed
    // them all.
    const last = ["VaultClusterUnreachable", "VaultClusterSealed"].map((name) => ({ labels: labelsOf(name, "last") }));
    await postAlerts(alertmanager.address, [...alerts, ...last]);
    await waitFor("the last inhibition", async () =>
      (await alertmanager.alerts()).find(
        ({ labels, status }) => labels["test"] === "last" && status.state === "suppressed",
      ),
    );
  });

  afterAll(() => resources.disposeAsync());

  it.each(CASES)("$name", async ({ name, sent, inhibited }) => {
    const ours = (await alertmanager.alerts()).filter(({ labels }) => labels["test"] === name);

    expect(Object.fromEntries(ours.map(({ labels, status }) => [labels["written"], status.state]))).toEqual({
      ...Object.fromEntries(sent.map((written) => [written, "active"])),
      ...Object.fromEntries(inhibited.map((written) => [written, "suppressed"])),
    });
  });
});
