import { isTimeout } from "../../lib/failure.ts";
import type { Latency, Wait } from "../facts/latency.ts";
import type { ClusterState, Finding } from "../evaluation/problem.ts";
import type { Cause } from "./causes.ts";
import { isSlow, sinceMeasuredFast, withAge, type Timing } from "./slowdown.ts";

type CauseWording = Required<Pick<Finding, "says" | "helps">>;

const DISK = "for a full disk, another heavy writer, exhausted burst credits or a volume rebuild.";

export const SLOW_STORAGE: CauseWording = {
  says: "The storage of {cluster} is slow, and requests wait for it.",
  helps: "Check the storage's load, locks and disks, and the network to it. Another leader would wait just as long.",
};

/**
 * The wording, for every surface, of the causes that the leader's metrics alone can identify. Undefined for other
 * causes, which only the runbook can measure.
 */
export function wordCause({ cause, disk }: Cause, leader: string): CauseWording | undefined {
  const wordings: Readonly<Record<string, CauseWording>> = {
    network: {
      says: "The network between the nodes of {cluster} is slow, and every write waits for it.",
      helps:
        "Check packet loss and round trips between the nodes on the cluster port ({port}). Has a firewall, zone or route changed?",
    },
    audit: {
      says: `An audit device is slow on ${leader}, and every request to {cluster} waits for it.`,
      helps:
        "Look for a slow audit device: check the disk of the audit log, and the reader of each audit pipe or socket.",
    },
    storage: SLOW_STORAGE,
    "storage leader": {
      says: `The disk of ${leader} is slow, and requests to {cluster} wait for it.`,
      helps: `Check ${leader} ${DISK}`,
    },
    "storage followers": {
      says: "The disks of the standbys of {cluster} are slow, and every write waits for them.",
      helps: `Check each standby ${DISK}`,
    },
  };
  return wordings[disk === undefined ? cause : `${cause} ${disk}`];
}

const WAITS: Readonly<Record<string, readonly Wait[]>> = {
  network: ["write"],
  storage: ["write", "read"],
  audit: ["audit"],
};

type NamedCause = Required<Pick<Finding, "says" | "detail">> & {
  /** This advice also applies to the other problems that this cause explains. */
  readonly advice: Pick<Finding, "helps" | "runbook">;
  /** How long one of the slow operations takes. */
  readonly waitMs: number;
};

const MAX_AGE_MS = 60_000;

/** The leader's times, except those that a run's newer measurement contradicts. */
export function recentLatency(state: ClusterState): Latency | undefined {
  const latency = lastReading(state);
  if (latency === undefined) return undefined;
  const current = (timing: Timing): Timing => sinceMeasuredFast(timing, state.last.operations?.value.measuredFastAt);
  const { waits, routes } = latency;
  return {
    ...latency,
    waits: { write: current(waits.write), read: current(waits.read), audit: current(waits.audit) },
    routes: Object.fromEntries(Object.entries(routes).map(([route, timing]) => [route, current(timing)])),
  };
}

/** On a slow cluster the metrics, or the login that they need, may time out. The last reading is used then. */
function lastReading({ facts: { latency }, last, at }: ClusterState): Latency | undefined {
  if ("value" in latency) return latency.value;
  const isRecent = last.latency !== undefined && at - last.latency.at <= MAX_AGE_MS;
  return isRecent && isTimeout(latency.unknown) ? last.latency.value : undefined;
}

/** The cause of a slowdown, if the latency reading identifies one. */
export function namedCause(state: ClusterState): NamedCause | undefined {
  const latency = recentLatency(state);
  if (latency?.cause === undefined) return undefined;
  const { cause, waits, leader } = latency;
  const wording = wordCause(cause, leader);
  const slow = (WAITS[cause.cause] ?? []).map((wait) => waits[wait]).find(isSlow);
  if (wording === undefined || slow === undefined) return undefined;
  const advice = { helps: wording.helps, runbook: "high-latency" };
  return { says: wording.says, detail: withAge(cause.reason, [slow], state.at), advice, waitMs: slow.recent?.ms ?? 0 };
}
