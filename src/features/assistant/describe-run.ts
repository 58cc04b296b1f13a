import { toIso } from "../../lib/iso-time.ts";
import { finalNodesText } from "../../runs/engine/final-nodes.ts";
import { listedSteps } from "../../runs/engine/finish.ts";
import { shownStateText } from "../../runs/engine/sealed-outcome.ts";
import { viewRun } from "../../runs/engine/view.ts";
import type { LoadedRun } from "../../runs/runner/ports.ts";

/** The content of the run's page, except what an approval needs: the gate's id, its plan's hash and the command. */
export function describeRun({ run }: LoadedRun, publicUrl: string | undefined): object {
  const { id, title, cluster, state, nextActor, progress, gate, question, assignee, dryRun, drill } = viewRun(run);
  const manual = run.status === "open" && run.phase.name === "manual" ? run.phase : undefined;
  // Assistants get no text of a log (P18).
  const hasLogNames = Object.values(run.results).some((result) => result["has_log_names"] === true);
  return {
    id,
    runbook: run.runbook.id,
    title,
    cluster,
    inputs: run.inputs,
    dryRun,
    drill,
    startedAt: toIso(run.startedAt),
    startedBy: run.startedBy.name,
    inCharge: assignee,
    state,
    says: shownStateText(run),
    finalNodes: finalNodesText(run),
    progress,
    next: nextActor,
    question: question?.text,
    workForAPerson: manual && { text: manual.text, commands: hasLogNames ? [] : manual.commands },
    waitingCall: gate && {
      call: gate.call,
      danger: gate.danger,
      cost: gate.cost,
      facts: gate.facts,
      approvedBy: gate.approvedBy,
    },
    steps: listedSteps(run)
      .filter(({ attempts, status }) => attempts > 0 || status === "planned")
      .map(({ title: step, status, text, printed }) => ({ step, status, text, printed: printed?.text })),
    notes: run.notes
      .filter(({ kind }) => kind !== "log")
      .map(({ at, by, text }) => ({ at: toIso(at), by: by?.name, text })),
    evidence: run.evidence.map(({ name, by, text }) => ({ name, by: by.name, text })),
    page: publicUrl && `${publicUrl}/runs/${encodeURIComponent(id)}`,
  };
}
