import { z } from "zod";
import type { GoodSnapshot } from "../../backup/last-good.ts";
import type { Timestamp } from "../../lib/clock.ts";
import { identifyCluster } from "../../vocabulary/identify-cluster.ts";
import { formatIsoTime } from "../../lib/iso-time.ts";
import { defineCheck } from "../action.ts";
import { requiredService } from "../services.ts";

/** Limits each list in the output, so that a message with both fits into Slack. */
const MAX_LISTED = 5;

/**
 * Finds the newest snapshot that passes full verification, over all of the cluster's destinations, and says what a
 * restore of it needs and loses. Needs neither Vault nor a token. Checksums cannot prove that its keys still exist.
 * Unknown values are empty or 0.
 */
export const backupLastGood = defineCheck({
  name: "backup.last-good",
  summary: "Find the newest intact snapshot",
  input: z.strictObject({
    destination: z.string().optional().describe("Only this destination is searched; empty means all."),
    name: z.string().optional().describe("Only this file name or key is tried; empty means the newest ones of each."),
  }),
  output: z.object({
    found: z.boolean().describe("A snapshot was read to its end, and every checksum is right."),
    destination: z.string().describe("The name of the destination that holds it."),
    place: z.string().describe("That destination's directory or bucket, as text."),
    key: z.string().describe("Its file name or key, which `sealwatch snapshot fetch --snapshot` takes."),
    time: z.string().describe("When the server wrote it, or else when it was stored: `2026-12-26T03:05:00Z`."),
    bytes: z.int().describe("The size of the file."),
    sha256: z.string().describe("The checksum of the whole file, in hex."),
    index: z.int().describe("The last raft index in it."),
    seal: z.string().describe("The kind of seal that opens it: `shamir`, `transit`, `awskms`."),
    key_id: z.string().describe("The key of an auto-unseal, as the seal names it."),
    shares: z.int().describe("How many key shares there were; with auto-unseal, how many recovery keys."),
    threshold: z.int().describe("How many of them are needed."),
    leases: z.int().describe("How many leases of secrets and tokens it holds; -1 if they could not be counted."),
    product: z.string().describe("`vault` or `openbao`. Known only of a snapshot that sealwatch took."),
    version: z.string().describe("The version of the node that wrote it; known when `product` is."),
    cluster_id: z.string().describe("The id of the cluster that wrote it; known when `product` is."),
    served_time: z.string().describe("When sealwatch last saw an active node in the cluster."),
    served_index: z.int().describe("The raft index that this leader had committed then."),
    passed_over: z.array(z.string()).describe("Newer snapshots that are corrupt or of another cluster, each with why."),
    caution: z
      .string()
      .describe("A warning if it may be of another cluster or of a former id, or if the last restore drill failed."),
    unread: z
      .array(z.string())
      .describe("Destinations and files that could not be read, each with why. They may hold a newer snapshot."),
  }),
  sentence: (result) =>
    result.found
      ? `Intact snapshot: ${result.key} in ${result.destination}, raft index ${result.index}.`
      : "No intact snapshot was found.",
  policy: [],
  readWithinMs: 3_600_000,
  read: async ({ cluster, services, signal }, { destination, name }) => {
    const findLastGood = requiredService(services.findLastGood, {
      task: `look for a snapshot of ${cluster.name}`,
      lack: "it has no backup destination",
      advice: "add one to clusters[].backups",
    });
    const { found, passedOver, unread } = await findLastGood(cluster.name, {
      signal,
      destination: destination === "" ? undefined : destination,
      name: name === "" ? undefined : name,
      lastDrill: async (from) => await services.lastDrill?.(cluster.name, from),
      owner: await identifyCluster(cluster, signal),
    });
    const served = await services.lastServed?.(cluster.name);
    return {
      ...describeFile(found),
      ...describeContent(found?.read),
      ...describeOrigin(found?.metadata),
      served_time: timeOf(served?.at),
      served_index: served?.value ?? 0,
      passed_over: shortened(passedOver),
      caution: found?.caution ?? "",
      unread: shortened(unread),
    };
  },
});

function describeFile(found: GoodSnapshot | undefined) {
  const { destination = "", where = "", key = "", at } = found ?? {};
  return { found: found !== undefined, destination, place: where, key, time: timeOf(at) };
}

function describeContent(read: GoodSnapshot["read"] | undefined) {
  const { bytes = 0, sha256 = "", index = 0, leases = -1, seal } = read ?? {};
  const { type = "", keyId = "", shares = 0, threshold = 0 } = seal ?? {};
  return { bytes, sha256, index, leases, seal: type, key_id: keyId, shares, threshold };
}

function describeOrigin(metadata: GoodSnapshot["metadata"]) {
  const { product = "", version = "", clusterId = "" } = metadata ?? {};
  return { product: product === "unknown" ? "" : product, version, cluster_id: clusterId };
}

function timeOf(at: Timestamp | undefined): string {
  return at === undefined ? "" : formatIsoTime(at);
}

function shortened(items: readonly string[]): string[] {
  return items.length <= MAX_LISTED
    ? [...items]
    : [...items.slice(0, MAX_LISTED - 1), `and ${items.length - MAX_LISTED + 1} more`];
}
