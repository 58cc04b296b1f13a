/* Buttons and selects in messages, modals and Home. */
import { button, element } from "./dom.js";
import { renderText, plainText } from "./mrkdwn.js";
import { searchNode } from "./search.js";

/** Outside an input block, a select acts as soon as an option is chosen. */
export function renderElement(part, context) {
  if (part.type === "button") return buttonNode(part, context);
  const choose = (value) => context.act({ act: "select", actionId: part.action_id, value });
  if (part.type === "external_select") return searchNode(part, context, choose);
  const node = selectNode(part, context);
  node.addEventListener("change", () => node.value !== "" && choose(node.value));
  return node;
}

function buttonNode(part, context) {
  const click = () => context.act({ act: "click", actionId: part.action_id, value: part.value });
  const onClick = part.confirm ? () => showConfirmation(part.confirm, context, click) : click;
  const node = button(`button ${part.style ?? ""}`, plainText(part.text.text), onClick);
  node.dataset.action = part.action_id;
  return node;
}

/** Slack's confirmation dialog. */
function showConfirmation({ title, text, confirm, deny, style }, context, then) {
  const close = () => shade.remove();
  const yes = button(`button ${style ?? "primary"}`, plainText(confirm.text), () => {
    close();
    then();
  });
  const dialog = element(
    "div",
    "modal confirm",
    element("h2", "", plainText(title.text)),
    element("div", "modal-body text", renderText(text, context.names)),
    element("div", "modal-buttons", button("button dismiss", plainText(deny.text), close), yes),
  );
  dialog.role = "alertdialog";
  const shade = element("div", "shade", dialog);
  document.body.append(shade);
  yes.focus();
}

export function selectNode(part, { chosen }) {
  const node = document.createElement("select");
  node.append(new Option(part.placeholder?.text ?? "Choose…", ""));
  node.append(...optionNodes(part.options), ...(part.option_groups ?? []).map(groupNode));
  const selected = chosen?.[part.action_id]?.selected_option ?? part.initial_option;
  for (const option of node.options) if (option.value === selected?.value) option.selected = true;
  return node;
}

function optionNodes(options = []) {
  return options.map((option) => new Option(option.text.text, option.value));
}

function groupNode(group) {
  const set = document.createElement("optgroup");
  set.label = group.label.text;
  set.append(...optionNodes(group.options));
  return set;
}
