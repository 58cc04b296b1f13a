/* Block Kit as DOM nodes, for messages, modals and Home: the kinds that check/blocks.ts accepts. */
import { element, icon } from "./dom.js";
import { renderElement } from "./elements.js";
import { renderInputBlock } from "./inputs.js";
import { renderText, plainText } from "./mrkdwn.js";

/** `context` has `names`, `state`, `act(what)`, `suggest(part, typed)` and, in modals, `errors` by block id. */
export function renderBlocks(blocks, context) {
  const out = document.createDocumentFragment();
  for (const [index, block] of blocks.entries()) {
    const chosen = context.state?.[block.block_id ?? `auto${index}`];
    const render = BLOCKS[block.type];
    out.append(render ? render(block, { ...context, chosen }) : element("p", "unknown", `(${block.type})`));
  }
  return out;
}

const BLOCKS = {
  header: (block) => element("h3", "block-header", plainText(block.text.text)),
  divider: () => element("hr", ""),
  section: (block, context) => {
    const content = element("div", "section-words", element("div", "text", renderText(block.text, context.names)));
    const accessory = block.accessory ? [element("div", "accessory", renderElement(block.accessory, context))] : [];
    return element("div", "section", content, accessory);
  },
  context: (block, context) => {
    const parts = block.elements.map((part) => element("span", "", renderText(part, context.names)));
    return element("div", "context", parts);
  },
  actions: (block, context) => {
    const parts = block.elements.map((part) => renderElement(part, context));
    return element("div", "actions", parts);
  },
  input: renderInputBlock,
  image,
  plan,
};

function image(block) {
  const img = element("img", "");
  img.src = `/files/${block.slack_file.id}`;
  img.alt = block.alt_text;
  return element("figure", "picture", img);
}

function plan({ title, tasks = [] }) {
  const done = tasks.filter(({ status }) => status === "complete").length;
  const count = element("span", "plan-count", `${done} of ${tasks.length}`);
  return element("div", "plan", element("div", "plan-title", plainText(title), count), tasks.map(task));
}

const TASK_ICONS = {
  pending: () => icon("pending", "M12 3a9 9 0 1 0 0 18 9 9 0 0 0 0-18"),
  in_progress: () => icon("in-progress", "M12 3a9 9 0 1 0 9 9"),
  complete: () => icon("complete", "M12 3a9 9 0 1 0 0 18 9 9 0 0 0 0-18", "m8 12 3 3 5-6"),
  error: () => icon("failed", "M12 3a9 9 0 1 0 0 18 9 9 0 0 0 0-18", "m9 9 6 6m0-6-6 6"),
};

function task({ title, status, output }) {
  const body = element("div", "task-body", element("div", "task-title", plainText(title)));
  if (output) body.append(element("div", "task-output", richText(output)));
  return element("div", `task ${status}`, TASK_ICONS[status](), body);
}

function richText(block) {
  const span = ({ text, style }) => (style?.code ? element("code", "", text) : text);
  const paragraphs = block.elements.map(({ elements }) => element("div", "", elements.map(span)));
  return element("div", "rich-text", paragraphs);
}
