import type { Timestamp } from "../../lib/clock.ts";
import { formatMinute } from "../../lib/iso-time.ts";
import { hintFor } from "../../server-log/hints.ts";
import type { ClusterLogs, NodeLog } from "../../server-log/node-log.ts";
import type { LogGroup, LogSummary } from "../../server-log/summary.ts";
import type { FoundProblem } from "../evaluation.ts";
import { hasConfirmedLeader } from "../leader-status.ts";
import { isUnsealed } from "../node-state.ts";
import type { NodeView } from "../observation.ts";
import type { ClusterState } from "../problem.ts";
import { crashBeforeStart, failsToStart, lastExit } from "./last-exit.ts";
import { RELEVANCE, type LogEvidence, type LogQuote, type Relevance } from "./log-quote.ts";
import { isSecondary } from "./secondary.ts";
import { sharedErrors } from "./shared-errors.ts";

/** A cause may be logged this long before a poll sees its effect. */
const LEAD_MS = 120_000;

/** What had been logged for this long while nothing was wrong belongs to the healthy past. */
const USUAL_MS = 5 * 60_000;

/** A terminal without a store has polled for seconds, and cannot tell when a problem began. */
const MIN_WATCH_MS = 60_000;

const DAY_MS = 86_400_000;

/** An error that has not come again for this long may be over. */
const CURRENT_MS = 45_000;

const CHAIN_MS = 2000;

type Candidate = { readonly group: LogGroup; readonly relevance: Relevance };

/** Picks the lines that may say why nodes fail. They are observations: the problems decide what is wrong. */
export function findLogEvidence(state: ClusterState, logs: ClusterLogs, found: readonly FoundProblem[]): LogEvidence {
  const { nodes, leaderStatus, at } = state;
  const leader = hasConfirmedLeader(leaderStatus) ? leaderStatus.node : undefined;
  const acute = found.filter(({ traits }) => traits?.impact !== "maintenance" && traits?.impact !== "advisory");
  const quotes = nodes.flatMap((view) => {
    const { summary } = logs.nodes.get(view.name) ?? {};
    if (summary === undefined) return [];
    const mayBeCause = leader === undefined || view.name === leader || !isUnsealed(view.status?.state);
    const own = acute.filter(({ node }) => (node === undefined ? mayBeCause : node === view.name));
    if (own.length === 0) return [];
    const mayLead = leader === undefined ? isUnsealed(view.status?.state) : view.name === leader;
    const onset = observedOnset(state, own);
    const takeovers = leader === undefined ? takeoverErrors(summary, onset, at) : [];
    const shared = mayLead ? [...sharedErrors(summary, at), ...takeovers] : [];
    const candidates = [...exitsOf(view, summary), ...errorsOf(summary, { view, onset, shared, logs, at })];
    return candidates.map((each) => toQuote(each, { node: view.name, logs, at }));
  });
  return {
    quotes: quotes.toSorted((left, right) => RELEVANCE.indexOf(left.relevance) - RELEVANCE.indexOf(right.relevance)),
    failingStarts: nodes.filter((view) => wouldExitAgain(view, logs.nodes.get(view.name))).map(({ name }) => name),
    sources: logs.nodes,
  };
}

function observedOnset({ last }: ClusterState, problems: readonly FoundProblem[]): Timestamp | undefined {
  const since = Math.min(...problems.map((problem) => problem.since));
  return since - (last.watchedSince?.value ?? since) >= MIN_WATCH_MS ? since : undefined;
}

/** Without a leader, what a running node keeps logging may be why it cannot take over, however slowly it retries. */
function takeoverErrors({ groups }: LogSummary, onset: Timestamp | undefined, at: Timestamp): readonly LogGroup[] {
  return groups.filter(
    (group) => group.kind === "error" && !isSecondary(group) && isRepeating(group, at) && !isUsual(group, onset),
  );
}

function isUsual({ episodeAt }: LogGroup, onset: Timestamp | undefined): boolean {
  return onset !== undefined && episodeAt < onset - USUAL_MS;
}

/** A node that times out still runs. */
function exitWhileDown({ contact }: NodeView, summary: LogSummary | undefined): LogGroup | undefined {
  return summary === undefined || contact === "answers" || contact === "silent" ? undefined : lastExit(summary);
}

function wouldExitAgain(view: NodeView, log: NodeLog | undefined): boolean {
  const exit = exitWhileDown(view, log?.summary);
  // A pod keeps only its last attempt's log, so a new reader sees one crash of many.
  return failsToStart(exit) || (exit?.kind === "crash" && log?.source === "pod" && log.summary?.startedAt === 0);
}

function exitsOf(view: NodeView, summary: LogSummary): readonly Candidate[] {
  const isClosed = view.contact === "answers" && !isUnsealed(view.status.state);
  const group = isClosed ? crashBeforeStart(summary) : exitWhileDown(view, summary);
  return group === undefined ? [] : [{ group, relevance: "exit" }];
}

type ErrorContext = {
  readonly view: NodeView;
  /** When the node's problems began; undefined if nobody saw that. */
  readonly onset: Timestamp | undefined;
  readonly shared: readonly LogGroup[];
  readonly logs: ClusterLogs;
  readonly at: Timestamp;
};

/** The order uses no count, and hardly the time of the last occurrence, so that a card does not change at every poll. */
function errorsOf(summary: LogSummary, context: ErrorContext): readonly Candidate[] {
  const { view, onset, at } = context;
  const exit = exitWhileDown(view, summary);
  const from = Math.max((onset ?? summary.lastLineAt) - LEAD_MS, at - DAY_MS);
  const isOfThisProcess = ({ lastAt }: LogGroup): boolean => lastAt >= summary.startedAt;
  // A shutdown has errors of its own.
  const isOfShutdown = ({ burstAt }: LogGroup): boolean => exit?.kind === "stop" && burstAt >= exit.lastAt - 1000;
  const isOver = ({ lastAt }: LogGroup): number => Number(lastAt < summary.lastLineAt - CURRENT_MS);
  return summary.groups
    .filter(({ kind, lastAt }) => (kind === "error" || kind === "warn") && lastAt >= from)
    .filter((group) => isOfThisProcess(group) && !isOfShutdown(group))
    .toSorted((left, right) => isOver(left) - isOver(right) || newestChainFirst(left, right))
    .map((group) => ({ group, relevance: relevanceOf(group, summary, context) }));
}

/** One failure is logged by each layer in turn, and the first has the cause. */
function newestChainFirst(left: LogGroup, right: LogGroup): number {
  const chainOf = ({ burstAt }: LogGroup): number => Math.floor(burstAt / CHAIN_MS);
  return chainOf(right) - chainOf(left) || left.burstAt - right.burstAt || right.text.length - left.text.length;
}

function relevanceOf(group: LogGroup, { startedAt }: LogSummary, context: ErrorContext): Relevance {
  const { view, onset, shared, logs, at } = context;
  if (shared.includes(group)) return "shared";
  if (hintFor(group.text, logs.hints) !== "") return "known";
  const isStartupNote = group.kind === "warn" && group.lastAt - startedAt < 1000;
  if (isStartupNote || isUsual(group, onset)) return "usual";
  if (group.kind === "error" && !isSecondary(group)) return "error";
  // A server does not exit because of a warning or a peer.
  if (view.contact === "closed") return "usual";
  if (!isRepeating(group, at)) return "isolated";
  return isSecondary(group) ? "secondary" : "warning";
}

function isRepeating({ burstAt, lastAt }: LogGroup, now: Timestamp): boolean {
  return lastAt - burstAt >= 5000 && now - lastAt < CURRENT_MS;
}

const VERBS: Readonly<Record<LogGroup["kind"], string>> = {
  crash: "crashed",
  exit: "exited",
  stop: "was stopped",
  output: "last wrote",
  error: "logged",
  warn: "logged",
};

function toQuote(
  { group, relevance }: Candidate,
  { node, logs, at: now }: Pick<ErrorContext, "logs" | "at"> & { readonly node: string },
): LogQuote {
  const { kind, text, burstAt, lastAt } = group;
  const at = relevance === "exit" ? lastAt : burstAt;
  const time = `${formatMinute(at).slice(now - at < DAY_MS / 2 ? 11 : 0)} UTC`;
  const isRepeated = relevance !== "exit" && isRepeating(group, now);
  const caption = isRepeated ? `${node} keeps logging since ${time}` : `${node} ${VERBS[kind]} at ${time}`;
  return { node, at, caption, text: text.replace(/^==> /u, ""), hint: hintFor(text, logs.hints), relevance };
}
