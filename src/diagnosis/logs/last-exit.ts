import { countSince, type LogGroup, type LogSummary } from "../../server-log/summary.ts";

/** A server flushes its buffered lines after its exit message, and logs for a while as it shuts down. */
const TRAILING_MS = 30_000;

/** A wrapper script may print more after the server's own message. */
const OWN_MESSAGE_MS = 2000;

const REPEATS_WITHIN_MS = 15 * 60_000;

/** A server that starts later than this after a crash was not restarted because of it. */
const RESTART_MS = 5 * 60_000;

/** The message with which the log of a node that is down ends; undefined if it ends without one, as after SIGKILL. */
export function lastExit({ groups, startedAt, lastLeveledAt }: LogSummary): LogGroup | undefined {
  const rankOf = ({ kind, lastAt }: LogGroup): number =>
    lastAt + (kind === "crash" || kind === "exit" ? OWN_MESSAGE_MS : 0);
  return groups
    .filter(({ kind }) => kind !== "warn" && kind !== "error")
    .filter(
      ({ kind, lastAt }) => lastAt > startedAt && lastAt >= lastLeveledAt - (kind === "output" ? 1000 : TRAILING_MS),
    )
    .toSorted((left, right) => rankOf(right) - rankOf(left))[0];
}

/** The crash of the process that the running one has replaced. */
export function crashBeforeStart({ groups, startedAt }: LogSummary): LogGroup | undefined {
  return groups.find(({ kind, lastAt }) => kind === "crash" && lastAt <= startedAt && startedAt - lastAt < RESTART_MS);
}

/** After an error at startup another start cannot work. After a crash or an unknown last line it may, unless that repeats. */
export function failsToStart(exit: LogGroup | undefined): boolean {
  if (exit === undefined || exit.kind === "stop") return false;
  return exit.kind === "exit" || countSince(exit, exit.lastAt - REPEATS_WITHIN_MS) > 1;
}
