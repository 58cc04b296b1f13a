import { formatIsoTime } from "../../lib/iso-time.ts";
import type { VaultCluster } from "../../vault/cluster.ts";
import { snapshotAutoStatus, type SnapshotAutoStatus } from "../../vault/endpoints/raft.ts";
import type { BackupReport } from "../listing.ts";
import type { DestinationClient } from "../destination-client.ts";
import { listingOfReport } from "../report.ts";

type SnapshotAuto = {
  /** Of Vault's configuration of automated snapshots. */
  readonly name: string;
  /** Called for each listing, because a reload may replace the cluster. */
  readonly cluster: () => Pick<VaultCluster, "activeNode">;
};

/**
 * Vault Enterprise's automated snapshots. Vault reports only its last attempt, so when that has failed, the last
 * success is the one that this destination saw before.
 */
export function createSnapshotAutoDestination(name: string, auto: SnapshotAuto): DestinationClient {
  let seenSuccess: number | undefined;
  return {
    name,
    list: async (signal) => {
      const active = await auto.cluster().activeNode({ signal });
      const status = await active.read(snapshotAutoStatus(auto.name), { signal });
      if (status.error !== "")
        return listingOfReport({ lastSuccess: seenSuccess ?? "unknown", trouble: failed(status) });
      seenSuccess = status.endedAt ?? seenSuccess;
      return listingOfReport({ lastSuccess: seenSuccess ?? "never" });
    },
  };
}

function failed({ endedAt, error }: SnapshotAutoStatus): NonNullable<BackupReport["trouble"]> {
  const when = endedAt === undefined ? "" : ` at ${formatIsoTime(endedAt)}`;
  return { reason: "failed", text: `the last automated snapshot failed${when}: "${shorten(error)}"` };
}

const SHOWN_CHARACTERS = 300;

function shorten(text: string): string {
  return text.length > SHOWN_CHARACTERS ? `${text.slice(0, SHOWN_CHARACTERS).toWellFormed()}…` : text;
}
