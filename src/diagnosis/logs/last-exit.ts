import { countSince, type LogGroup, type LogSummary } from "../../server-log/summary.ts";
import type { NodeView } from "../observation/observation.ts";
import type { ClusterState } from "../evaluation/problem.ts";
import { isRepeating, MIN_REPEATS_MS } from "./repetition.ts";
import { isSecondary } from "./secondary.ts";

/** A server flushes its buffered lines after its exit message, and logs for a while as it shuts down. */
const TRAILING_MS = 30_000;

/** A wrapper script may print more after the server's own message. */
const OWN_MESSAGE_MS = 2000;

const REPEATS_WITHIN_MS = 15 * 60_000;

/** A server that starts later than this after a crash was not restarted because of it. */
const RESTART_MS = 5 * 60_000;

/** The banner and an exit message have no timestamp, and may be given a time just before their process started. */
const UNDATED_MS = 1000;

/** A process that has written nothing for longer may have been killed. */
const MAX_SILENCE_MS = 10_000;

/**
 * The last message in the log of a node that is down; undefined if the log ends without an exit message, as after
 * SIGKILL.
 */
export function lastExit({ groups, startedAt, lastLeveledAt }: LogSummary): LogGroup | undefined {
  const rankOf = ({ kind, lastAt }: LogGroup): number =>
    lastAt + (kind === "crash" || kind === "exit" ? OWN_MESSAGE_MS : 0);
  return groups
    .filter((group) => !isLeveled(group))
    .filter(
      ({ kind, lastAt }) => lastAt > startedAt && lastAt >= lastLeveledAt - (kind === "output" ? 1000 : TRAILING_MS),
    )
    .toSorted((left, right) => rankOf(right) - rankOf(left))[0];
}

/** The crash of the process that the running one has replaced. */
export function crashBeforeStart({ groups, startedAt }: LogSummary): LogGroup | undefined {
  return groups.find(({ kind, lastAt }) => kind === "crash" && lastAt <= startedAt && startedAt - lastAt < RESTART_MS);
}

/**
 * After an error at startup, another start would fail too. After a crash or an unknown last line, another start may
 * work, unless that exit has happened repeatedly.
 */
export function failsToStart(exit: LogGroup | undefined): boolean {
  if (exit === undefined || exit.kind === "stop") return false;
  return exit.kind === "exit" || countSince(exit, exit.lastAt - REPEATS_WITHIN_MS) > 1;
}

/** The last message of a node that is down. A node that times out is still running, and has none. */
export function exitOf(state: ClusterState, view: NodeView): LogGroup | undefined {
  const summary = state.logs?.nodes.get(view.name)?.summary;
  const runs = view.contact === "answers" || view.contact === "silent" || isStillLogging(state, view);
  return summary === undefined || runs ? undefined : lastExit(summary);
}

/** The exit of a node that is down, if another start would end in the same way. */
export function failedStart(state: ClusterState, view: NodeView): LogGroup | undefined {
  const [exit, log] = [exitOf(state, view), state.logs?.nodes.get(view.name)];
  // A pod keeps only the log of its last attempt, so a new reader sees only one of many crashes.
  const isCrashLoop = exit?.kind === "crash" && log?.source === "pod" && log.summary?.startedAt === 0;
  return failsToStart(exit) || isCrashLoop ? exit : undefined;
}

/**
 * Whether a process is running although its port is closed. A server opens its port, and logs that it has started, only
 * once its storage responds. Until then it may repeat a message for ever.
 */
export function isStillLogging({ logs, at }: ClusterState, { name, contact }: NodeView): boolean {
  const summary = logs?.nodes.get(name)?.summary;
  if (summary === undefined || contact !== "closed") return false;
  const { groups, launchedAt, startedAt, lastLeveledAt } = summary;
  const exitedAt = Math.max(0, ...groups.filter((group) => !isLeveled(group)).map(({ lastAt }) => lastAt));
  if (launchedAt > Math.max(startedAt, exitedAt) + UNDATED_MS && at - lastLeveledAt < MAX_SILENCE_MS) return true;
  // If the log has no `info` lines, a new process shows only as a message that keeps repeating after the last exit.
  const newProcessAt = Math.max(launchedAt, exitedAt);
  const goesOn = (group: LogGroup): boolean => isRepeating(group, at) && group.lastAt >= newProcessAt + MIN_REPEATS_MS;
  return newProcessAt > startedAt && groups.some((group) => isLeveled(group) && !isSecondary(group) && goesOn(group));
}

export function isLeveled({ kind }: LogGroup): boolean {
  return kind === "warn" || kind === "error";
}
