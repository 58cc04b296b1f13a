import type { RunEvent } from "../../../src/runs/engine/events.ts";
import { ROLES } from "./configuration.ts";

/** A change that a node received, by its audit log. `run` and `step` are the metadata of the request's token. */
export type ReceivedChange = {
  readonly path: string;
  readonly run?: string | undefined;
  readonly step?: string | undefined;
};

/** The events of every run, by its id. */
export type Journals = ReadonlyMap<string, readonly RunEvent[]>;

type Attempted = Extract<RunEvent, { type: "StepAttempted" }>;

const APPROVALS = { reversible: 1, disruptive: 1, destructive: 2 } as const;

/** Names each change that a node received without an approved attempt of its own (P1, P2). */
export function checkCalls(changes: readonly ReceivedChange[], journals: Journals): readonly string[] {
  const byStep = Map.groupBy(changes, ({ run, step }) => `${run} ${step}`);
  const unrecorded = [...byStep].flatMap(([name, received]) => {
    const [{ run = "", step, path } = { path: "" }] = received;
    const attempts = (journals.get(run) ?? []).filter((event) => event.type === "StepAttempted" && event.step === step);
    return received.length > attempts.length
      ? [`P2: ${name} sent ${path} ${received.length} times, and recorded ${attempts.length} attempts`]
      : [];
  });
  const unapproved = [...journals].flatMap(([run, events]) =>
    events.flatMap((event, index) => {
      const why = event.type === "StepAttempted" ? whyNotAllowed(event, events.slice(0, index)) : undefined;
      return why === undefined ? [] : [`${why} (${run}, event ${index + 1})`];
    }),
  );
  return [...unrecorded, ...unapproved];
}

function whyNotAllowed({ step, plan }: Attempted, before: readonly RunEvent[]): string | undefined {
  const openedAt = before.findLastIndex((event) => event.type === "GateOpened" && event.gate.step === step);
  const [opened, ...since] = before.slice(openedAt);
  if (opened?.type !== "GateOpened" || opened.gate.step !== step) return `P1: ${step} was attempted without a gate`;
  if (JSON.stringify(opened.gate.plan.call) !== JSON.stringify(plan.call))
    return `P1: ${step} made another call than was approved`;
  if (since.some(({ type }) => ["GateVoided", "GateRejected", "GateExpired"].includes(type)))
    return `P1: ${step} was attempted after its gate had closed`;
  if (plan.effect === "once" && since.some(({ type }) => type === "StepAttempted"))
    return `P2: ${step} was attempted twice with one approval`;
  const starter = before[0]?.type === "RunStarted" ? before[0].by.name : "";
  const voters = new Set(since.flatMap((event) => (event.type === "GateVoted" ? event.by.name : [])));
  const permitted = [...voters].filter((name) => mayApprove(name, plan.danger, starter));
  return permitted.length < APPROVALS[plan.danger]
    ? `P1: ${step} is ${plan.danger}, and was approved by ${[...voters].join(" and ") || "no person"}`
    : undefined;
}

function mayApprove(name: string, danger: keyof typeof APPROVALS, starter: string): boolean {
  const role = ROLES[name as keyof typeof ROLES];
  return danger === "reversible"
    ? role === "responder" || role === "approver"
    : role === "approver" && name !== starter;
}
