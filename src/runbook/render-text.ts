import type { Declared } from "./annotations.ts";
import type { Expression } from "./expression/compile-expression.ts";
import { evaluateCondition, type ExpressionValues } from "./expression/evaluate.ts";
import { renderCommands, renderText, describeUnknown, type Template } from "./expression/template.ts";
import { joinSentences } from "./text.ts";

export type CompiledSentence = Declared & {
  readonly condition: Expression | undefined;
  readonly template: Template;
  readonly addedWarning?: Template;
  readonly isCause: boolean;
};

/** The first sentence of each chain whose condition holds is used. */
export type Chains = { readonly chains: readonly (readonly CompiledSentence[])[] };

export type CompiledText = Template | Chains;

export type CompiledCauses = {
  readonly rows: readonly ({ readonly subject: string } & Chains)[];
  readonly none: CompiledText;
};

/** Never throws, because a text must not stop a run. */
export function writeText(text: CompiledText, values: ExpressionValues): string {
  return "chains" in text ? joinSentences(writeSentences(text, values)) : renderText(text, values);
}

type RenderedSentence = { readonly template: string; readonly text: string; readonly isCause: boolean };

/** A chain whose condition cannot be evaluated is "(unknown)". Its `else` would claim that the condition is false. */
function writeSentences({ chains }: Chains, values: ExpressionValues): readonly RenderedSentence[] {
  return chains.flatMap((chain) => {
    try {
      return choose(chain, values).map(({ template, isCause }) => ({
        template: template.text,
        text: renderText(template, values),
        isCause,
      }));
    } catch (error) {
      return [{ template: "", text: describeUnknown(error), isCause: false }];
    }
  });
}

/** The sentences that `writeText` writes. Never throws. */
export function chosenSentences(text: CompiledText, values: ExpressionValues): readonly CompiledSentence[] {
  if (!("chains" in text)) return [{ condition: undefined, template: text, isCause: false }];
  return text.chains.flatMap((chain) => {
    try {
      return choose(chain, values);
    } catch {
      return [];
    }
  });
}

function choose(chain: readonly CompiledSentence[], values: ExpressionValues): readonly CompiledSentence[] {
  const chosen = chain.find(({ condition }) => condition === undefined || evaluateCondition(condition, values));
  if (chosen === undefined) return [];
  const { addedWarning: template } = chosen;
  return template === undefined ? [chosen] : [chosen, { ...chosen, template, warning: true }];
}

/** Throws like `renderCommand`, and also if a condition cannot be evaluated. */
export function writeCommands(commands: Chains, values: ExpressionValues): readonly string[] {
  return chosenCommands(commands, values).flatMap((template) => renderCommands(template, values));
}

/** Throws if a condition cannot be evaluated. */
export function chosenCommands({ chains }: Chains, values: ExpressionValues): readonly Template[] {
  return chains.flatMap((chain) => choose(chain, values)).map(({ template }) => template);
}

/** Writes the table as a list, with the likely causes first and in bold. `causes` has their subjects. */
export function writeCauses(
  { rows, none }: CompiledCauses,
  values: ExpressionValues,
): { readonly text: string; readonly causes: readonly string[] } {
  const written = rows.map((row) => {
    const sentences = writeSentences(row, values);
    const text = joinSentences(sentences).replaceAll("\n", " ");
    return { subject: row.subject, text, isCause: sentences.some(({ isCause }) => isCause) };
  });
  const causes = written.filter(({ isCause }) => isCause);
  const lines = [
    // Bold cannot be nested.
    ...causes.map(({ subject, text }) => (text.includes("*") ? `- *${subject}:* ${text}` : `- *${subject}: ${text}*`)),
    ...written.filter(({ isCause }) => !isCause).map(({ subject, text }) => `- ${subject}: ${text}`),
    ...(causes.length === 0 ? ["", writeText(none, values)] : []),
  ];
  return { text: lines.join("\n"), causes: causes.map(({ subject }) => subject) };
}
