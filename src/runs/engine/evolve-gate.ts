import { exhaustive } from "../../lib/exhaustive.ts";
import type { RunEvent } from "./events.ts";
import type { Gate, GateRecord, OpenRun } from "./run.ts";

export type GateClosing = Extract<
  RunEvent,
  { type: "GateAgreed" | "GateBroken" | "GateRejected" | "GateExpired" | "GateVoided" }
>;

export function gateClosed(run: OpenRun, event: GateClosing): OpenRun {
  const gates = run.gates.map((record) =>
    record.gate.id === event.gate ? { ...record, ...closing(record.gate, event), closedAt: event.at } : record,
  );
  return { ...run, gates };
}

function closing(gate: Gate, event: GateClosing): Partial<GateRecord> {
  switch (event.type) {
    case "GateAgreed":
      return { outcome: "agreed", text: `approved by ${gate.votes.map((vote) => vote.by.name).join(" and ")}` };
    case "GateBroken":
      return {
        outcome: "broken",
        brokenBy: event.by,
        text: `BREAK-GLASS by ${event.by.name} alone: ${event.reason}`,
      };
    case "GateRejected":
      return { outcome: "rejected", text: `rejected by ${event.by.name}: ${event.reason}` };
    case "GateExpired":
      return { outcome: "expired", text: "expired: too few people approved in time" };
    case "GateVoided":
      return { outcome: "voided", text: `void: ${event.differences.join("; ")}` };
    default:
      return exhaustive(event);
  }
}
