import { formatDuration } from "../../../lib/duration.ts";
import { shellWord } from "../../../lib/shell-word.ts";
import { whyStale } from "../../../diagnosis/problems/stale-backup.ts";
import { otherStorage } from "../other-storage.ts";
import { bad, good, notApplicable, unknown } from "../point.ts";
import type { Assessment, Destination, Evidence, HardeningPoint, FixStep } from "../point.ts";

/** A bucket has a backup that is recent by the measure of VaultBackupStale. A one-off snapshot counts here. */
export const snapshotsElsewhere: HardeningPoint = {
  name: "snapshots-elsewhere",
  evaluate: (evidence) => {
    const { destinations, now } = evidence;
    const storage = otherStorage(evidence);
    if (destinations.length === 0)
      return storage === undefined
        ? unknown("clusters[].backups names no destination, so sealwatch knows of no snapshot", fixSteps(evidence))
        : notApplicable(`the storage is ${storage}, which has no raft snapshots; back it up with its own tools`);
    const results = destinations.map((destination) => evaluateDestination(destination, now));
    const seen = results.map((each) => each.seen).join("; ");
    if (results.some(({ state }) => state === "good")) return good(seen);
    return (results.some(({ state }) => state === "unknown") ? unknown : bad)(seen, fixSteps(evidence));
  },
};

function evaluateDestination(target: Destination, now: number): Assessment {
  const { destination, kind, found } = target;
  if (found === undefined) return unknown(`${destination} was not listed yet`);
  if ("why" in found) return unknown(`${destination}: ${found.why}`);
  const { job: _job, ...anySnapshot } = found;
  const stale = whyStale({ ...target, found: anySnapshot }, now);
  if (stale !== undefined) return found.report?.lastSuccess === "unknown" ? unknown(stale) : bad(stale, []);
  const age = formatDuration(Math.max(0, now - (found.newestAt ?? now)));
  if (kind === "bucket") return good(`the bucket of ${destination} has a backup that is ${age} old`);
  return unknown(
    kind === "directory"
      ? `${destination} has a backup that is ${age} old, but a directory does not show whether it outlives the nodes`
      : `${destination} reports a success ${age} ago, but not where the file is`,
  );
}

const OFFSITE = `- name: offsite
  s3: { bucket: <BUCKET>, region: <REGION> }
  take: { every: 1h }`;

function fixSteps({ config, destinations }: Evidence): readonly FixStep[] {
  const bucket = destinations.find(({ kind }) => kind === "bucket");
  const save: FixStep = {
    text: "With the rights of `sealwatch policy snapshots`, take one now, and see that more follow:",
    command: `sealwatch snapshot save --cluster ${config.name} --to ${shellWord(bucket?.destination ?? "offsite")}`,
  };
  const add: FixStep = { text: "Add a bucket (s3, gcs or azure) to clusters[].backups of sealwatch:", config: OFFSITE };
  return bucket === undefined ? [add, save] : [save];
}
