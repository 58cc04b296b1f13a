import { styleText } from "node:util";
import { systemClock, systemTimers } from "../../app/system.ts";
import type { LogQuote } from "../../diagnosis/logs/log-quote.ts";
import { unknownStatus, type ClusterStatus, type StatusReport } from "../../diagnosis/reports/status-report.ts";
import {
  problemSentence,
  leadProblem,
  type ClusterStatusView,
  type ProblemView,
} from "../../diagnosis/views/status-view.ts";
import { wait } from "../../lib/clock.ts";
import { noticeOf } from "../../vocabulary/cluster-notice.ts";
import { FailureError } from "../../lib/failure.ts";
import { clientQuotes } from "../../vocabulary/select-quotes.ts";
import { completeCommands, EXIT, table, type Advising, type Io } from "../io.ts";
import { nextActionLines, quoteLines, withAdviceFor } from "../next-action.ts";
import type { AnyTerminal } from "../options.ts";
import { withReports } from "../reports/with-reports.ts";

export type StatusFlags = {
  readonly json: boolean;
  /** Logs in with `clusters[].auth` even if no person is at the terminal. */
  readonly login: boolean;
  /** Polls until Ctrl-C. The exit code is that of the last poll. */
  readonly watch: boolean;
};

type Statuses = readonly ClusterStatus[];

export async function status(terminal: AnyTerminal, cluster: string | undefined, flags: StatusFlags): Promise<number> {
  const io = "server" in terminal ? terminal.io : withAdviceFor(terminal.io, terminal.settings);
  const { json, login } = flags;
  if (login && "server" in terminal) {
    io.err("sealwatch status: a server reads the clusters with its own login; leave out --login");
    return EXIT.badInput;
  }
  // A script that polls every minute would create a token each time.
  const request = { kind: "status", cluster, json, skipsLogin: !login && !io.interactive } as const;
  return await withReports(terminal, request, async (read) => {
    const first = await read();
    if (!flags.watch)
      for (const line of json ? [JSON.stringify(reportsOf(first, io), undefined, 2)] : linesOf(first, io)) io.out(line);
    const last = flags.watch ? await watch({ ...terminal, io }, { first, read, json }) : first;
    return last.every(({ view }) => view.serves);
  });
}

const WATCH_EVERY_MS = 5000;
const CLEAR_SCREEN = "\u001B[H\u001B[2J";

type Watching = { readonly first: Statuses; readonly read: () => Promise<Statuses>; readonly json: boolean };

/** Refreshes a terminal after each poll. Any other output gets a report only if a node or a problem has changed. */
async function watch({ io, signal }: AnyTerminal, { first, read, json }: Watching): Promise<Statuses> {
  for (let [before, statuses] = ["", first]; ;) {
    const reports = reportsOf(statuses, io);
    const gist = JSON.stringify(reports, [
      "cluster",
      "serves",
      "problems",
      "unknown",
      "firing",
      "alert",
      "upgrade",
      "inCharge",
      "task",
      "nodes",
      "problem",
      "node",
      "mount",
      "state",
      "contact",
      "next",
      "step",
    ]);
    const head = `as of ${new Date(systemClock.now()).toISOString().slice(0, 19).replace("T", " ")} UTC`;
    if (io.styled === true && !json)
      io.out([`${CLEAR_SCREEN}${head}; Ctrl-C exits`, ...linesOf(statuses, io)].join("\n"));
    else if (gist !== before) io.out(json ? JSON.stringify(reports) : [head, ...linesOf(statuses, io)].join("\n"));
    before = gist;
    await wait(WATCH_EVERY_MS, systemTimers, signal);
    if (signal.aborted) return statuses;
    const last = statuses;
    statuses = await read().catch((error: unknown) => (signal.aborted ? last : asUnknown(last, error)));
  }
}

/**
 * Shows every cluster as Unknown if the server is unreachable or refuses an expired sign-in. Otherwise the last report
 * would stay on the screen and look current.
 */
function asUnknown(statuses: Statuses, error: unknown): Statuses {
  if (!(error instanceof FailureError)) throw error;
  return statuses.map(({ view }) => unknownStatus(view.cluster, systemClock.now(), error.message));
}

function reportsOf(statuses: Statuses, io: Io): readonly StatusReport[] {
  return statuses.map(({ report, report: { next } }) => ({
    ...report,
    next: next && { ...next, runCommand: completeCommands(io, next.runCommand) },
  }));
}

const COLOURS = { Healthy: "green", Degraded: "yellow", Unknown: "yellow", Down: "red" } as const;

function linesOf(statuses: Statuses, io: Io): readonly string[] {
  return statuses.flatMap(({ view }) => {
    const [head = "", ...rest] = renderStatus(view, io);
    const colour = COLOURS[view.condition];
    return [io.styled === true ? styleText(["bold", colour], head, { validateStream: false }) : head, ...rest];
  });
}

const MARKS = { critical: "PROBLEM", warning: "WARNING" } as const;

export function renderStatus(view: ClusterStatusView, io: Advising = {}): readonly string[] {
  const { cluster, state, problems, next, gaps, nodes, firing = [] } = view;
  const notice = noticeOf(view);
  const lead = leadProblem(view);
  return [
    `${cluster}: ${state}`,
    ...(notice === undefined ? [] : [`  ${notice}`]),
    ...(lead === undefined ? [] : problemLines(io, lead)),
    ...nextActionLines(next, io),
    ...problems.filter((problem) => problem !== lead).flatMap((problem) => problemLines(io, problem, view.logQuotes)),
    ...firing.map(
      ({ says, runbook, isOver }) =>
        `  FIRING   ${says}${runbook === undefined || isOver ? "" : ` (runbook ${runbook})`}`,
    ),
    ...table(nodes.map(({ name, word, version, detail }) => [`  ${name}`, word, version, detail])),
    ...(gaps === undefined ? [] : [`  ${completeCommands(io, gaps)}`]),
  ];
}

function problemLines(io: Advising, problem: ProblemView, quotes: readonly LogQuote[] = []): readonly string[] {
  const advice = problem.isCovered ? [] : [`           → ${completeCommands(io, problem.advice)}`];
  return [
    `  ${MARKS[problem.severity]}  ${problemSentence(problem)} · ${problem.age}`,
    ...quoteLines(clientQuotes(quotes, problem.name, problem.mount)),
    ...advice,
  ];
}
