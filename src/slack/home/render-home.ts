import { covers, type Actor } from "../../people/access/person.ts";
import type { OpenRun } from "../../runs/engine/run.ts";
import { targetNodes } from "../../runs/engine/same-work.ts";
import { currentTitle } from "../../runs/screen/request.ts";
import { nextOf } from "../../runs/screen/screen.ts";
import type { Catalog } from "../bot.ts";
import { incidentText } from "../render/incident.ts";
import { brokenRunbooks } from "../render/broken-runbooks.ts";
import { context, header, section, type Block } from "../render/content.ts";
import { bold, code, line, link, mentions, time } from "../render/mrkdwn.ts";
import { formatModePrefix } from "../render/run-status.ts";
import { isTurnOf, type HomeState, type WaitingRun } from "./home-state.ts";
import { LIMITS, titled, type HomePage } from "./home-layout.ts";
import { backupLines, drillLines } from "./render-backups.ts";
import { clusterBlocks } from "./render-clusters.ts";
import { gatesOf } from "./render-gates.ts";
import { runbookBlocks } from "./render-runbooks.ts";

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
