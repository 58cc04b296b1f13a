import type { Instruction, ManualRemedy } from "../vocabulary/manual-remedy.ts";
import { losesData } from "../vocabulary/remedy.ts";
import type { Expression } from "./expression/compile-expression.ts";
import { evaluateCondition, type ExpressionValues } from "./expression/evaluate.ts";
import { renderText, renderValue, type Template } from "./expression/template.ts";
import type { ManualStep } from "./schema.ts";

export type CompiledRemedy = {
  readonly kind: ManualRemedy;
  readonly when: Expression | undefined;
  readonly node: Template | undefined;
  readonly outage: Expression | boolean;
  readonly despite: readonly string[] | undefined;
  readonly typed: Expression | true | undefined;
  readonly irreversible: Template | false | undefined;
  readonly follows?: ManualRemedy | undefined;
};

/** `irreversible` says what is lost, if people must confirm and approve that first. */
export type RenderedRemedy = Instruction & Confirmation;

type Confirmation = { readonly irreversible?: string; readonly typed?: true; readonly follows?: ManualRemedy };

/** Undefined if it does not apply. Throws `FailureError` if an expression cannot be evaluated. */
export function renderRemedy(remedy: CompiledRemedy, values: ExpressionValues): RenderedRemedy | undefined {
  const { kind, when, node, outage, despite, follows } = remedy;
  if (when !== undefined && !evaluateCondition(when, values)) return undefined;
  const named: readonly unknown[] = node === undefined ? [] : [renderValue(node, values)].flat();
  const nodes = named.map(String).filter((name) => name !== "");
  return {
    kind,
    nodes,
    outage: typeof outage === "boolean" ? outage : evaluateCondition(outage, values),
    ...(despite && { despite }),
    ...(follows && { follows }),
    ...confirmationOf(remedy, nodes, values),
  };
}

/** Whether the remedy, as it is written, is a point of no return in some runs. */
export function mayBeIrreversible({ kind, irreversible, typed }: NonNullable<ManualStep["remedy"]>): boolean {
  return typed !== undefined || (irreversible === undefined ? losesData(kind) : irreversible !== false);
}

function confirmationOf(
  { kind, irreversible, typed }: CompiledRemedy,
  nodes: readonly string[],
  values: ExpressionValues,
): Confirmation {
  if (typeof typed === "object" && !evaluateCondition(typed, values)) return {};
  const written = irreversible === undefined ? "" : irreversible && renderText(irreversible, values);
  const loss = written === "" ? usualLoss(kind, nodes) : written;
  if (typed !== undefined) return { irreversible: (loss || "This cannot be undone.").trim(), typed: true };
  return loss === false ? {} : { irreversible: loss.trim() };
}

function usualLoss(kind: ManualRemedy, nodes: readonly string[]): string | false {
  if (kind === "wipe") return `This erases the data of ${nodes.length === 0 ? "every node" : nodes.join(", ")}.`;
  if (kind === "discard") return "This discards data for good.";
  // Among three survivors, two with older data can elect a leader. A remedy that names no nodes may have three
  // survivors.
  const more = nodes.length === 0 || nodes.length > 2 ? ", and perhaps those that most survivors lack" : "";
  return kind === "peers.json" && `With peers.json, writes that only the lost nodes had are lost for good${more}.`;
}
