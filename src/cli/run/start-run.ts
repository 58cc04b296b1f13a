import type { ConfigSettings } from "../../app/load-settings.ts";
import { loadRunbook, loadRunbooks } from "../../app/load-settings.ts";
import { gateDemand } from "../../vocabulary/danger.ts";
import type { LoadedCatalog } from "../../runbook/catalog/load.ts";
import type { SearchableRunbook } from "../../runbook/request/search.ts";
import type { Step } from "../../runbook/schema.ts";
import { stepsInside } from "../../runbook/steps.ts";
import { stepOf } from "../../runs/engine/blocks.ts";
import { stoppingStep, stopText } from "../../runs/engine/dry-run.ts";
import type { RunEvent } from "../../runs/engine/events.ts";
import type { FinishedRun, OpenRun, Plan } from "../../runs/engine/run.ts";
import { stepPosition } from "../../runs/engine/step-position.ts";
import { digest } from "../../runs/export/format-1/record.ts";
import { reportRun } from "../../runs/export/report.ts";
import { allClusterNames } from "../choose-cluster.ts";
import { reportFindings, type Io } from "../io.ts";
import { chooseRun } from "./choose-run.ts";
import { followRun } from "./follow-run.ts";
import { startOrJoin } from "./join-run.ts";
import type { RemoteTerminal, RunAccess } from "./run-access.ts";
import { noSuchRun, reportRefusal, withRuns, type RunTerminal } from "./run-terminal.ts";

export type StartOptions = {
  readonly dryRun: boolean;
  readonly drill: boolean;
  readonly json: boolean;
  /** The options as they were typed. */
  readonly flags?: readonly string[];
};

/** Starts a runbook and follows it to its end. The gates are the same as in Slack. */
export async function startRun(
  terminal: RunTerminal | RemoteTerminal,
  { runbook: first, assignments }: { readonly runbook: string; readonly assignments: readonly string[] },
  { dryRun, drill, json, flags = [] }: StartOptions,
): Promise<number> {
  const io = progressIo(terminal.io, json);
  const catalog = "settings" in terminal ? await loadFor(terminal.settings, first, assignments) : undefined;
  // A broken runbook is reported as such, not replaced by one with a similar name.
  const isBroken = catalog?.runbooks.has(first) === false && catalog.broken.some(({ id }) => id === first);
  const promptContext = { io: { ...io, interactive: io.interactive && !json }, signal: terminal.signal, flags };
  const start = async (access: RunAccess): Promise<number> => {
    const { runs, who } = access;
    const chosen = await chooseRun([first, ...assignments], isBroken ? undefined : await access.offer(), promptContext);
    if ("why" in chosen) return reportRefusal(terminal.io, chosen, json);
    const { runbook, inputs } = chosen;
    // A shipped runbook may be starting in place of the team's own, which is in a folder that cannot be read.
    if (catalog?.runbooks.has(runbook) === true) reportFindings(io, catalog.findings, false);
    const by = await who();
    await access.begin();
    const result = await startOrJoin(
      access,
      { runbook, inputs, by, origin: { surface: "cli" }, dryRun, drill },
      promptContext,
    );
    if (!result.ok) return reportRefusal(terminal.io, result, json);
    const title = (await runs.get(result.runId))?.run.runbook.title;
    io.out(`${result.runId}: ${title ?? runbook}`);
    const code = await followRun(result.runId, {
      io,
      runs,
      clusters: access.clusters,
      who,
      signal: terminal.signal,
      loadRunbook: runbookLoader(terminal, access),
    });
    await printResult(terminal.io, access, { runId: result.runId, dryRun, json });
    return code;
  };
  return await withRuns(terminal, start, catalog);
}

/** With --json, stdout is reserved for the document, so progress goes to stderr. */
function progressIo(io: Io, json: boolean): Io {
  return json ? { ...io, out: io.err } : io;
}

/**
 * Loads only the runbook `first` if all other arguments are inputs, because loading every runbook takes seconds.
 * Otherwise the arguments may be search words, so all runbooks are loaded.
 */
async function loadFor(settings: ConfigSettings, first: string, rest: readonly string[]): Promise<LoadedCatalog> {
  const isInput = (arg: string): boolean => /[=\d]/u.test(arg) || allClusterNames(settings).includes(arg);
  return rest.every(isInput) ? await loadRunbook(settings, first) : await loadRunbooks(settings);
}

function runbookLoader(terminal: RunTerminal | RemoteTerminal, access: RunAccess) {
  return async (id: string): Promise<SearchableRunbook | undefined> =>
    "settings" in terminal
      ? (await loadRunbook(terminal.settings, id)).runbooks.get(id)?.runbook
      : (await access.offer())?.runbooks.find((runbook) => runbook.id === id);
}

type ResultOptions = { readonly runId: string; readonly dryRun: boolean; readonly json: boolean };

async function printResult(io: Io, access: RunAccess, { runId, dryRun, json }: ResultOptions): Promise<void> {
  const loaded = json || dryRun ? await access.runs.get(runId) : undefined;
  if (loaded === undefined) return;
  const events = await access.events(runId);
  if (json) {
    const run = reportRun(loaded.run, events);
    io.out(JSON.stringify({ run, ...planOf(loaded.run, events), head: digest(loaded.head) }, undefined, 2));
  } else if (dryRun) for (const line of planLines(planOf(loaded.run, events))) io.out(line);
}

/** Follows an open run, and takes over its execution if the process that had it is gone. */
export async function followOpenRun(
  terminal: RunTerminal | RemoteTerminal,
  runId: string,
  json = false,
  details = false,
): Promise<number> {
  const { io, signal } = terminal;
  return await withRuns(terminal, async (access) => {
    const { runs, who } = access;
    await access.begin();
    if ((await runs.get(runId)) === undefined) return await noSuchRun(io, access, runId, json);
    const code = await followRun(runId, {
      io: progressIo(io, json),
      runs,
      clusters: access.clusters,
      who,
      signal,
      details,
      loadRunbook: runbookLoader(terminal, access),
    });
    await printResult(io, access, { runId, dryRun: false, json });
    return code;
  });
}

type PlannedCall = {
  readonly step: string;
  readonly call: string;
  readonly action: string;
  readonly danger: Plan["danger"];
  readonly cluster: string;
  /** How many people must approve, from which groups, and whether each must type the cluster's name. */
  readonly gate: { readonly approvals: number; readonly groups: readonly string[]; readonly typesName: boolean };
  readonly preconditions: readonly { readonly ok: boolean; readonly text: string }[];
  readonly cost: string;
  readonly proof: string;
};

export type DryRunPlan = {
  readonly plans: readonly PlannedCall[];
  /** Steps whose calls cannot be planned, because they depend on results that only a real run has. */
  readonly unplanned: readonly { readonly step: string; readonly why: string }[];
  /** Where a real run would stop; undefined if no obstacle is known. */
  readonly stop: { readonly step: string; readonly text: string } | undefined;
};

export function planOf(run: OpenRun | FinishedRun, events: readonly RunEvent[]): DryRunPlan {
  const plannedEvents = events.filter((event) => event.type === "StepPlanned");
  const stop = stoppingStep(run);
  return {
    plans: plannedEvents.flatMap(({ step, plan }) => (plan === undefined ? [] : [toPlannedCall(run, step, plan)])),
    unplanned: plannedEvents
      .filter(
        ({ step, plan }) => plan === undefined && !Object.hasOwn(run.blocks, step) && calls(run, stepOf(run, step)),
      )
      .map(({ step, text }) => ({ step, why: text })),
    stop: stop === undefined ? undefined : { step: stop.id, text: stopText(stop) },
  };
}

export function planLines({ plans, unplanned, stop }: DryRunPlan): readonly string[] {
  const lines = [
    ...(plans.length === 0
      ? []
      : [`PLAN: ${plans.length === 1 ? "1 call" : `${plans.length} calls`} as things are now`]),
    ...plans.flatMap(callLines),
    ...(unplanned.length === 0 ? [] : ["PLAN: the calls of these steps cannot be planned yet"]),
    ...unplanned.map(({ step, why }) => `  ${step}: ${why}`),
    ...(stop === undefined ? [] : [`PLAN: ${stop.text}`]),
  ];
  return lines.length === 0 ? ["PLAN: nothing would be changed"] : lines;
}

function calls(run: OpenRun | FinishedRun, step: Step): boolean {
  return "do" in step || stepsInside(step, run.included).some((inner) => calls(run, inner));
}

function toPlannedCall(run: OpenRun | FinishedRun, step: string, plan: Plan): PlannedCall {
  const demand = gateDemand(plan.danger);
  const definition = stepOf(run, step);
  const declaredGate = "do" in definition ? (definition.gate ?? {}) : {};
  return {
    step,
    call: plan.explain.call,
    action: plan.call.name,
    danger: plan.danger,
    cluster: plan.cluster,
    gate: {
      approvals: Math.max(demand.approvals, declaredGate.approvals ?? 0),
      groups: declaredGate.groups ?? [],
      typesName: demand.typedPhrase,
    },
    preconditions: plan.preconditions.map(({ ok, text }) => ({ ok, text })),
    cost: plan.explain.cost,
    proof: plan.explain.proof,
  };
}

function callLines(
  { step, call, danger, gate, preconditions, cost, proof }: PlannedCall,
  index: number,
): readonly string[] {
  const position = stepPosition(step);
  const from = gate.groups.length === 0 ? "" : ` of ${gate.groups.join(" or ")}`;
  const people = gate.approvals === 1 ? `1 person${from} must approve` : `${gate.approvals} people${from} must approve`;
  return [
    `  ${index + 1}. ${step}${position === undefined ? "" : ` [${position}]`}`,
    `     call:  ${call}`,
    `     gate:  ${danger}: ${people}${gate.typesName ? ", each typing the cluster's name" : ""}`,
    ...preconditions.map(({ ok, text }) => `     now:   ${ok ? "✔" : "✘"} ${text}`),
    `     cost:  ${cost}`,
    `     proof: ${proof}`,
  ];
}
