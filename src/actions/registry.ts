import type { Call } from "../config/sections/calls.ts";
import { DIAGNOSIS_POLICY } from "../diagnosis/diagnosis.ts";
import { FEATURES } from "../features/index.ts";
import type { Action, Check } from "./action.ts";
import { auditDisable } from "./changes/audit-disable.ts";
import { databaseReconnect } from "./changes/database-reconnect.ts";
import { databaseRotateRoot } from "./changes/database-rotate-root.ts";
import { execRun } from "./changes/exec-run.ts";
import { kubernetesDeleteVolume } from "./changes/kubernetes-delete-volume.ts";
import { kubernetesPauseRollout } from "./changes/kubernetes-pause-rollout.ts";
import { kubernetesRestartPod } from "./changes/kubernetes-restart-pod.ts";
import { kubernetesRestoreSelfHealing } from "./changes/kubernetes-restore-self-healing.ts";
import { kubernetesResumeRollout } from "./changes/kubernetes-resume-rollout.ts";
import { kubernetesScaleToZero } from "./changes/kubernetes-scale-to-zero.ts";
import { kubernetesScaleUp } from "./changes/kubernetes-scale-up.ts";
import { kubernetesStopSelfHealing } from "./changes/kubernetes-stop-self-healing.ts";
import { raftRemovePeer } from "./changes/raft-remove-peer.ts";
import { rateLimitQuotaClear } from "./changes/rate-limit-quota-clear.ts";
import { rateLimitQuotaSet } from "./changes/rate-limit-quota-set.ts";
import { revokeAccessor } from "./changes/revoke-accessor.ts";
import { revokeIrrevocable } from "./changes/revoke-irrevocable.ts";
import { revokeList } from "./changes/revoke-list.ts";
import { revokePrefix } from "./changes/revoke-prefix.ts";
import { rotateKeyring } from "./changes/rotate-keyring.ts";
import { sealCluster } from "./changes/seal-cluster.ts";
import { sealNode } from "./changes/seal-node.ts";
import { snapshotSave } from "./changes/snapshot-save.ts";
import { stepDown } from "./changes/step-down.ts";
import { answerTime } from "./checks/answer-time.ts";
import { auditDevices } from "./checks/audit-devices.ts";
import { auditWrites } from "./checks/audit-writes.ts";
import { authMethod } from "./checks/auth-method.ts";
import { autopilot } from "./checks/autopilot.ts";
import { backupAge } from "./checks/backup-age.ts";
import { backupDestination } from "./checks/backup-destination.ts";
import { backupLastGood } from "./checks/backup-last-good.ts";
import { backupSnapshot } from "./checks/backup-snapshot.ts";
import { capabilities } from "./checks/capabilities.ts";
import { caughtUp } from "./checks/caught-up.ts";
import { certificates } from "./checks/certificates.ts";
import { clocks } from "./checks/clocks.ts";
import { clusterNodes } from "./checks/cluster-nodes.ts";
import { clusterPorts } from "./checks/cluster-ports.ts";
import { clusterBusiestCaller } from "./checks/cluster-busiest-caller.ts";
import { clusterClientProblems } from "./checks/cluster-client-problems.ts";
import { clusterClientRecovery } from "./checks/cluster-client-recovery.ts";
import { clusterProblems } from "./checks/cluster-problems.ts";
import { clusterNextStep } from "./checks/cluster-next-step.ts";
import { clusterRemedy } from "./checks/cluster-remedy.ts";
import { disks } from "./checks/disks.ts";
import { databaseConnectionCheck } from "./checks/database-connection.ts";
import { health } from "./checks/health.ts";
import { host } from "./checks/host.ts";
import { httpProbe } from "./checks/http-probe.ts";
import { identity } from "./checks/identity.ts";
import { investigationList } from "./checks/investigation-list.ts";
import { irrevocableLeases } from "./checks/irrevocable-leases.ts";
import { keyCeremonies } from "./checks/key-ceremonies.ts";
import { keyStatus } from "./checks/key-status.ts";
import { kmsKeys } from "./checks/kms-keys.ts";
import { kubernetesAccess } from "./checks/kubernetes-access.ts";
import { kubernetesDisruptionBudget } from "./checks/kubernetes-disruption-budget.ts";
import { kubernetesEvents } from "./checks/kubernetes-events.ts";
import { kubernetesHost } from "./checks/kubernetes-host.ts";
import { kubernetesLogs } from "./checks/kubernetes-logs.ts";
import { kubernetesPod } from "./checks/kubernetes-pod.ts";
import { kubernetesSelfHealing } from "./checks/kubernetes-self-healing.ts";
import { kubernetesStatefulSet } from "./checks/kubernetes-stateful-set.ts";
import { kubernetesVolumes } from "./checks/kubernetes-volumes.ts";
import { latency } from "./checks/latency.ts";
import { leader } from "./checks/leader.ts";
import { lease } from "./checks/lease.ts";
import { leaseCulprits } from "./checks/lease-culprits.ts";
import { leasePrefix } from "./checks/lease-prefix.ts";
import { leases } from "./checks/leases.ts";
import { leasesCount } from "./checks/leases-count.ts";
import { metric } from "./checks/metric.ts";
import { mountStatus } from "./checks/mount-status.ts";
import { mounts } from "./checks/mounts.ts";
import { oldestRequests } from "./checks/oldest-requests.ts";
import { openNodes } from "./checks/open-nodes.ts";
import { otherNodes } from "./checks/other-nodes.ts";
import { prometheusQuery } from "./checks/prometheus-query.ts";
import { prometheusQueryRange } from "./checks/prometheus-query-range.ts";
import { quota } from "./checks/quota.ts";
import { raftConfiguration } from "./checks/raft-configuration.ts";
import { raftPeers } from "./checks/raft-peers.ts";
import { removedFeatures } from "./checks/removed-features.ts";
import { replicationPeers } from "./checks/replication-peers.ts";
import { replication } from "./checks/replication.ts";
import { restarted } from "./checks/restarted.ts";
import { restoreTarget } from "./checks/restore-target.ts";
import { rootGeneration } from "./checks/root-generation.ts";
import { runLatest } from "./checks/run-latest.ts";
import { runSuperseded } from "./checks/run-superseded.ts";
import { sealMigration } from "./checks/seal-migration.ts";
import { sealStatus } from "./checks/seal-status.ts";
import { readAccess } from "./checks/sealwatch-read-access.ts";
import { serverLog } from "./checks/server-log.ts";
import { stability } from "./checks/stability.ts";
import { staleNodes } from "./checks/cluster-stale-nodes.ts";
import { token } from "./checks/token.ts";
import { upgradeOrder } from "./checks/upgrade-order.ts";
import { versions } from "./checks/versions.ts";
import { withBlindSpot } from "./shared/hidden-nodes.ts";
import { defineCustomCall } from "./own/custom-call.ts";

const CHECKS = [
  answerTime,
  auditDevices,
  auditWrites,
  authMethod,
  autopilot,
  backupAge,
  backupDestination,
  backupLastGood,
  backupSnapshot,
  capabilities,
  caughtUp,
  withBlindSpot(certificates),
  withBlindSpot(clocks),
  withBlindSpot(clusterNodes),
  clusterPorts,
  clusterBusiestCaller,
  clusterClientProblems,
  clusterClientRecovery,
  clusterProblems,
  clusterRemedy,
  clusterNextStep,
  withBlindSpot(disks),
  databaseConnectionCheck,
  health,
  host,
  httpProbe,
  identity,
  investigationList,
  irrevocableLeases,
  withBlindSpot(keyCeremonies),
  readAccess,
  rootGeneration,
  keyStatus,
  kmsKeys,
  kubernetesAccess,
  kubernetesDisruptionBudget,
  kubernetesEvents,
  kubernetesHost,
  kubernetesLogs,
  kubernetesPod,
  kubernetesSelfHealing,
  kubernetesStatefulSet,
  kubernetesVolumes,
  latency,
  leader,
  lease,
  leaseCulprits,
  leasePrefix,
  leases,
  leasesCount,
  metric,
  mountStatus,
  mounts,
  oldestRequests,
  withBlindSpot(openNodes),
  otherNodes,
  prometheusQuery,
  prometheusQueryRange,
  quota,
  raftConfiguration,
  raftPeers,
  removedFeatures,
  replication,
  replicationPeers,
  restarted,
  restoreTarget,
  runLatest,
  runSuperseded,
  withBlindSpot(sealMigration),
  sealStatus,
  serverLog,
  stability,
  staleNodes,
  token,
  upgradeOrder,
  withBlindSpot(versions),
];

const ACTIONS = [
  auditDisable,
  databaseReconnect,
  databaseRotateRoot,
  execRun,
  kubernetesDeleteVolume,
  kubernetesPauseRollout,
  kubernetesRestartPod,
  kubernetesRestoreSelfHealing,
  kubernetesResumeRollout,
  kubernetesScaleToZero,
  kubernetesScaleUp,
  kubernetesStopSelfHealing,
  raftRemovePeer,
  rateLimitQuotaClear,
  rateLimitQuotaSet,
  revokeAccessor,
  revokeIrrevocable,
  revokeList,
  revokePrefix,
  rotateKeyring,
  sealCluster,
  sealNode,
  snapshotSave,
  stepDown,
];

export const checks: ReadonlyMap<string, Check> = byName<Check>([
  ...CHECKS,
  ...FEATURES.flatMap((each) => each.checks ?? []).map(withWholePolicy),
]);
export const actions: ReadonlyMap<string, Action> = byName<Action>([
  ...ACTIONS,
  ...FEATURES.flatMap((each) => each.actions ?? []),
]);

function withWholePolicy(check: Check): Check {
  return check.usesDiagnosis ? { ...check, policy: [...check.policy, ...DIAGNOSIS_POLICY] } : check;
}

function byName<T extends Check | Action>(all: readonly T[]): ReadonlyMap<string, T> {
  return new Map(all.map((each) => [each.name, each]));
}

export type Registry = { readonly checks: typeof checks; readonly actions: typeof actions };

/**
 * The built-in checks and actions, and those configured under `calls`. Only built-in names contain a dot, so a
 * configured call cannot replace a built-in one.
 */
export function registryFor(calls: readonly Call[]): Registry {
  const own = calls.map(defineCustomCall);
  return {
    checks: new Map([...checks, ...own.flatMap((each) => (each.kind === "check" ? [[each.name, each] as const] : []))]),
    actions: new Map([
      ...actions,
      ...own.flatMap((each) => (each.kind === "action" ? [[each.name, each] as const] : [])),
    ]),
  };
}

/** The core's checks and actions with their exact names and inputs, so that the compiler can demand an entry for each. */
export type Registered = (typeof CHECKS | typeof ACTIONS)[number];
