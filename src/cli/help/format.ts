import { Help, type Argument, type HelpConfiguration, type Option } from "commander";

/**
 * Prints every help text as sentences. Commander holds the texts without their final full stop, because the generator
 * of docs/reference/cli.md adds a full stop too.
 */
export const HELP_FORMAT: HelpConfiguration = {
  commandDescription: (command) => sentences([command.description()]),
  subcommandDescription: (command) => sentences([command.summary() || command.description()]),
  subcommandTerm: (command) => command.name(),
  argumentDescription: describeParameter,
  optionDescription: describeParameter,
  boxWrap: wrapOutsideCode,
};

/** Stands for a space at which no line may break. Commander would also break at a no-break space. */
const JOINER = "␣";

/** Keeps a command between backticks on one line, so that it can be copied. */
function wrapOutsideCode(text: string, width: number): string {
  const joined = text.replaceAll(/`[^`]*`/gu, (code) => code.replaceAll(" ", JOINER));
  return new Help().boxWrap(joined, width).replaceAll(JOINER, " ");
}

function describeParameter(parameter: Argument | Option): string {
  const { description, argChoices } = parameter;
  const defaultValue: unknown = parameter.defaultValue;
  return sentences([
    description,
    argChoices === undefined ? "" : `Choices: ${argChoices.join(", ")}`,
    typeof defaultValue === "string" ? `Default: ${defaultValue === "." ? "the current directory" : defaultValue}` : "",
    "mandatory" in parameter && parameter.mandatory ? "Required" : "",
  ]);
}

function sentences(texts: readonly string[]): string {
  return texts.flatMap((text) => (text === "" ? [] : [`${text}.`])).join(" ");
}
