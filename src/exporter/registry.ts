import type { BackupWatch } from "../backup/watch.ts";
import type { CORE_COLLECTORS } from "../config/sections/exporter.ts";
import type { Diagnosis } from "../diagnosis/diagnosis.ts";
import { FEATURES } from "../features/index.ts";
import type { Collector } from "./collector.ts";
import { audit } from "./collectors/audit.ts";
import { createBackupCollector } from "./collectors/backup.ts";
import { ceremonies } from "./collectors/ceremonies.ts";
import { host } from "./collectors/host.ts";
import { keyring } from "./collectors/keyring.ts";
import { kms } from "./collectors/kms.ts";
import { createLeadershipCollector } from "./collectors/leadership.ts";
import { createLeaseWalkCollector, type LeaseWalkOptions } from "./collectors/lease-walk.ts";
import { createLeasesCollector } from "./collectors/leases.ts";
import { createNodeCollector } from "./collectors/node.ts";
import { license } from "./collectors/license.ts";
import { createProblemsCollector } from "./collectors/problems.ts";
import { ownToken } from "./collectors/own-token.ts";
import { quotas } from "./collectors/quotas.ts";
import { createRaftCollector } from "./collectors/raft.ts";
import { createRequestsCollector } from "./collectors/requests.ts";
import { tokens } from "./collectors/tokens.ts";

type RegistryOptions = {
  /** The backup destinations of all clusters. */
  readonly backups: readonly BackupWatch[];
  /** Without it no leases are walked, as when generating the docs or the policy. */
  readonly leaseWalk?: LeaseWalkOptions;
  /** Each replaces the collector of its name that a feature declares. */
  readonly opened?: readonly Collector[];
  /** The diagnosis that the rest of the program uses too; default: a new one. */
  readonly diagnosis?: Diagnosis;
  /** Names of the collectors in use (`exporter.collectors`); default: all. */
  readonly enabled?: readonly string[];
};

/** Creates the collectors in use, in the order of the page. */
export function createCollectors({
  backups,
  leaseWalk,
  opened = [],
  diagnosis,
  enabled,
}: RegistryOptions): readonly Collector[] {
  const byName: Record<(typeof CORE_COLLECTORS)[number], Collector> = {
    node: createNodeCollector(),
    leadership: createLeadershipCollector(),
    raft: createRaftCollector(diagnosis?.lastProgress),
    backup: createBackupCollector(backups),
    leases: createLeasesCollector(),
    "lease-walk": createLeaseWalkCollector(leaseWalk),
    tokens,
    requests: createRequestsCollector(),
    host,
    audit,
    keyring,
    ceremonies,
    quotas,
    kms,
    license,
    "own-token": ownToken,
    problems: createProblemsCollector(diagnosis, enabled),
  };
  const declared = FEATURES.flatMap(({ collectors = [] }) => collectors);
  const all = [
    ...Object.values(byName),
    ...declared.map((each) => opened.find(({ name }) => name === each.name) ?? each),
  ];
  return enabled === undefined ? all : all.filter(({ name }) => enabled.includes(name));
}
