import type { BackupFacts } from "../../diagnosis/backup-view.ts";
import type { Timestamp } from "../../lib/clock.ts";
import { formatDuration } from "../../lib/duration.ts";
import { briefQuotes, quotesAbove } from "../../lib/select-quotes.ts";
import { covers, type Actor } from "../../people/access/person.ts";
import type { RunbookFiles } from "../../runbook/broken-runbook.ts";
import { usualRunbooks } from "../../runbook/request/search.ts";
import type { Runbook } from "../../runbook/schema.ts";
import type { Gate, OpenRun } from "../../runs/engine/run.ts";
import { targetNodes } from "../../runs/engine/same-work.ts";
import { viewGate, type GateView } from "../../runs/engine/view.ts";
import { currentTitle } from "../../runs/screen/request.ts";
import { nextOf } from "../../runs/screen/screen.ts";
import type { Catalog } from "../bot.ts";
import { incidentText } from "../render/incident.ts";
import { nextFix } from "../current-fixes.ts";
import { brokenRunbooks } from "../render/broken-runbooks.ts";
import { clusterState, firingLines, nextActionText, problemLine, noticeLines } from "../render/cluster-status.ts";
import { quoteBlocks } from "../render/log-quotes.ts";
import { buttons, context, header, section, type Block } from "../render/content.ts";
import { bold, code, line, link, mentions, time } from "../render/mrkdwn.ts";
import { formatModePrefix, stepTitle } from "../render/run-status.ts";
import { headerLine } from "../render/runbook-text.ts";
import { startRow } from "../render/start-button.ts";
import { ACTIONS, writeValue } from "../ids.ts";
import { isBackupJobFailing, worstFirst, type DrillFacts } from "../insight.ts";
import { couldApprove, isTurnOf, type HomeState, type WaitingRun } from "./home-state.ts";

type HomePage = {
  readonly actor: Actor;
  readonly state: HomeState;
  readonly catalog: Catalog;
  readonly files?: RunbookFiles;
  readonly externalUrl: string;
  readonly now: Timestamp;
};

/** Limits for each list; together they keep Home below Slack's 100 blocks. */
const LIMITS = {
  refusals: 3,
  gates: 6,
  waiting: 10,
  open: 20,
  incidents: 5,
  clusters: 20,
  actions: 3,
  backups: 12,
  drills: 8,
} as const;

/** First what waits for this person, then the state of runs and clusters, then what they may start. */
export function renderHome(page: HomePage): readonly Block[] {
  const { actor, state, catalog, externalUrl, now } = page;
  const mine = gatesOf(page);
  const waiting = waitingLines(state.waiting, actor);
  return [
    header(mine.length + waiting.length === 0 ? "Nothing is waiting for you" : "Waiting for you"),
    ...state.refusals.slice(0, LIMITS.refusals).map(section),
    ...mine,
    ...titled("Your turn", waiting, LIMITS.waiting),
    ...incidentBlocks(page, "Open incidents", true),
    ...titled("Open runs", openLines(state, { catalog, externalUrl }), LIMITS.open),
    ...clusterBlocks(page),
    ...incidentBlocks(page, "Recent incidents", false),
    ...titled("Backups", backupLines(state.backups), LIMITS.backups),
    ...titled("Drills due", drillLines(state.drills, now), LIMITS.drills),
    ...(covers(actor.role, "responder") ? runbookBlocks(catalog) : []),
    ...brokenRunbooks(page.files, catalog),
  ];
}

function gatesOf({ actor, state, now }: HomePage): readonly Block[] {
  const mine = state.waiting.flatMap((waiting) => {
    const { phase } = waiting.run;
    return phase.name === "gate" && couldApprove(actor, waiting.run, phase.gate, now)
      ? [{ waiting, gate: phase.gate }]
      : [];
  });
  const rest = mine.length - LIMITS.gates;
  return [
    ...mine.slice(0, LIMITS.gates).flatMap(({ waiting, gate }) => gateBlocks(waiting, gate)),
    ...(rest > 0 ? [context(`and ${rest} more gates; they will appear here once these are decided`)] : []),
  ];
}

export function renderWithoutRole(actor: Actor, slackId: string, adminIds: readonly string[]): readonly Block[] {
  const who = mentions(adminIds.slice(0, 5));
  const contact = who === "" ? "whoever maintains sealwatch's configuration" : who;
  const lookupFailures = actor.standing?.untold ?? [];
  return [
    header("You have no role here yet"),
    section(
      `sealwatch watches Vault and walks people through repairs. To see anything you need a role: ask ${contact} to add you to \`access\`, with your member id ${code(slackId)}.`,
    ),
    ...(lookupFailures.length === 0
      ? []
      : [section(`:warning: This may be incomplete: ${line(lookupFailures.join("; "), 1000)}.`)]),
  ];
}

/** The footer is not part of the digest, so a new time alone does not publish Home again. */
export function footer(now: string): Block {
  return context(`as of ${now}; refreshes every ten seconds for ten minutes after you open it`, "`/vault help`");
}

/** Limit for a gate's facts; the gate's own message has all of them. */
const MAX_FACTS = 4;

function gateBlocks({ run, gateLink }: WaitingRun, gate: Gate): readonly Block[] {
  const view = viewGate(gate);
  const value = writeValue(run.id, gate.id);
  const typed = gate.phrase !== undefined;
  return [
    section(
      `:lock: ${bold(`${formatModePrefix(run)}${stepTitle(run, gate.step)}`)} on ${code(run.cluster)}\n${code(view.call, 300)}`,
    ),
    section([...factLines(view), `*Cost* ${line(view.cost, 400)}`, `*Proof* ${line(view.proof, 400)}`].join("\n")),
    context(
      `asked by ${bold(run.startedBy.name)}, ${view.danger}`,
      `${view.approvedBy.length} of ${view.approvals}`,
      `expires ${time(gate.expiresAt)}`,
      `plan ${code(view.planHash.slice(0, 12))}`,
      link(gateLink, "Open the gate"),
    ),
    buttons(
      typed
        ? { action: ACTIONS.confirmGate, text: "Approve…", value, style: "danger" }
        : { action: ACTIONS.approve, text: "Approve", value, style: "primary" },
      { action: ACTIONS.reject, text: "Reject…", value },
    ),
  ];
}

function factLines({ facts, differences }: GateView): readonly string[] {
  const rest = facts.length - MAX_FACTS;
  const changed = `:warning: changed since the plan that was shown before: ${line(differences.join("; "), 400)}`;
  return [
    ...(differences.length === 0 ? [] : [changed]),
    ...facts.slice(0, MAX_FACTS).map((fact) => `:white_check_mark: ${line(fact, 200)}`),
    ...(rest > 0 ? [`_${rest} more facts are in the gate's own message_`] : []),
  ];
}

const TEXT = 200;

function waitingLines(waiting: readonly WaitingRun[], actor: Actor): readonly string[] {
  return waiting
    .filter(({ run }) => isTurnOf(actor, run))
    .map(({ run, cardLink }) => {
      const open = link(cardLink, "Open the thread");
      return `:raised_hand: *${line(nextOf(run).action, TEXT)}*\n${formatModePrefix(run)}${line(run.runbook.title)} on ${targetOf(run)}${open === undefined ? "" : ` · ${open}`}`;
    });
}

/** The run's cluster and the nodes that it was started for. A task about another node names that in its title. */
function targetOf(run: OpenRun): string {
  return [run.cluster, ...targetNodes(run)].map((name) => code(name, 100)).join(" / ");
}

function incidentBlocks(page: HomePage, title: string, isOpen: boolean): readonly Block[] {
  const { incidents } = page.state;
  if (incidents === undefined)
    return isOpen ? [section(":grey_question: The incidents cannot be read right now.")] : [];
  const found = incidents.filter(({ state }) => (state === "open") === isOpen);
  if (found.length === 0) return [];
  const more = found.length - LIMITS.incidents;
  return [
    { type: "divider" },
    section(`*${title}*`),
    ...found.slice(0, LIMITS.incidents).map((incident) => section(incidentText(incident, page, page.now))),
    ...(more > 0 ? [context(link(`${page.externalUrl.replace(/\/$/u, "")}/incidents`, `${more} more`))] : []),
  ];
}

function openLines(
  { open, waiting }: HomeState,
  { catalog, externalUrl }: { readonly catalog: Catalog; readonly externalUrl: string },
): readonly string[] {
  return open.map(({ id, summary }) => {
    const title = catalog().get(summary.runbook)?.runbook.title ?? summary.runbook;
    const page = link(`${externalUrl.replace(/\/$/u, "")}/runs/${encodeURIComponent(id)}`, id) ?? code(id);
    const sign = summary.state === "waiting" ? ":hourglass_flowing_sand:" : ":large_blue_circle:";
    const mark = summary.drill ? "DRILL · " : "";
    const run = waiting.find((each) => each.run.id === id)?.run;
    const task = `${describePhase(summary.phase)}${run === undefined ? "" : `: ${line(currentTitle(run), TEXT)}`}`;
    return `${sign} ${page} ${bold(`${mark}${title}`)} on ${run === undefined ? code(summary.cluster) : targetOf(run)} ${task} · ${line(run?.assignee.name ?? summary.startedBy, 80)} ${time(summary.startedAt)}`;
  });
}

/** A phase that is not listed here means that sealwatch itself is working. */
const PHASES: Readonly<Record<string, string>> = {
  gate: "waits for approval",
  manual: "waits for a manual step",
  asking: "waits for an answer",
  stuck: "is stuck",
  unknown: "waits for a decision",
  locking: "waits for the cluster",
  held: "is held, as its alert is resolved",
};

function describePhase(phase: string): string {
  return PHASES[phase] ?? "is running";
}

/** Clusters with problems come first, each with its worst problem. The first few have their next action. */
function clusterBlocks({ state: { clusters }, actor, catalog, externalUrl }: HomePage): readonly Block[] {
  const sorted = clusters.toSorted((left, right) => urgencyOf(right) - urgencyOf(left));
  const first = sorted.slice(0, LIMITS.actions).flatMap((cluster) => {
    const { view } = cluster;
    const summary = section(clusterText(cluster));
    if (view?.next === undefined) return [summary];
    const [text, fix] = [nextActionText(view.next, externalUrl), nextFix({ catalog }, view)];
    return [
      summary,
      ...quoteBlocks(briefQuotes(quotesAbove(view.next))),
      fix && covers(actor.role, "responder") ? startRow(text, fix, "Runbook…") : section(text),
    ];
  });
  const rest = limited(sorted.slice(LIMITS.actions).map(clusterText), LIMITS.clusters - LIMITS.actions);
  return first.length === 0
    ? []
    : [{ type: "divider" }, section("*Clusters*"), ...first, ...paragraphs(rest).map(section)];
}

function urgencyOf({ view }: HomeState["clusters"][number]): number {
  if (view?.serves !== true) return view?.condition === "Down" ? 3 : 2;
  return Number(view.problems.length > 0 || view.isAlerting === true);
}

function clusterText({ name, view }: HomeState["clusters"][number]): string {
  if (view === undefined) return `:grey_question: ${bold(name)} its state is unknown`;
  const [first, ...others] = view.problems;
  const showsLead = Boolean(view.next?.problem) || first?.isMaintenance === true;
  const worst = showsLead ? (view.problems.find(({ isLead }) => isLead) ?? first) : first;
  const leader = view.nodes.find(({ state }) => state === "active");
  return [
    `${bold(name)} ${clusterState(view)}${leader === undefined ? "" : ` · ${code(leader.name, 80)} is active`}`,
    ...(worst === undefined ? [] : [`${problemLine(worst)}${others.length > 0 ? ` · and ${others.length} more` : ""}`]),
    ...firingLines(view),
    ...noticeLines(view),
  ].join("\n");
}

const SIGNS: Readonly<Record<BackupFacts["state"], string>> = {
  missing: ":x:",
  stale: ":warning:",
  unknown: ":grey_question:",
  fresh: ":white_check_mark:",
};

function backupLines(backups: readonly BackupFacts[]): readonly string[] {
  return worstFirst(backups).map((backup) => {
    const { state, cluster, name, report } = backup;
    const sign = SIGNS[state === "fresh" && isBackupJobFailing(backup) ? "stale" : state];
    return `${sign} ${bold(cluster)} ${code(name)} ${report === undefined ? describeBackup(backup) : describeReport(backup)}`;
  });
}

function describeReport({ state, newest, maxAgeMs, report }: BackupFacts): string {
  const error = report?.trouble === undefined ? "" : `; ${line(report.trouble, 400)}`;
  if (state === "unknown") return `its last success is not known${error}`;
  if (newest === undefined) return `reports no success yet${error}`;
  return `reports a success at ${time(newest.at)}${describeAgeLimit(state, maxAgeMs)}${error}`;
}

function describeAgeLimit(state: BackupFacts["state"], maxAgeMs: number | undefined): string {
  return state === "stale" && maxAgeMs !== undefined ? `, older than the allowed ${formatDuration(maxAgeMs)}` : "";
}

function describeBackup({ state, newest, maxAgeMs, why, broken, ignored }: BackupFacts): string {
  if (state === "unknown") return why === undefined ? "not checked yet" : `cannot be read: ${line(why, 200)}`;
  const notes = [broken?.isUnfinished === false ? broken.text : undefined, state === "fresh" ? undefined : ignored];
  const besides = notes.map((note) => note && `; ${line(note, 400)}`).join("");
  if (newest === undefined) return `there is none${besides}`;
  return `the newest is from ${time(newest.at)}${describeAgeLimit(state, maxAgeMs)}${besides}`;
}

function drillLines(drills: readonly DrillFacts[], now: Timestamp): readonly string[] {
  return drills
    .filter(({ dueAt }) => dueAt !== undefined && dueAt <= now)
    .toSorted((left, right) => (left.dueAt ?? 0) - (right.dueAt ?? 0))
    .map(({ runbook, title, everyMs, lastAt, dueAt }) => {
      const last = lastAt === undefined ? "never practised" : `last practised ${time(lastAt)}`;
      const since = dueAt === undefined ? "" : `due since ${time(dueAt)}, `;
      return `:calendar: ${bold(title)} ${since}every ${formatDuration(everyMs)}, ${last} · ${code(`/vault runbook ${runbook} --drill`)}`;
    });
}

/** With more runbooks than this, only the usual ones get a button, below a search field. */
const MAX_BUTTONS = 5;

function runbookBlocks(catalog: Catalog): readonly Block[] {
  const runbooks = [...catalog().values()].map(({ runbook }) => runbook);
  if (runbooks.length === 0) return [];
  if (runbooks.length <= MAX_BUTTONS)
    return [{ type: "divider" }, section("*Start a runbook*"), ...runbooks.map(runbookButton)];
  return [
    { type: "divider" },
    {
      ...section(`*Start a runbook*\n${runbooks.length} available; type part of a runbook's or an alert's name.`),
      accessory: {
        type: "external_select",
        action_id: ACTIONS.pickRunbook,
        min_query_length: 0,
        placeholder: { type: "plain_text", text: "Search runbooks" },
      },
    } as Block,
    ...usualRunbooks(runbooks).map(({ id, title }) => startRow(bold(title), { id })),
  ];
}

/** An `action_id` must be unique within a block, so each button has its own block. */
function runbookButton({ id, title, meaning }: Runbook): Block {
  return startRow(`${bold(title)}\n${headerLine(meaning, 200)}`, { id });
}

/** Slack allows 3,000 characters in a section; the rest is room for escaping. */
const LONGEST = 2700;

/** A title and at most `most` lines, in as few sections as possible. Empty if there are no lines. */
function titled(title: string, lines: readonly string[], most: number): readonly Block[] {
  if (lines.length === 0) return [];
  return [{ type: "divider" }, ...paragraphs([`*${title}*`, ...limited(lines, most)]).map(section)];
}

function limited(lines: readonly string[], most: number): readonly string[] {
  return [...lines.slice(0, most), ...(lines.length > most ? [`_and ${lines.length - most} more_`] : [])];
}

function paragraphs(lines: readonly string[]): readonly string[] {
  return lines.reduce<string[]>((held, line) => {
    const last = held.at(-1);
    const joined = last === undefined ? line : `${last}\n${line}`;
    return last === undefined || joined.length > LONGEST ? [...held, line] : [...held.slice(0, -1), joined];
  }, []);
}
