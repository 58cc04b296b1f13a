import type { types } from "@slack/bolt";
import { defaultText, readInputText, valueHint } from "../../runbook/input-value.ts";
import type { Input } from "../../runbook/input-schema.ts";
import type { Block } from "../render/content.ts";
import { clean } from "../render/mrkdwn.ts";
import { ACTIONS, BLOCKS } from "../ids.ts";

export type Group = { readonly label: string; readonly names: readonly string[] };

type RunField = {
  readonly name: string;
  readonly input: Input;
  /** Undefined shows the input's default. */
  readonly value: string | undefined;
  /** The clusters or nodes to choose from; empty for other inputs. */
  readonly groups: readonly Group[];
  /** Becomes part of the block id. When it changes, Slack clears the field's selection. */
  readonly part?: string;
};

/** `readInputText` refuses longer values. */
const LONGEST_TEXT = 200;
const LONGEST_HINT = 900;

/** Slack's limit for a list. With more options, people search instead. */
export const MAX_OPTIONS = 100;
const LONGEST_OPTION = 75;

/** Renders the field for one input of a runbook. An input with a default is optional. */
export function runField(field: RunField): Block {
  const { name, input } = field;
  const hint = [input.description, hintOf(input)]
    .filter((part) => part !== undefined && part.trim() !== "")
    .join(" · ");
  return {
    type: "input",
    block_id: BLOCKS.runInput(name, field.part),
    label: { type: "plain_text", text: input.title ?? labelOf(name) },
    ...(hint === "" ? {} : { hint: { type: "plain_text", text: hint.slice(0, LONGEST_HINT) } }),
    ...(input.default === undefined ? {} : { optional: true }),
    ...(input.type === "cluster" ? { dispatch_action: true } : {}),
    element: elementOf(field),
  };
}

/** `raft_node` becomes `Raft node`. */
function labelOf(name: string): string {
  const words = name.replaceAll("_", " ");
  return `${words.slice(0, 1).toUpperCase()}${words.slice(1)}`;
}

function hintOf(input: Input): string | undefined {
  const text = defaultText(input);
  const without = text === undefined || text === "" ? undefined : `default: ${text}`;
  return [valueHint(input), without].filter((part) => part !== undefined).join(" · ");
}

function elementOf(field: RunField): types.InputBlock["element"] {
  const { input, groups } = field;
  const value = field.value ?? defaultText(input);
  switch (input.type) {
    case "cluster":
      return selectElement(groups, value, ACTIONS.formCluster);
    case "node":
      return selectElement(groups, value, ACTIONS.input);
    case "enum":
      return selectElement([{ label: "Options", names: input.options }], value, ACTIONS.input);
    case "bool":
      return selectElement([{ label: "Options", names: ["yes", "no"] }], value, ACTIONS.input);
    case "int":
      return numberInput(input, value);
    default:
      return textInput(value);
  }
}

/** A list; a search field if the names do not fit into a list; a text field if no names are known. */
function selectElement(
  groups: readonly Group[],
  value: string | undefined,
  actionId: string,
): types.InputBlock["element"] {
  const filled = groups
    .map(({ label, names }) => ({ label, names: [...new Set(names)].filter((name) => name.trim() !== "") }))
    .filter(({ names }) => names.length > 0);
  const names = [...new Set(filled.flatMap((group) => group.names))];
  if (names.length === 0) return textInput(value, actionId);
  const chosen = value !== undefined && names.includes(value) ? { initial_option: optionOf(value) } : {};
  if (names.length > MAX_OPTIONS || !names.every(fitsOption))
    return { type: "external_select", action_id: actionId, min_query_length: 0, ...chosen };
  return { type: "static_select", action_id: actionId, ...listed(filled, names), ...chosen };
}

/** Slack refuses duplicate values. So if nodes of two clusters share a name, the list is not grouped by cluster. */
function listed(
  groups: readonly Group[],
  names: readonly string[],
): Pick<types.StaticSelect, "options" | "option_groups"> {
  const isRepeated = groups.reduce((sum, group) => sum + group.names.length, 0) > names.length;
  if (groups.length === 1 || isRepeated) return { options: names.map(optionOf) };
  return {
    option_groups: groups.map((group) => ({
      label: optionOf(group.label).text,
      options: group.names.map(optionOf),
    })),
  };
}

/** An invalid initial value is left out: Slack refuses a form whose number is out of bounds. */
function numberInput(input: Extract<Input, { type: "int" }>, value: string | undefined): types.NumberInput {
  const fits = value !== undefined && readInputText(input, value).ok;
  return {
    type: "number_input",
    action_id: ACTIONS.input,
    is_decimal_allowed: false,
    ...(input.min === undefined ? {} : { min_value: String(input.min) }),
    ...(input.max === undefined ? {} : { max_value: String(input.max) }),
    ...(fits ? { initial_value: String(Number(value)) } : {}),
  };
}

function textInput(value: string | undefined, actionId: string = ACTIONS.input): types.PlainTextInput {
  const shown = clean(value ?? "").slice(0, LONGEST_TEXT);
  const initial = shown.trim() === "" ? {} : { initial_value: shown };
  return { type: "plain_text_input", action_id: actionId, max_length: LONGEST_TEXT, ...initial };
}

/** A list to choose from; undefined if Slack would refuse it (at most 100 options of 75 characters). */
export function chooser(blockId: string, label: string, options: readonly string[]): Block | undefined {
  const isTaken = (option: string): boolean => option.length <= LONGEST_OPTION && option.trim() !== "";
  if (options.length === 0 || options.length > MAX_OPTIONS || !options.every(isTaken)) return undefined;
  return {
    type: "input",
    block_id: blockId,
    label: { type: "plain_text", text: label },
    element: {
      type: "static_select",
      action_id: ACTIONS.input,
      options: [...new Set(options)].map((value) => ({ text: { type: "plain_text", text: value }, value })),
    },
  };
}

/** Whether a name can be an option as it is: not blank, short enough, and unchanged by `clean`. */
function fitsOption(name: string): boolean {
  return name.trim() !== "" && name.length <= LONGEST_OPTION && clean(name) === name;
}

/** A name that does not fit is shortened in the middle, where names differ least, and gets a hash as its value. */
export function optionOf(name: string): types.PlainTextOption {
  const text = shorten(clean(name).replaceAll(/\s+/gu, " ").trim() || "(no name)");
  return { text: { type: "plain_text", text }, value: fitsOption(name) ? name : keyOf(name) };
}

/** The reverse of `optionOf`. A value that matches none of the names is returned as it is. */
export function namedBy(value: string, names: readonly string[]): string {
  return names.find((name) => !fitsOption(name) && keyOf(name) === value) ?? value;
}

function shorten(text: string): string {
  if (text.length <= LONGEST_OPTION) return text;
  const half = Math.floor((LONGEST_OPTION - 1) / 2);
  return `${text.slice(0, half)}…${text.slice(-half)}`.toWellFormed();
}

/** FNV-1a, 32 bits, is enough for a few hundred names. A forged key only selects a name that is allowed anyway. */
function keyOf(name: string): string {
  let hash = 0x811c9dc5;
  for (const character of name) hash = Math.imul(hash ^ (character.codePointAt(0) ?? 0), 0x01000193);
  return `#${(hash >>> 0).toString(16)}`;
}
