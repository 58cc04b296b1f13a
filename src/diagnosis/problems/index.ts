import type { Problem } from "../problem.ts";
import { auditDeviceBlocks } from "./audit-device-blocks.ts";
import { auditDeviceFails } from "./audit-device-fails.ts";
import { auditDeviceLeftOut } from "./audit-device-left-out.ts";
import { brokenBackup } from "./broken-backup.ts";
import { certificateEnded } from "./certificate-ended.ts";
import { certificateEndsSoon } from "./certificate-ends-soon.ts";
import { certificateNotBegun } from "./certificate-not-begun.ts";
import { certificateOtherName } from "./certificate-other-name.ts";
import { certificateUnknownAuthority } from "./certificate-unknown-authority.ts";
import { changedCluster } from "./changed-cluster.ts";
import { clientCertificateRefused } from "./client-certificate-refused.ts";
import { clocksApart } from "./clocks-apart.ts";
import { cutOffStandby } from "./cut-off-standby.ts";
import { emptyCluster } from "./empty-cluster.ts";
import { emptyNode } from "./empty-node.ts";
import { failingTakeovers } from "./failing-takeovers.ts";
import { foreignNode } from "./foreign-node.ts";
import { gaugesWithHost } from "./gauges-with-host.ts";
import { hangingLeader } from "./hanging-leader.ts";
import { hangingTakeover } from "./hanging-takeover.ts";
import { keyServiceAway } from "./key-service-away.ts";
import { leaderWritesNothing } from "./leader-writes-nothing.ts";
import { majorityLost } from "./majority-lost.ts";
import { majoritySealed } from "./majority-sealed.ts";
import { manyTokensEnded } from "./many-tokens-ended.ts";
import { misplacedMember } from "./misplaced-member.ts";
import { missingKey } from "./missing-key.ts";
import { mixedVersions } from "./mixed-versions.ts";
import { noAuditDeviceWrites } from "./no-audit-device-writes.ts";
import { noLeader } from "./no-leader.ts";
import { noTelemetry } from "./no-telemetry.ts";
import { openCeremony } from "./open-ceremony.ts";
import { quorumAtRisk } from "./quorum-at-risk.ts";
import { refusingNode } from "./refusing-node.ts";
import { rejectedShares } from "./rejected-shares.ts";
import { removedNode } from "./removed-node.ts";
import { requestLimit } from "./request-limit.ts";
import { requestsFail } from "./requests-fail.ts";
import { sealedNamespace } from "./sealed-namespace.ts";
import { sealedNode } from "./sealed-node.ts";
import { severalClusters } from "./several-clusters.ts";
import { silentNode } from "./silent-node.ts";
import { slowRequests } from "./slow-requests.ts";
import { staleBackup } from "./stale-backup.ts";
import { staleNode } from "./stale-node.ts";
import { stalledStandby } from "./stalled-standby.ts";
import { stoppedNode } from "./stopped-node.ts";
import { tooFewVoters } from "./too-few-voters.ts";
import { twoLeaders } from "./two-leaders.ts";
import { unaskedNode } from "./unasked-node.ts";
import { unfixedVersion } from "./unfixed-version.ts";
import { unlikeShares } from "./unlike-shares.ts";
import { unreachedNode } from "./unreached-node.ts";
import { unseenLeader } from "./unseen-leader.ts";
import { voteWithoutNode } from "./vote-without-node.ts";
import { votelessNodes } from "./voteless-nodes.ts";

/** Every problem; a test compares this list with the folder. */
export const PROBLEMS: readonly Problem[] = [
  auditDeviceBlocks,
  auditDeviceFails,
  auditDeviceLeftOut,
  brokenBackup,
  certificateEnded,
  certificateEndsSoon,
  certificateNotBegun,
  certificateOtherName,
  certificateUnknownAuthority,
  changedCluster,
  clientCertificateRefused,
  clocksApart,
  cutOffStandby,
  emptyCluster,
  emptyNode,
  failingTakeovers,
  foreignNode,
  gaugesWithHost,
  hangingLeader,
  hangingTakeover,
  keyServiceAway,
  leaderWritesNothing,
  majorityLost,
  majoritySealed,
  manyTokensEnded,
  misplacedMember,
  missingKey,
  mixedVersions,
  noAuditDeviceWrites,
  noLeader,
  noTelemetry,
  openCeremony,
  quorumAtRisk,
  refusingNode,
  rejectedShares,
  removedNode,
  requestLimit,
  requestsFail,
  sealedNamespace,
  sealedNode,
  severalClusters,
  silentNode,
  slowRequests,
  staleBackup,
  staleNode,
  stalledStandby,
  stoppedNode,
  tooFewVoters,
  twoLeaders,
  unaskedNode,
  unfixedVersion,
  unlikeShares,
  unreachedNode,
  unseenLeader,
  voteWithoutNode,
  votelessNodes,
];
