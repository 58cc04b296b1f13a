import { parse } from "yaml";
import type { Dice } from "../../support/dice.ts";
import { mutateJson, mutateText } from "./mutate.ts";

const YAML_TOKENS = [
  ": ",
  "- ",
  "  ",
  "|",
  ">-",
  "&a ",
  "*a",
  "<<: ",
  "!!binary ",
  "? ",
  "[",
  "]",
  "{",
  "}",
  "#",
  "---\n",
  "~",
  "[]",
  "{}",
];

type Texts = { readonly valid: readonly string[]; readonly all: readonly string[]; readonly words: readonly string[] };

/**
 * Gives a maker of damaged YAML. Edits to a text nearly always end at the syntax or the schema, so most inputs are a
 * valid file with one value changed, written as JSON, which is YAML too.
 */
export function createYamlMutator({ valid, all, words }: Texts): (dice: Dice) => string {
  const values = valid.map((text) => parse(text) as unknown);
  const withYaml = [...YAML_TOKENS, ...words];
  return (dice) =>
    dice.chance(0.6)
      ? JSON.stringify(mutateJson(dice, dice.pick(values), words))
      : mutateText(dice, dice.pick(dice.chance(0.3) ? valid : all), withYaml);
}
