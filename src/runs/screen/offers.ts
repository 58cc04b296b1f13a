import type { ClusterStatusView, ProblemView } from "../../diagnosis/views/status-view.ts";
import { isRecord, type Json } from "../../lib/json.ts";
import { RECOVERY_RUNBOOK, RECOVERY_RUNBOOKS } from "../../vocabulary/recovery-runbook.ts";
import { offersOf, SELF, type Annotations } from "../../runbook/annotations.ts";
import type { Input } from "../../runbook/input-schema.ts";
import { defaultText, readInputText } from "../../runbook/input-value.ts";
import { inputsFor } from "../../runbook/request/targets.ts";
import type { Runbook } from "../../runbook/schema.ts";
import { stepAtPath } from "../../runbook/steps.ts";
import { showValue } from "../engine/program.ts";
import { REOPEN_RUNBOOK, sealedOutcome } from "../engine/sealed-outcome.ts";
import { latestRemarks, type AnyRun } from "./remarks.ts";

/** A runbook that is suggested to people, with the inputs that this run knows. */
export type RunbookOffer = {
  readonly id: string;
  readonly title: string;
  readonly digest?: string | undefined;
  readonly inputs: Readonly<Record<string, string>>;
  readonly nodes: readonly string[];
  /** All inputs are known, so one click starts the runbook. */
  readonly isReady: boolean;
};

type Entry = { readonly runbook: Pick<Runbook, "title" | "inputs">; readonly digest?: string | undefined };

export type OfferContext = {
  /** Undefined for a runbook that cannot be started. */
  readonly findRunbook?: ((id: string) => Entry | undefined) | undefined;
  readonly facts?: OfferFacts | undefined;
};

/** If `at` is absent, `next` counts as just read. */
type OfferFacts = Partial<Pick<ClusterStatusView, "at" | "next">> & {
  readonly problems: readonly Pick<ProblemView, "runbook" | "node">[];
};

const MAX_OFFERS = 5;

export function offersIn(run: AnyRun, { findRunbook, facts }: OfferContext): readonly RunbookOffer[] {
  const offers = offeredIds(run, facts).flatMap((id) => {
    const entry = findRunbook?.(id);
    if (entry === undefined) return [];
    const { title, inputs: declared } = entry.runbook;
    const affected = (facts?.problems ?? []).flatMap(({ runbook, node }) => (runbook === id && node) || []);
    const inputs = carriedInputs(run, declared, id === run.runbook.id ? [] : affected);
    const nodes = Object.entries(inputs).flatMap(([name, value]) => (declared[name]?.type === "node" ? value : []));
    const isComplete = Object.entries(declared).every(
      ([name, input]) => Object.hasOwn(inputs, name) || input.default !== undefined,
    );
    // An open reopening run lifts the prohibition "Do not unseal", so a single tap must not start one.
    return { id, title, digest: entry.digest, inputs, nodes, isReady: isComplete && id !== REOPEN_RUNBOOK };
  });
  return offers.slice(0, MAX_OFFERS);
}

/** Whether the run stopped while the cluster still needs a recovery, as after a fault during the run's last check. */
function leavesOutage(run: AnyRun, { at = Infinity, next }: Partial<OfferFacts> = {}): boolean {
  if (run.status !== "finished" || run.result !== "stopped" || at < run.finishedAt) return false;
  return next?.runbook?.id === RECOVERY_RUNBOOK;
}

/**
 * The inputs for an offered runbook: the run's cluster, and the run's inputs with the same name and type. If the run's
 * node is not among the `affected` nodes, the first affected node replaces it.
 */
function carriedInputs(run: AnyRun, declared: Runbook["inputs"], affected: readonly string[]): RunbookOffer["inputs"] {
  const carried = Object.entries(declared).flatMap(([name, input]): [string, string][] => {
    if (run.runbook.inputs[name]?.type !== input.type) return [];
    const text = inputText(input, run.inputs[name] ?? "");
    return text !== "" && text !== defaultText(input) && readInputText(input, text).ok ? [[name, text]] : [];
  });
  const node = carried.some(([, text]) => affected.includes(text)) ? undefined : affected[0];
  return { ...Object.fromEntries(carried), ...inputsFor(declared, { cluster: run.cluster, node }) };
}

function inputText({ type }: Input, value: Json): string {
  if (type === "duration") return `${showValue(value)}s`;
  return typeof value === "boolean" ? (value ? "yes" : "no") : showValue(value);
}

/**
 * The runbooks that the shown steps and the run's current message offer, and those of the problems that they list. If
 * there are none, the recovery runbook is offered when it is needed.
 */
export function offeredIds(run: AnyRun, facts?: Partial<OfferFacts>): readonly string[] {
  const shown = [...run.steps.filter(({ attempts }) => attempts > 0).slice(-1), ...latestRemarks(run)];
  const annotations = [currentAnnotations(run), ...shown.map((step) => step.annotations ?? {})];
  // A second run of the same runbook is of no use while this one is open.
  const same = run.status === "finished" ? run.runbook.id : [];
  const ids = [
    ...(sealedOutcome(run) === undefined ? [] : [REOPEN_RUNBOOK]),
    ...shown.flatMap(({ id }) => offersOf(stepAtPath(run, id))),
    ...annotations.flatMap(({ offers = [] }) => offers),
    ...runbooksOfFindings(run, [currentText(run), ...shown.map(({ text = "" }) => text)], facts),
  ].flatMap((id) => (id === SELF ? same : id));
  return ids.length === 0 && leavesOutage(run, facts) ? [RECOVERY_RUNBOOK] : [...new Set(ids)];
}

/** As the check `cluster.problems` gives it. */
type Finding = { readonly says: string; readonly runbook: string };

function findingsIn(value: unknown): readonly Finding[] {
  return (Array.isArray(value) ? (value as readonly unknown[]) : []).filter(
    (each): each is Finding =>
      isRecord(each) && typeof each["says"] === "string" && typeof each["runbook"] === "string",
  );
}

/**
 * The runbooks of the diagnosed problems that these texts list, unless a reading shows that a problem is over. An open
 * run brings nodes back itself, and nothing but the runbook's own offer leads to the reopening of a sealed cluster.
 */
function runbooksOfFindings(run: AnyRun, texts: readonly string[], facts: Partial<OfferFacts> = {}): readonly string[] {
  const isOver = (id: string): boolean =>
    facts.at !== undefined && !facts.problems?.some(({ runbook }) => runbook === id);
  return Object.values(run.results)
    .flatMap(({ findings }) => findingsIn(findings))
    .filter(({ says }) => texts.some((text) => text.includes(says)))
    .map(({ runbook }) => runbook)
    .filter((id) => id !== run.runbook.id && id !== REOPEN_RUNBOOK && !isOver(id))
    .filter((id) => run.status === "finished" || !RECOVERY_RUNBOOKS.has(id));
}

function currentText(run: AnyRun): string {
  if (run.status === "finished") return run.text;
  return run.phase.name === "manual" ? `${run.phase.text}\n${run.phase.progress ?? ""}` : "";
}

function currentAnnotations(run: AnyRun): Annotations {
  if (run.status === "finished") return run.annotations ?? {};
  return ("annotations" in run.phase && run.phase.annotations) || {};
}

export function offerLabel({ id, title, nodes, isReady }: RunbookOffer): string {
  if (id === REOPEN_RUNBOOK) return "Reopen…";
  return `Start: ${title}${nodes.length === 0 ? "" : ` (${nodes.join(", ")})`}${isReady ? "" : "…"}`;
}
