import { verifyUntil } from "../backup/verifier.ts";
import type { VerifiedListing } from "../backup/verified-listing.ts";
import type { BackupWatch } from "../backup/watch.ts";
import type { Backup } from "../config/sections/backup/backup.ts";
import { untilAborted } from "../lib/deadline.ts";
import { toFailure } from "../lib/failure.ts";
import { timeoutSignal } from "../lib/running-time.ts";
import type { VaultCluster } from "../vault/cluster.ts";
import { openVerifier } from "./backup-proofs.ts";
import { openDestinationClient } from "./backups.ts";
import type { DestinationsEnvironment } from "./reporting-destinations.ts";
import { systemClock } from "./system.ts";

/** Lists a destination once from this machine, and verifies its newest backup until the signal aborts. */
export async function listVerified(
  cluster: VaultCluster,
  backup: Backup,
  environment: DestinationsEnvironment,
  signal: AbortSignal,
): Promise<VerifiedListing> {
  const client = openDestinationClient(backup, { env: environment.env, cluster: () => cluster });
  const listing = await untilAborted(client.list(signal), signal, `cannot list backups at ${backup.name}`);
  const verifier = openVerifier(cluster.name, backup, client, environment);
  if (verifier === undefined) return listing;
  await verifyUntil(verifier, listing, signal);
  verifier.stop();
  return verifier.evaluate(listing);
}

/** It is short, because the nodes are read afterwards. A slower destination stays unlisted, and so unknown. */
const LISTING_MS = 5000;

/** A watch that holds one listing, for a terminal that has no store to read the server's listing from. */
export async function listOnce(
  cluster: VaultCluster,
  backup: Backup,
  env: DestinationsEnvironment["env"],
): Promise<BackupWatch> {
  const signal = timeoutSignal(LISTING_MS);
  const found = await listVerified(cluster, backup, { env }, signal).then(
    (listing) => ({ listing, failure: undefined, listedAt: systemClock.now() }),
    (error: unknown) => ({
      listing: undefined,
      failure: signal.aborted ? undefined : toFailure(error),
      listedAt: undefined,
    }),
  );
  return {
    cluster: cluster.name,
    destination: backup.name,
    intervalMs: backup.interval,
    state: () => ({ ...found, durationMs: undefined, failures: 0 }),
    start: () => {},
    stop: async () => {},
  };
}
