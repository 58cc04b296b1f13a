import { affectsClients } from "../diagnosis/evaluation/acute.ts";
import { SEALED_ON_PURPOSE } from "../diagnosis/evaluation/intentional-seal.ts";
import type { Timestamp } from "../lib/clock.ts";
import { formatMinute } from "../lib/iso-time.ts";
import { shortList } from "../lib/short-list.ts";
import { REOPEN_RUNBOOK } from "../runs/engine/sealed-outcome.ts";
import type { Incident, ProblemPeriod } from "./incident.ts";
import { formatTotal } from "./listing.ts";

/** What applications notice, and what their owners should do. */
type Update = readonly [state: string, advice: string];

type FormatTime = (at: Timestamp) => string;

const KEEP_RUNNING = "Do not restart or deploy applications that need Vault to start.";
const REPORT = "Tell us if your application gets errors from Vault.";

/** Plain text for application owners. It is made of fixed sentences, so no log line or reason can get into it. */
export function statusUpdate(incident: Incident, now: Timestamp): string {
  const time: FormatTime = (at) => `${formatMinute(at).replace(formatMinute(now).slice(0, 11), "")} UTC`;
  const isOpen = incident.state === "open";
  const [state, advice] = isOpen ? ongoing(incident, time) : ended(incident, time, now);
  const heading = `Vault status (${incident.cluster}), ${formatMinute(now)} UTC`;
  return [heading, state, ...(isOpen ? [response(incident, time)] : []), advice].join("\n");
}

function ongoing(incident: Incident, time: FormatTime): Update {
  const { condition = "Unknown", from = incident.startedAt } = incident.conditions.at(-1) ?? {};
  const problems = incident.problems.filter(({ to }) => to === undefined);
  if (condition === "Down")
    return [`Vault has been unavailable since ${time(from)}. Logins and requests for secrets fail.`, KEEP_RUNNING];
  if (condition === "Unknown" || problems.some(isClusterSeal) || mayBlockClients(incident))
    return [
      `An incident began at ${time(incident.startedAt)}. We cannot confirm that applications can use Vault: requests may fail.`,
      KEEP_RUNNING,
    ];
  const noticed = problems.filter(({ name }) => affectsClients(name));
  if (noticed[0] !== undefined)
    return [
      `Some ${requestsOf(noticed)} have been slow or failing since ${time(noticed[0].from)}.`,
      `Retry with a backoff. ${KEEP_RUNNING}`,
    ];
  const outage = incident.conditions.findLast((each) => each.condition === "Down");
  const state =
    outage?.to === undefined
      ? `Vault is up. An incident began at ${time(incident.startedAt)}, and interruptions are possible.`
      : `Vault is up again after an outage from ${time(outage.from)} to ${time(outage.to)}. More interruptions are possible.`;
  return [state, REPORT];
}

/** An old incident says nothing about the cluster's present state. */
function ended(incident: Incident, time: FormatTime, now: Timestamp): Update {
  const { state, startedAt, endedAt = now } = incident;
  const subject = `incident that began at ${time(startedAt)}`;
  const impact = pastImpact(incident, endedAt);
  if (state === "unconfirmed" || mayBlockClients(incident))
    return [[`We have not confirmed that the ${subject} is over.`, ...impact].join(" "), REPORT];
  const end = `The ${subject} ${state === "resolved" ? "was resolved" : "appears to have ended"} at ${time(endedAt)}.`;
  return [
    [end, ...impact, ...(state === "monitoring" ? ["We are still monitoring."] : [])].join(" "),
    impact.length === 0 ? REPORT : "If your application still fails, have it log in to Vault again, and tell us.",
  ];
}

function pastImpact({ conditions, problems, runs }: Incident, end: Timestamp): readonly string[] {
  const outages = conditions.filter(({ condition }) => condition === "Down");
  const hasGap = conditions.some(({ condition }) => condition === "Unknown");
  // The duration is only a minimum after a gap in the polls, or after a reopening, which keeps clients out of a cluster
  // that is up.
  const isMinimum = hasGap || runs.some(({ summary }) => summary.runbook === REOPEN_RUNBOOK);
  if (outages.length > 0)
    return [`Vault was unavailable for ${isMinimum ? "at least" : "about"} ${formatTotal(outages, end)}.`];
  const noticed = problems.filter(({ name }) => affectsClients(name));
  if (noticed.length > 0) return [`Some ${requestsOf(noticed)} were slow or failed.`];
  return isMinimum ? ["Requests may have failed."] : [];
}

function response({ runs, problems, alerts }: Incident, time: FormatTime): string {
  const open = runs.find(({ summary }) => summary.finishedAt === undefined);
  if (open !== undefined) return `We have been working on it since ${time(open.summary.startedAt)}.`;
  if (runs.length > 0 || problems.some(isClusterSeal)) return "We know about it, and have no estimate yet.";
  return `${alerts.some(({ isRelated }) => isRelated) ? "An alert has fired" : "Monitoring has detected it"}, but no work on it is recorded yet.`;
}

function isClusterSeal({ name, node }: ProblemPeriod): boolean {
  return name === SEALED_ON_PURPOSE && node === undefined;
}

/** A reopening run lets clients in only at its end, and the diagnosis cannot see the firewall that keeps them out. */
function mayBlockClients({ runs }: Incident): boolean {
  const last = runs.findLast(({ summary }) => summary.runbook === REOPEN_RUNBOOK);
  return last !== undefined && last.summary.state !== "resolved";
}

function requestsOf(problems: readonly ProblemPeriod[]): string {
  const mounts = problems.flatMap(({ mount }) => mount ?? []);
  return `requests to ${mounts.length < problems.length ? "Vault" : shortList([...new Set(mounts)])}`;
}
