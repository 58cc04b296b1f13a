import type { ConfigSettings } from "../../app/load-settings.ts";
import { systemClock } from "../../app/system.ts";
import { expiryTitle, type Expiry } from "../../diagnosis/clients/expiry.ts";
import type { Evaluation } from "../../diagnosis/evaluate.ts";
import type { PrefixSummary } from "../../diagnosis/rotation/summary.ts";
import { formatDuration } from "../../lib/duration.ts";
import { formatIsoTime, formatMinute } from "../../lib/iso-time.ts";
import { whyNoCluster } from "../choose-cluster.ts";
import { EXIT, table, type Io } from "../io.ts";
import { readClusters } from "../read-clusters.ts";
import type { Env } from "../settings.ts";

type ExpiryOptions = { readonly cluster: string | undefined; readonly env: Env; readonly json: boolean };

type Row = Expiry & { readonly cluster: string; readonly now: number };

export async function expiry(io: Io, settings: ConfigSettings, { cluster, env, json }: ExpiryOptions): Promise<number> {
  const wanted = settings.config.clusters.filter(({ name }) => cluster === undefined || name === cluster);
  if (wanted.length === 0) {
    io.err(`sealwatch expiry: ${whyNoCluster(settings, cluster ?? "")}`);
    return EXIT.badInput;
  }
  const evaluations = await readClusters({ ...settings.config, clusters: wanted }, env, "readAnew");
  const now = systemClock.now();
  const rows = evaluations
    .flatMap(({ cluster: name, clients, secrets }) =>
      [clients, ...secrets]
        .flatMap((source) => source?.expiries ?? [])
        .map((each): Row => ({ ...each, cluster: name, now })),
    )
    .toSorted((left, right) => left.at - right.at);
  const unread = evaluations.flatMap((each) =>
    [...gapsOf(each), ...each.secrets.flatMap(gapOfPrefix)].map((why) => ({ cluster: each.cluster, why })),
  );
  if (json) io.out(JSON.stringify({ expiries: rows.map(toReport), unread }, undefined, 2));
  else for (const line of [...render(rows), ...unread.map((each) => `${each.cluster}: ${each.why}`)]) io.out(line);
  const isWhole = evaluations.every(
    ({ clients, secrets }) =>
      clients?.unread === undefined && secrets.every(({ gap }) => gap === undefined || gap.kind === "denied"),
  );
  return isWhole ? EXIT.fine : EXIT.failed;
}

function gapsOf({ clients }: Evaluation): readonly string[] {
  const gaps = (clients?.dependencies ?? []).flatMap(({ subject, found }) => {
    if (found?.gap === undefined) return [];
    return found.gap === "denied"
      ? [`the roles of ${subject} are not checked; \`sealwatch doctor\` says what to add to the policy`]
      : [`${subject} has more issuers or roles than are read`];
  });
  return [...(clients?.unread === undefined ? [] : [`the list is incomplete: ${clients.unread}`]), ...gaps];
}

function gapOfPrefix({ prefix, gap }: PrefixSummary): readonly string[] {
  return gap === undefined ? [] : [`the secrets in ${prefix} are not checked: ${gap.why}`];
}

function toReport({ cluster, kind, subject, name, at, note, isGone }: Row) {
  return {
    cluster,
    dependency: kind,
    subject,
    item: name,
    expires: formatIsoTime(at),
    gone: isGone === true,
    note: note ?? null,
  };
}

function render(rows: readonly Row[]): readonly string[] {
  if (rows.length === 0) return ["No expiry date was found."];
  const cells = rows.map((row) => {
    const { cluster, kind, at, now, note, isGone } = row;
    const past = kind === "secret" ? "overdue" : "expired";
    const left = at > now ? formatDuration(at - now) : past;
    const title = `${expiryTitle(row)}${note === undefined ? "" : ` (${note})`}`;
    return [isGone === true ? "-" : formatMinute(at), isGone === true ? "gone" : left, cluster, title];
  });
  return table([["EXPIRES (UTC)", "LEFT", "CLUSTER", "WHAT"], ...cells]);
}
