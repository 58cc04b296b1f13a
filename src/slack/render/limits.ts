import type { types } from "@slack/bolt";
import { isRecord } from "../../lib/json.ts";
import type { Block, Content } from "./content.ts";
import { bytesOf, cut, cutBytes, cutMarkup } from "./mrkdwn.ts";

/**
 * The most that we send. These stay within Slack's own limits (src/demo/slack/limits.ts), so that Slack refuses
 * nothing for its size. Lengths are in UTF-16 units.
 */
export const MAX = {
  blocks: 45,
  section: 2900,
  header: 150,
  contextElements: 10,
  context: 2000,
  buttons: 25,
  label: 1000,
  buttonText: 75,
  confirm: { title: 100, text: 300, button: 30 },
  select: { options: 100, text: 75, value: 75, placeholder: 150 },
  checkboxes: 10,
  typed: 3000,
  imageText: 1900,
  richText: 2900,
  /** Slack documents no limits for these; this is what a phone can show. */
  plan: { title: 150, tasks: 40 },
  /** The text of all blocks. Slack's undocumented limit is near 12,000. */
  textSum: 10_000,
  /** Bytes of the blocks as JSON. Slack has been seen to refuse 17,700. */
  json: 14_000,
  /** The message's `text` in bytes of UTF-8: `chat.update` refuses more than 4,000. */
  fallbackBytes: 3000,
  viewBlocks: 100,
  viewTitle: 24,
  /** Bytes of a view's blocks as JSON. Slack accepts 250,000 for the whole view. */
  viewJson: 200_000,
  errorText: 500,
} as const;

const MESSAGE: Budget = { text: MAX.textSum, json: MAX.json };
/** Slack limits a view only by its size in bytes. */
const VIEW: Budget = { text: MAX.viewJson, json: MAX.viewJson };

/** Cuts each block, the number of blocks, and their total size. Buttons are the last thing to go. */
export function fitMessage(content: Content): { text: string; blocks: Block[] } {
  const blocks = keepFirst(fitEach(content.blocks), MAX.blocks);
  return { text: cutBytes(nonBlank(content.text), MAX.fallbackBytes), blocks: fitSum(blocks, MESSAGE) };
}

export function fitView(view: types.ModalView): types.ModalView {
  const labels = (["title", "submit", "close"] as const).flatMap((key) => {
    const held = view[key];
    return held === undefined ? [] : [[key, { ...held, text: cut(nonBlank(held.text), MAX.viewTitle) }] as const];
  });
  return { ...view, ...(Object.fromEntries(labels) as Pick<types.ModalView, "title">), blocks: fitBlocks(view.blocks) };
}

export function fitHome(view: types.HomeView): types.HomeView {
  return { ...view, blocks: fitBlocks(view.blocks) };
}

/** Slack refuses a view without blocks. */
function fitBlocks(blocks: readonly types.AnyBlock[]): Block[] {
  const fittedBlocks = fitSum(keepFirst(fitEach(blocks as readonly Block[]), MAX.viewBlocks), VIEW);
  return fittedBlocks.length > 0
    ? fittedBlocks
    : [{ type: "section", text: { type: "plain_text", text: "(nothing to show)" } }];
}

/** Drops the last blocks if there are too many, but keeps those with buttons and inputs. */
function keepFirst(blocks: readonly Block[], max: number): Block[] {
  const used = blocks.filter(isUsed).length;
  let others = 0;
  return blocks.filter((block) => isUsed(block) || ++others <= max - used).slice(0, max);
}

function isUsed({ type }: Block): boolean {
  return type === "actions" || type === "input";
}

/** Fits each block by itself, and drops those of which nothing is left. */
function fitEach(blocks: readonly Block[]): readonly Block[] {
  return blocks.flatMap((block) => (BLOCKS[block.type](block as unknown as BlockNode) as Block | undefined) ?? []);
}

type Fit = (block: BlockNode) => BlockNode | undefined;

const fitSection: Fit = ({ accessory, ...block }) => {
  const beside = isRecord(accessory) ? fitElement(accessory) : undefined;
  return { ...fitTexts(block, { text: MAX.section }), ...(beside === undefined ? {} : { accessory: beside }) };
};

const fitContext: Fit = (block) => {
  const elements = nodesAt(block, "elements").slice(0, MAX.contextElements);
  if (elements.length === 0) return undefined;
  return {
    ...block,
    elements: elements.map((part) => fitText(part, MAX.context)),
  };
};

/** Slack refuses a row that has the same action id twice. */
const fitActions: Fit = (block) => {
  const seen = new Set<unknown>();
  const elements = nodesAt(block, "elements")
    .filter(({ action_id: id }) => id === undefined || (!seen.has(id) && seen.add(id)))
    .slice(0, MAX.buttons)
    .map(fitElement)
    .filter((element) => element !== undefined);
  return elements.length === 0 ? undefined : { ...block, elements };
};

/** A select with no valid option becomes a text field, so that the form still asks for the value. */
const fitInput: Fit = (block) => {
  if (!isRecord(block["element"])) return undefined;
  const { action_id: id } = block["element"];
  const element = fitElement(block["element"]) ?? { type: "plain_text_input", action_id: id };
  return { ...fitTexts(block, { label: MAX.label, hint: MAX.label }), element };
};

const fitRichText: Fit = (block) => {
  const elements = nodesAt(block, "elements")
    .map(fitRichPart)
    .filter((part) => part !== undefined);
  return elements.length === 0 ? undefined : { ...block, elements };
};

/** Slack refuses empty rich text, so it is dropped. */
function fitRichPart(part: BlockNode): BlockNode | undefined {
  if (part["type"] === "text")
    return typeof part["text"] === "string" && part["text"] !== ""
      ? { ...part, text: cut(part["text"], MAX.richText) }
      : undefined;
  return Array.isArray(part["elements"]) ? fitRichText(part) : part;
}

const fitTask: Fit = ({ output, ...task }) => {
  const fitted = isRecord(output) ? fitRichText(output) : undefined;
  const title = cut(nonBlank(task["title"]), MAX.plan.title);
  return { ...task, title, ...(fitted === undefined ? {} : { output: fitted }) };
};

const fitPlan: Fit = (block) => ({
  ...block,
  title: cut(nonBlank(block["title"]), MAX.plan.title),
  tasks: nodesAt(block, "tasks").slice(0, MAX.plan.tasks).map(fitTask),
});

const BLOCKS: Readonly<Record<Block["type"], Fit>> = {
  divider: (block) => block,
  section: fitSection,
  header: (block) => fitTexts(block, { text: MAX.header }),
  context: fitContext,
  actions: fitActions,
  input: fitInput,
  image: (block) => ({ ...block, alt_text: cut(nonBlank(block["alt_text"], "a picture"), MAX.imageText) }),
  plan: fitPlan,
};

/** Undefined if nothing usable is left, as with a select without valid options. */
function fitElement(element: BlockNode): BlockNode | undefined {
  const confirmed = isRecord(element["confirm"]) ? { ...element, confirm: fitConfirm(element["confirm"]) } : element;
  return (ELEMENTS[String(element["type"])] ?? ((same: BlockNode) => same))(confirmed);
}

const fitSelect: Fit = (select) => {
  const groups = nodesAt(select, "option_groups")
    .slice(0, MAX.select.options)
    .map((group) => ({
      ...fitTexts(group, { label: MAX.select.text }),
      options: fitOptions(group, MAX.select.options),
    }))
    .filter(({ options }) => options.length > 0);
  const options = fitOptions(select, MAX.select.options);
  if (groups.length === 0 && options.length === 0) return undefined;
  const lists = groups.length > 0 ? { option_groups: groups } : { options };
  const fitted = { ...fitTexts(select, { placeholder: MAX.select.placeholder }), ...lists };
  return keepInitial(fitted, [...options, ...groups.flatMap((group) => group.options)]);
};

const fitField: Fit = (field) => {
  const max = Math.min(MAX.typed, typeof field["max_length"] === "number" ? field["max_length"] : MAX.typed);
  const initial = typeof field["initial_value"] === "string" ? { initial_value: cut(field["initial_value"], max) } : {};
  return { ...field, max_length: max, ...initial };
};

const fitCheckboxes: Fit = (list) => {
  const options = fitOptions(list, MAX.checkboxes);
  return options.length === 0 ? undefined : { ...list, options };
};

const ELEMENTS: Readonly<Record<string, Fit>> = {
  button: (button) => fitTexts(button, { text: MAX.buttonText }),
  static_select: fitSelect,
  external_select: (select) => fitTexts(select, { placeholder: MAX.select.placeholder }),
  plain_text_input: fitField,
  checkboxes: fitCheckboxes,
};

/** An option whose value is too long is dropped: a shortened value would mean something else. */
function fitOptions(list: BlockNode, max: number): readonly BlockNode[] {
  return nodesAt(list, "options")
    .filter(({ value }) => typeof value === "string" && value.trim() !== "" && value.length <= MAX.select.value)
    .slice(0, max)
    .map((option) => fitTexts(option, { text: MAX.select.text, description: MAX.select.text }));
}

/** Slack refuses a select whose initial option is not exactly one of its options. */
function keepInitial({ initial_option: initial, ...list }: BlockNode, options: readonly BlockNode[]): BlockNode {
  const found = isRecord(initial) ? options.find(({ value }) => value === initial["value"]) : undefined;
  return found === undefined ? list : { ...list, initial_option: found };
}

function fitConfirm(confirm: BlockNode): BlockNode {
  const { title, text, button } = MAX.confirm;
  return fitTexts(confirm, { title, text, confirm: button, deny: button });
}

/** A block, or any object inside one. */
export type BlockNode = Readonly<Record<string, unknown>>;

export function nodesAt(part: BlockNode, key: string): readonly BlockNode[] {
  const value = part[key];
  return Array.isArray(value) ? value.filter(isRecord) : [];
}

/** Slack refuses blank text. */
function nonBlank(text: unknown, blank = "(no text)"): string {
  return typeof text !== "string" || text.trim() === "" ? blank : text;
}

/**
 * Cuts a text object, and makes mrkdwn `verbatim`: otherwise Slack turns bare addresses and names into links and
 * mentions. We write out the markup that we mean.
 */
function fitText(value: unknown, max: number): BlockNode {
  const part = isRecord(value) ? value : { type: "plain_text", text: value };
  const text = nonBlank(part["text"]);
  if (part["type"] === "mrkdwn") return { ...part, text: cutMarkup(text, max), verbatim: true };
  return { ...part, text: cut(text, max) };
}

function fitTexts(part: BlockNode, limits: Readonly<Record<string, number>>): BlockNode {
  const fitted = Object.entries(limits)
    .filter(([key]) => part[key] !== undefined)
    .map(([key, max]) => [key, fitText(part[key], max)] as const);
  return { ...part, ...Object.fromEntries(fitted) };
}

/** The limits for all blocks together: characters of text, and bytes of JSON. */
type Budget = { readonly text: number; readonly json: number };

/**
 * Halves the largest block until all fit the budget. Buttons, inputs and headers are never shortened; if nothing else
 * can shrink, only they remain.
 */
function fitSum(blocks: readonly Block[], budget: Budget): Block[] {
  const fitted = blocks.map((block) => ({ block, bytes: sizeOf(block), text: textSum(block) }));
  const tooMuch = (): boolean =>
    sum(fitted, ({ text }) => text) > budget.text || sum(fitted, ({ bytes }) => bytes + 1) + 1 > budget.json;
  while (tooMuch()) {
    const largest = fitted.toSorted((left, right) => right.bytes - left.bytes).find(({ block }) => canShrink(block));
    const block = largest === undefined ? undefined : shrunk(largest.block);
    if (largest === undefined || block === undefined) return fitted.map((held) => held.block).filter(isEssential);
    fitted[fitted.indexOf(largest)] = { block, bytes: sizeOf(block), text: textSum(block) };
  }
  return fitted.map(({ block }) => block);
}

function isEssential({ type }: Block): boolean {
  return type === "actions" || type === "header" || type === "input";
}

const TEXTS: ReadonlySet<string> = new Set(["text", "title", "alt_text"]);

/** Counts the characters of all texts, at any depth. */
export function textSum(value: unknown): number {
  if (Array.isArray(value)) return sum(value, textSum);
  if (!isRecord(value)) return 0;
  return sum(Object.entries(value), ([key, item]) =>
    TEXTS.has(key) && typeof item === "string" ? item.length : textSum(item),
  );
}

/** Texts up to this length are not shortened; their block loses items instead. */
const SHORT = 80;
/** The lists that may lose their last items. */
const LISTS = ["tasks", "elements"] as const;

function canShrink(block: Block): boolean {
  return !isEssential(block) && (longest(block) > SHORT || listOf(block as unknown as BlockNode) !== undefined);
}

function listOf(part: BlockNode): (typeof LISTS)[number] | undefined {
  return LISTS.find((key) => Array.isArray(part[key]) && part[key].length > 1);
}

/** Halves a block's long texts or, if it has none, its list of items. Undefined if it cannot shrink. */
function shrunk(block: Block): Block | undefined {
  if (!canShrink(block)) return undefined;
  const part = block as unknown as BlockNode;
  if (longest(part) > SHORT) return halved(part) as Block;
  const list = listOf(part);
  if (list === undefined) return undefined;
  const items = part[list] as readonly unknown[];
  return { ...part, [list]: items.slice(0, Math.ceil(items.length / 2)) } as unknown as Block;
}

function longest(value: unknown): number {
  if (Array.isArray(value)) return Math.max(0, ...value.map(longest));
  if (!isRecord(value)) return 0;
  return Math.max(
    0,
    ...Object.entries(value).map(([key, item]) =>
      TEXTS.has(key) && typeof item === "string" ? item.length : longest(item),
    ),
  );
}

function halved(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(halved);
  if (!isRecord(value)) return value;
  const shorten = value["type"] === "mrkdwn" ? cutMarkup : cut;
  return Object.fromEntries(
    Object.entries(value).map(([key, item]) => {
      if (!TEXTS.has(key) || typeof item !== "string") return [key, halved(item)];
      return [key, item.length > SHORT ? shorten(item, Math.ceil(item.length / 2)) : item];
    }),
  );
}

function sizeOf(block: Block): number {
  return bytesOf(JSON.stringify(block));
}

function sum<T>(items: readonly T[], size: (item: T) => number): number {
  return items.reduce((total, item) => total + size(item), 0);
}
