import { needsKeyHolders } from "../vocabulary/site.ts";
import { mergeAnnotations, offersOf, type Annotations } from "./annotations.ts";
import type { CompiledStep } from "./compiled.ts";
import type { Expression } from "./expression/compile-expression.ts";
import { evaluateCondition, type ExpressionValues } from "./expression/evaluate.ts";
import { commandWithoutValues, renderText } from "./expression/template.ts";
import { chosenSentences, type CompiledSentence, type CompiledText } from "./render-text.ts";

/** Annotates a step's message: its `say`, `ask`, `manual`, `causes` or `otherwise`. */
export function annotateMessage(step: CompiledStep, values: ExpressionValues): Annotations | undefined {
  switch (step.kind) {
    case "say":
      return annotateText(step, step.say, values);
    case "ask":
      return annotateText(step, step.text, values);
    case "manual":
      return annotateTask(step, values);
    case "check":
      return mergeAnnotations({ offers: offersOf(step.otherwise) }, annotateText(step, step.otherwise?.say, values));
    case "causes": {
      const causes = step.rows.filter((row) => chosenSentences(row, values).some(({ isCause }) => isCause));
      const rows = [...new Set([...causes, ...step.rows])].map((row) => annotateText(step, row, values));
      return mergeAnnotations(...rows, causes.length > 0 ? { warning: true } : annotateText(step, step.none, values));
    }
    default:
      return undefined;
  }
}

export function annotateText(
  step: CompiledStep,
  text: CompiledText | undefined,
  values: ExpressionValues,
): Annotations | undefined {
  if (text === undefined) return undefined;
  return mergeAnnotations(...chosenSentences(text, values).map((each) => annotateSentence(step, each, values)));
}

function annotateSentence(step: CompiledStep, sentence: CompiledSentence, values: ExpressionValues): Annotations {
  const { template, warning = step.warning } = sentence;
  const text = renderText(template, values).trim();
  if (text === "") return {};
  const offers = offersOf(sentence);
  if (warning !== true) return { offers };
  return step.kind === "manual" ? { offers, prohibitions: text } : { offers, warning };
}

function annotateTask(
  step: Extract<CompiledStep, { kind: "manual" }>,
  values: ExpressionValues,
): Annotations | undefined {
  const commands = chosenSentences(step.commands, values).map(({ template }) => commandWithoutValues(template, values));
  const keyHolders = needsKeyHolders(commands);
  const { textFirst, secrets = keyHolders } = step;
  return mergeAnnotations(annotateText(step, step.text, values), {
    ...(isSet(textFirst, values) && { textFirst: true }),
    ...(isSet(secrets, values) && { secrets: true }),
    ...(keyHolders && { keyHolders }),
  });
}

/** A condition that cannot be evaluated counts as true, which is the cautious side. */
function isSet(flag: Expression | boolean | undefined, values: ExpressionValues): boolean {
  try {
    return typeof flag === "object" ? evaluateCondition(flag, values) : flag === true;
  } catch {
    return true;
  }
}
