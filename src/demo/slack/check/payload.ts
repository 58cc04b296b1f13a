import { LIMITS } from "../limits.ts";
import { isJsonObject, listAt, textAt, type JsonObject } from "../json-object.ts";
import type { Workspace } from "../workspace.ts";
import { anyBlock, plain, SURFACES } from "./blocks.ts";
import type { CheckContext } from "./shape.ts";

/** Slack's error code, with the details that Slack gives for some errors. */
export type Refusal = { readonly error: string; readonly details: readonly string[] };

export function checkMessage(message: JsonObject, kind: "post" | "update", known?: KnownFiles): Refusal | undefined {
  const text = typeof message["text"] === "string" ? message["text"] : "";
  const blocks = message["blocks"] === undefined ? [] : message["blocks"];
  if (!Array.isArray(blocks)) return refusal("invalid_blocks_format");
  if (listAt(message, "attachments").length > LIMITS.message.attachments) return refusal("too_many_attachments");
  if (text.length === 0 && blocks.length === 0) return refusal("no_text");
  if (kind === "update" && Buffer.byteLength(text) > LIMITS.message.updateTextBytes) return refusal("msg_too_long");
  if (blocks.length > LIMITS.message.blocks)
    return refusal("invalid_blocks", ["/blocks: no more than 50 items allowed"]);
  const problems = checkBlocks(blocks, "message", known);
  if (problems.length > 0) return refusal("invalid_blocks", problems);
  if (textSum(blocks) > LIMITS.message.textSum || Buffer.byteLength(JSON.stringify(blocks)) > LIMITS.message.json)
    return refusal("msg_blocks_too_long");
  return checkMetadata(message["metadata"]);
}

function checkMetadata(metadata: unknown): Refusal | undefined {
  if (metadata === undefined) return undefined;
  const good =
    isJsonObject(metadata) && typeof metadata["event_type"] === "string" && isJsonObject(metadata["event_payload"]);
  if (!good) return refusal("invalid_metadata_format");
  return Buffer.byteLength(JSON.stringify(metadata)) > LIMITS.message.metadataBytes
    ? refusal("metadata_too_large")
    : undefined;
}

export function checkView(view: unknown, type?: "modal" | "home", known?: KnownFiles): Refusal | undefined {
  if (!isJsonObject(view)) return refusal("invalid_arguments", ["/view: is not an object"]);
  if (Buffer.byteLength(JSON.stringify(view)) > LIMITS.view.bytes) return refusal("view_too_large");
  const problems = [
    ...(type !== undefined && view["type"] !== type ? [`/view/type: must be ${type}`] : []),
    ...checkFrame(view),
    ...checkBlocks(listAt(view, "blocks"), view["type"] === "home" ? "home" : "modal", known),
  ];
  return problems.length > 0 ? refusal("invalid_arguments", problems) : undefined;
}

const COMMON = ["type", "blocks", "private_metadata", "callback_id", "external_id"];
const FIELDS: Readonly<Record<string, readonly string[]>> = {
  home: COMMON,
  modal: [...COMMON, "title", "submit", "close", "clear_on_close", "notify_on_close", "submit_disabled"],
};

function checkFrame(view: JsonObject): readonly string[] {
  const fields = FIELDS[String(view["type"])];
  if (fields === undefined) return ["/view/type: must be modal or home"];
  const problems = Object.keys(view)
    .filter((key) => !fields.includes(key))
    .map((key) => `/view: invalid additional property: ${key}`);
  const blocks = listAt(view, "blocks");
  if (blocks.length === 0 || blocks.length > LIMITS.view.blocks)
    problems.push("/view/blocks: must have 1 to 100 items");
  for (const [key, max] of LENGTHS)
    if (length(view[key]) > max) problems.push(`/view/${key}: must be less than ${max + 1} characters`);
  return view["type"] === "modal" ? [...problems, ...checkModalFrame(view, blocks)] : problems;
}

const LENGTHS = [
  ["private_metadata", LIMITS.view.privateMetadata],
  ["callback_id", LIMITS.view.callbackId],
  ["external_id", LIMITS.view.externalId],
] as const;

function checkModalFrame(view: JsonObject, blocks: readonly JsonObject[]): readonly string[] {
  const problems: string[] = [];
  const context = {
    report: (at: string, problem: string) => void problems.push(`${at}: ${problem}`),
    files: undefined,
  };
  if (view["title"] === undefined) problems.push("/view/title: is missing");
  for (const key of ["title", "submit", "close"] as const)
    if (view[key] !== undefined) plain(LIMITS.view[key])(view[key], `/view/${key}`, context);
  const hasInput = blocks.some((block) => block["type"] === "input");
  if (hasInput && view["submit"] === undefined) problems.push("/view/submit: is needed when there are inputs");
  return problems;
}

export function checkOptionsResponse(response: JsonObject): readonly string[] {
  const element = { ...response, type: "static_select" };
  const none = [...listAt(response, "options"), ...listAt(response, "option_groups")].length === 0;
  return none ? [] : checkBlocks([{ type: "actions", elements: [element] }], "message");
}

function length(value: unknown): number {
  return typeof value === "string" ? value.length : 0;
}

function refusal(error: string, details: readonly string[] = []): Refusal {
  return { error, details };
}

export type Surface = "message" | "modal" | "home";

/** The uploaded files and the kinds of blocks that this app may not use. Without it, any file and kind is accepted. */
type KnownFiles = Pick<Workspace, "files"> & Partial<Pick<Workspace, "unsupported">>;

/** Lists what Slack would refuse in these blocks, each problem with a JSON pointer. */
export function checkBlocks(blocks: readonly unknown[], surface: Surface, known?: KnownFiles): readonly string[] {
  const problems: string[] = [];
  const report: CheckContext["report"] = (pointer, problem) => void problems.push(`${pointer}: ${problem}`);
  const context: CheckContext = { report, files: known?.files };
  const seen = new Set<unknown>();
  for (const [index, block] of blocks.entries()) {
    const at = `/blocks/${index}`;
    anyBlock(block, at, context);
    if (isJsonObject(block)) checkPosition(block, { at, surface, seen, report });
    if (isJsonObject(block)) checkSupported(block, at, { unsupported: known?.unsupported ?? [], report });
  }
  return problems;
}

/** Counts the characters that Slack adds up for `msg_blocks_too_long`. */
export function textSum(value: unknown): number {
  if (Array.isArray(value)) return value.reduce<number>((sum, item) => sum + textSum(item), 0);
  if (!isJsonObject(value)) return 0;
  return Object.entries(value).reduce((sum, [key, item]) => {
    const counts = (key === "text" || key === "title") && typeof item === "string";
    return sum + (counts ? item.length : textSum(item));
  }, 0);
}

type BlockPosition = {
  readonly at: string;
  readonly surface: Surface;
  readonly seen: Set<unknown>;
  readonly report: CheckContext["report"];
};

function checkPosition(block: JsonObject, { at, surface, seen, report }: BlockPosition): void {
  const type = textAt(block, "type") ?? "";
  if (SURFACES[type]?.includes(surface) === false) report(at, `${type} blocks are not taken in a ${surface}`);
  const id = block["block_id"];
  if (id !== undefined && seen.has(id)) report(`${at}/block_id`, "is not unique");
  seen.add(id);
}

function checkSupported(
  block: JsonObject,
  at: string,
  { unsupported, report }: { readonly unsupported: readonly string[]; readonly report: CheckContext["report"] },
): void {
  for (const [part, pointer] of [[block, at] as const, [block["element"], `${at}/element`] as const]) {
    const type = isJsonObject(part) ? textAt(part, "type") : undefined;
    if (type !== undefined && unsupported.includes(type)) report(`${pointer}/type`, `unsupported type: ${type}`);
  }
}
