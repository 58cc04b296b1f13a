/* Finds what else began at the same moment as a client's trouble. These are reported as facts, and not as causes. */
import type { Timestamp } from "../../lib/clock.ts";
import type { FailedHandshakes } from "../../server-log/handshakes.ts";
import { isSecondary } from "../logs/secondary.ts";
import { quote } from "../policies/quote-policy.ts";
import type { WhyContext } from "./context.ts";
import { formatTime } from "./format.ts";

/** The time from the last good request to the first request that failed, or that was due and did not come. */
export type Onset = { readonly from: Timestamp; readonly to: Timestamp };

const SLACK_MS = 2000;

/** For a client that sends requests rarely, only this time right before its failure counts. */
const MAX_WINDOW_MS = 30_000;

/** A client sees a new certificate only when it next connects, and sealwatch sees it only at the next poll. */
const CERTIFICATE_MS = { before: 3_600_000, after: 60_000 } as const;

/** Quotes one server log message that began during the onset: the first error, or else the first warning. */
export function describeLogLines({ from, to }: Onset, { serverLogs }: WhyContext): readonly string[] {
  const start = Math.max(from, to - MAX_WINDOW_MS) - SLACK_MS;
  return [...serverLogs]
    .flatMap(([node, { summary }]) => (summary?.groups ?? []).map((group) => ({ node, group })))
    .filter(({ group }) => group.burstAt >= start && group.burstAt <= to + SLACK_MS && !isSecondary(group))
    .toSorted(
      (left, right) =>
        Number(right.group.kind === "error") - Number(left.group.kind === "error") ||
        left.group.burstAt - right.group.burstAt,
    )
    .slice(0, 1)
    .map(({ node, group }) => `At the same moment, ${node} logged: \`${group.text}\`.`);
}

export function describeCertificates({ from, to }: Onset, { certificates, now }: WhyContext): readonly string[] {
  const isNear = (at: Timestamp): boolean => at >= from - CERTIFICATE_MS.before && at <= to + CERTIFICATE_MS.after;
  return Object.entries(certificates)
    .filter(([, { replaced, notBefore }]) => isNear(replaced?.at ?? notBefore))
    .slice(0, 1)
    .map(([node, { issuer, replaced, notBefore }]) => {
      if (replaced === undefined)
        return `The certificate of ${node} is from ${formatTime(notBefore, now)}, and its CA is ${quote(issuer)}.`;
      const ca =
        replaced.issuer === issuer
          ? `Its CA still has the name ${quote(issuer)}`
          : `Its CA is now ${quote(issuer)} instead of ${quote(replaced.issuer)}`;
      return `${node} presents a new certificate since ${formatTime(replaced.at, now)}. ${ca}.`;
    });
}

/** The failed handshakes of all nodes, the newest first. */
export function listHandshakes({ serverLogs }: Pick<WhyContext, "serverLogs">): readonly FailedHandshakes[] {
  return [...serverLogs.values()]
    .flatMap(({ summary }) => summary?.handshakes ?? [])
    .toSorted((left, right) => right.from - left.from);
}
