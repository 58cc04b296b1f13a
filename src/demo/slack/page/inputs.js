/* The inputs of a modal: their values are read when it is submitted. */
import { element } from "./dom.js";
import { selectNode } from "./elements.js";
import { optionText, plainText } from "./mrkdwn.js";
import { searchNode } from "./search.js";

export function renderInputBlock(block, context) {
  const label = element("strong", "", block.label.text);
  if (block.optional) label.append(element("span", "optional", " (optional)"));
  const error = context.errors?.[block.block_id];
  const node = element("div", error ? "input wrong" : "input", label, renderInput(block, context));
  if (error) node.append(element("span", "error", error));
  if (block.hint) node.append(element("span", "hint", plainText(block.hint.text)));
  return node;
}

/** By block id; empty inputs are left out. */
export function readValues(form) {
  const read = [...form.querySelectorAll("[data-block-id]")].map((input) => [input.dataset.blockId, valueOf(input)]);
  return Object.fromEntries(read.filter(([, value]) => value !== "" && value !== undefined && value.length > 0));
}

/** Restores what `readValues` returned. */
export function writeValues(form, values) {
  for (const input of form.querySelectorAll("[data-block-id]")) {
    const value = values[input.dataset.blockId];
    if (value === undefined) continue;
    if (input.setValue) input.setValue(value);
    else input.value = value;
  }
}

function valueOf(input) {
  return input.readValue ? input.readValue() : input.value;
}

function renderInput(block, context) {
  const { element: part } = block;
  const node = inputNode(part, context);
  node.dataset.blockId = block.block_id;
  return node;
}

function inputNode(part, context) {
  if (part.type === "external_select") return searchNode(part, context);
  if (part.type === "static_select") return selectNode(part, context);
  if (part.type === "checkboxes") return checkboxesNode(part);
  if (part.type === "multi_users_select")
    return checkboxesNode({
      ...part,
      options: context.users.map(({ id, name }) => ({ value: id, text: { type: "plain_text", text: name } })),
    });
  return fieldNode(part);
}

function fieldNode(part) {
  const node = document.createElement(part.multiline ? "textarea" : "input");
  if (!part.multiline) node.type = part.type === "number_input" ? "number" : "text";
  node.value = part.initial_value ?? "";
  node.autocomplete = "off";
  if (part.max_length) node.maxLength = part.max_length;
  return node;
}

function checkboxesNode(part) {
  const chosen = new Set((part.initial_options ?? []).map(({ value }) => value));
  const box = element("div", "choices");
  for (const option of part.options) {
    const input = element("input", "");
    Object.assign(input, {
      type: "checkbox",
      name: part.action_id,
      value: option.value,
      checked: chosen.has(option.value),
    });
    box.append(element("label", "choice", input, optionText(option)));
  }
  box.readValue = () => [...box.querySelectorAll("input:checked")].map(({ value }) => value);
  box.setValue = (value) => {
    for (const input of box.querySelectorAll("input")) input.checked = value.includes(input.value);
  };
  return box;
}
