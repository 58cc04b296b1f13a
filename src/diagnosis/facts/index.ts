import type { Fact } from "./fact.ts";
import { auditDevices, auditing } from "./audit.ts";
import { backups } from "./backups.ts";
import { canaries } from "./canaries.ts";
import { ceremonies } from "./ceremonies.ts";
import { delivery } from "./delivery.ts";
import { dependencies } from "./dependencies.ts";
import { failingSeals, leaseQuotas, license, replication } from "./enterprise.ts";
import { failover } from "./failover.ts";
import { notForwarding } from "./forwarding.ts";
import { kmsKeys } from "./kms-keys.ts";
import { latency } from "./latency.ts";
import { machines } from "./machines.ts";
import { balancers, layout } from "./layout.ts";
import { addresses, members } from "./members.ts";
import { missingMetrics } from "./missing-metrics.ts";
import { namespaces } from "./namespaces.ts";
import { operations } from "./operations.ts";
import { outcomes } from "./outcomes.ts";
import { processes } from "./processes.ts";
import { leaderless, progress } from "./progress.ts";
import { answers, limits, revocations } from "./requests.ts";
import { keyService, shares } from "./seal.ts";
import { secretAges } from "./secret-ages.ts";
import { servedIndex } from "./served.ts";
import { gaugeNames, product } from "./server.ts";
import { standbyReads } from "./standby-reads.ts";
import { storageWaits } from "./storage-waits.ts";
import { irrevocable, keyringSince, leaseCount } from "./upkeep.ts";
import { writes } from "./writes.ts";

export const FACTS = {
  addresses,
  answers,
  auditDevices,
  auditing,
  backups,
  balancers,
  canaries,
  ceremonies,
  delivery,
  dependencies,
  failingSeals,
  failover,
  gaugeNames,
  irrevocable,
  keyringSince,
  keyService,
  kmsKeys,
  latency,
  layout,
  leaderless,
  leaseCount,
  leaseQuotas,
  license,
  limits,
  machines,
  members,
  missingMetrics,
  namespaces,
  notForwarding,
  operations,
  outcomes,
  processes,
  product,
  progress,
  replication,
  revocations,
  secretAges,
  servedIndex,
  shares,
  standbyReads,
  storageWaits,
  writes,
};

export type Facts = { readonly [F in keyof typeof FACTS]: (typeof FACTS)[F] extends Fact<infer T> ? T : never };

export type FactName = keyof Facts;
