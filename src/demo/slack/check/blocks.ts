/*
 * Slack's validation of the blocks and elements that sealwatch sends. Any other kind or field is refused, even if Slack
 * would accept it: to send a new one, add it here, to the page (page/blocks.js) and to src/slack/render/limits.ts.
 */
import { LIMITS } from "../limits.ts";
import { isJsonObject, listAt, type JsonObject } from "../json-object.ts";
import { bool, int, kinds, list, required, object, oneOf, pattern, text, textOrNone, type Check } from "./shape.ts";

const MANY = 1000;
const type = required(text(50));

export function plain(max: number): Check {
  return object({ type: required(oneOf("plain_text")), text: required(text(max)), emoji: bool });
}

function eitherText(max: number): Check {
  const mrkdwn = object({ type, text: required(text(max)), verbatim: bool });
  return kinds("text", { plain_text: plain(max), mrkdwn });
}

/** Lists the options of an element, including those in its groups. */
export function optionsOf(element: JsonObject): readonly JsonObject[] {
  return [
    ...listAt(element, "options"),
    ...listAt(element, "option_groups").flatMap((group) => listAt(group, "options")),
  ];
}

const element = { type, action_id: text(LIMITS.ids.actionId) };

const button = object({
  ...element,
  text: required(plain(LIMITS.button.text)),
  value: text(LIMITS.button.value),
  style: oneOf("primary", "danger"),
  confirm: object({
    title: required(plain(LIMITS.confirm.title)),
    text: required(eitherText(LIMITS.confirm.text)),
    confirm: required(plain(LIMITS.confirm.button)),
    deny: required(plain(LIMITS.confirm.button)),
    style: oneOf("primary", "danger"),
  }),
});

const option = object({
  text: required(plain(LIMITS.select.optionText)),
  value: required(text(LIMITS.select.optionValue)),
  description: plain(LIMITS.select.description),
});
const options = list(1, LIMITS.select.options, option);
const optionGroup = object({ label: required(plain(LIMITS.select.optionText)), options: required(options) });

const optionsFit: Check = (value, at, { report }) => {
  if (!isJsonObject(value)) return;
  if ((value["options"] === undefined) === (value["option_groups"] === undefined))
    report(at, "must have either options or option_groups");
  const known = new Set(optionsOf(value).map((one) => JSON.stringify(one)));
  const initial = isJsonObject(value["initial_option"]) ? [value["initial_option"]] : listAt(value, "initial_options");
  if (initial.some((one) => !known.has(JSON.stringify(one))))
    report(`${at}/initial_option`, "is not one of the options");
};

const select = { ...element, placeholder: plain(LIMITS.select.placeholder), initial_option: option };
const SELECTS = {
  static_select: object({ ...select, options, option_groups: list(1, LIMITS.select.options, optionGroup) }, optionsFit),
  external_select: object({ ...select, min_query_length: int(0, 75) }),
};
const actionElement = kinds("element", { button, ...SELECTS });

const initialValueFits: Check = (value, at, { report }) => {
  if (!isJsonObject(value)) return;
  const { max_length: max = LIMITS.plainTextInput.maxLength, initial_value: initial } = value;
  if (typeof initial === "string" && initial.length > Number(max))
    report(`${at}/initial_value`, "is longer than what may be typed");
};

const choices = list(1, LIMITS.checkboxes.options, option);
const inputElement = kinds("element", {
  ...SELECTS,
  multi_users_select: object({ ...element, max_selected_items: int(1, 100) }),
  checkboxes: object({ ...element, options: required(choices), initial_options: choices }, optionsFit),
  plain_text_input: object(
    {
      ...element,
      initial_value: textOrNone(LIMITS.plainTextInput.maxLength),
      multiline: bool,
      max_length: int(1, LIMITS.plainTextInput.maxLength),
    },
    initialValueFits,
  ),
  number_input: object({
    ...element,
    is_decimal_allowed: required(bool),
    initial_value: text(50),
    min_value: text(50),
    max_value: text(50),
  }),
});

/** A block can only show an image whose upload is complete and which Slack has processed. */
const slackFile = object({ id: required(pattern(/^F[A-Z0-9]{8,}$/u, "a file id")) }, (file, at, { files, report }) => {
  if (files === undefined || !isJsonObject(file)) return;
  const found = files.find(({ id }) => id === file["id"]);
  if (found === undefined || !found.ready || !/\.(?:png|jpe?g|gif)$/iu.test(found.name))
    report(at, "invalid slack file");
});

/** Unlike other texts, rich text may be blank, though not empty. */
const notEmpty: Check = (value, at, { report }) => {
  if (typeof value !== "string" || value.length === 0) report(at, "must be more than 0 characters");
};

const block = { type, block_id: text(LIMITS.ids.blockId) };

const span = kinds("rich text", { text: object({ type, text: required(notEmpty), style: object({ code: bool }) }) });
const paragraph = kinds("rich text element", {
  rich_text_section: object({ type, elements: required(list(0, MANY, span)) }),
});
const task = object({
  ...block,
  task_id: required(text(LIMITS.ids.actionId)),
  title: required(text(LIMITS.section.text)),
  output: object({ type: required(oneOf("rich_text")), elements: required(list(1, MANY, paragraph)) }),
  status: required(oneOf("pending", "in_progress", "complete", "error")),
});

function unique(key: string, id: string, problem: string): Check {
  return (value, at, { report }) => {
    const ids = listAt(isJsonObject(value) ? value : {}, key).flatMap((item) => item[id] ?? []);
    if (new Set(ids).size !== ids.length) report(`${at}/${key}`, problem);
  };
}

export const anyBlock: Check = kinds("block", {
  section: object({
    ...block,
    text: required(eitherText(LIMITS.section.text)),
    accessory: actionElement,
    expand: bool,
  }),
  header: object({ ...block, text: required(plain(LIMITS.header.text)) }),
  divider: object(block),
  context: object({ ...block, elements: required(list(1, LIMITS.context.elements, eitherText(LIMITS.context.text))) }),
  actions: object(
    { ...block, elements: required(list(1, LIMITS.actions.elements, actionElement)) },
    unique("elements", "action_id", "action_id is not unique in its block"),
  ),
  input: object({
    ...block,
    label: required(plain(LIMITS.input.label)),
    hint: plain(LIMITS.input.hint),
    optional: bool,
    dispatch_action: bool,
    element: required(inputElement),
  }),
  image: object({ ...block, slack_file: required(slackFile), alt_text: required(text(LIMITS.image.altText)) }),
  plan: object(
    { ...block, title: required(text(LIMITS.section.text)), tasks: list(0, MANY, kinds("task", { task_card: task })) },
    unique("tasks", "task_id", "task_id is not unique"),
  ),
});

/** The blocks that are allowed on some surfaces only. Slack does not document this for `plan`; we assume messages. */
export const SURFACES: Readonly<Record<string, readonly string[]>> = { input: ["modal", "home"], plan: ["message"] };
