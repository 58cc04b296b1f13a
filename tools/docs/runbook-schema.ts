import { z } from "zod";
import { Block, Loop, Point, Stop, Use, WrittenRunbook } from "../../src/runbook/assembly/written.ts";
import {
  AskStep,
  CausesStep,
  CheckStep,
  DoStep,
  IncludeStep,
  ManualStep,
  GoalCheck,
  ManualWatch,
  SayStep,
  WaitStep,
} from "../../src/runbook/schema.ts";
import { plainConditionKeys } from "../../src/runbook/plain-conditions.ts";
import { summaryKeys } from "../../src/runbook/summary-schema.ts";
import type { Declarations } from "../../src/runbook/scope.ts";
import { Sentence } from "../../src/runbook/text.ts";

type CallNames = { readonly [kind in keyof Declarations]: { keys: () => Iterable<string> } };

export const STEP_TITLES: ReadonlyMap<z.core.$ZodType, readonly [title: string, description: string]> = new Map<
  z.core.$ZodType,
  readonly [string, string]
>([
  [CheckStep, ["check", "Runs a check once and compares the result."]],
  [WaitStep, ["wait", "Polls a check until a condition is true or the step times out."]],
  [DoStep, ["do", "Carries out an action behind its gate."]],
  [AskStep, ["ask", "Asks a person; later steps read the answer as steps.<id>.answer."]],
  [ManualStep, ["manual", "Gives a task to a person."]],
  [SayStep, ["say", "Posts a message, and may end the run with it."]],
  [CausesStep, ["causes", "Posts a table of possible causes, the likely ones first."]],
  [IncludeStep, ["include", "Carries out the steps of another runbook, your own or a shipped one."]],
  [Loop, ["forEach", "Carries out steps once for every item of a list."]],
  [Block, ["steps", "A block: several steps under one condition, or with one stop condition."]],
  [Use, ["use", "Stands for the steps of a part."]],
  [Point, ["point", "Stands for the steps that a team adds here."]],
]);

/**
 * The JSON Schema (draft 2020-12) of a runbook. With `names`, editors suggest those checks and actions, and flag any
 * other name that contains a dot.
 */
export function runbookJsonSchema(names?: CallNames): Readonly<Record<string, unknown>> {
  const {
    $schema,
    $defs = {},
    ...schema
  } = z.toJSONSchema(WrittenRunbook, {
    io: "input",
    metadata: sharedSchemas(),
    override: ({ zodSchema, jsonSchema }) => describe(zodSchema, jsonSchema, names),
  });
  const whole = { $schema, title: "sealwatch runbook", ...schema, $defs };
  return renamed(
    whole,
    Object.keys($defs).filter((name) => ![...SHARED.values()].includes(name)),
  );
}

/** Every text or step has these, so their schemas are written once. */
const SHARED = new Map<unknown, string>([
  [Sentence, "sentence"],
  [plainConditionKeys.needs.unwrap(), "requirement"],
  [summaryKeys.byHand.unwrap(), "commands"],
]);

function sharedSchemas(): typeof z.globalRegistry {
  const registry = z.registry<z.GlobalMeta>();
  registry.get = (schema) => {
    const id = SHARED.get(schema);
    return id === undefined ? z.globalRegistry.get(schema) : { id };
  };
  return registry;
}

type JsonSchema = z.core.JSONSchema.BaseSchema;

function describe(zodSchema: z.core.$ZodType, jsonSchema: JsonSchema, names: CallNames | undefined): void {
  const [title, description] = STEP_TITLES.get(zodSchema) ?? [];
  if (title !== undefined && description !== undefined) Object.assign(jsonSchema, { title, description });
  if (names === undefined) return;
  if (zodSchema === CheckStep || zodSchema === ManualWatch || zodSchema === GoalCheck || zodSchema === Stop)
    offer(jsonSchema, "check", names.checks);
  if (zodSchema === WaitStep) offer(jsonSchema, "wait", names.checks);
  if (zodSchema === DoStep) offer(jsonSchema, "do", names.actions);
}

/** A call from the configuration, which the editor cannot know. */
const CUSTOM_CALL = "^[a-z][a-z0-9]*(?:-[a-z0-9]+)*$";

function offer(jsonSchema: JsonSchema, key: string, known: { keys: () => Iterable<string> }): void {
  const property = jsonSchema.properties?.[key];
  if (typeof property !== "object") return;
  delete property.pattern;
  property.anyOf = [{ enum: [...known.keys()].sort() }, { type: "string", pattern: CUSTOM_CALL }];
}

/** zod gives recursive schemas generated names. The only recursive one is the step, so call it that. */
function renamed(schema: object, [only = "step"]: readonly string[]): Readonly<Record<string, unknown>> {
  return JSON.parse(
    JSON.stringify(schema).replaceAll(`"${only}"`, '"step"').replaceAll(`/${only}"`, '/step"'),
  ) as Readonly<Record<string, unknown>>;
}
