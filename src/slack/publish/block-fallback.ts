import { webApi, type types } from "@slack/bolt";
import type { Logger } from "../../lib/logger.ts";
import { section, type Block } from "../render/content.ts";
import { nodesAt, type BlockNode } from "../render/limits.ts";
import { line } from "../render/mrkdwn.ts";
import { TONE_SIGNS } from "../render/run-status.ts";

type WithBlocks = { readonly blocks: readonly types.AnyBlock[] };

/** Sends a message or a view. If Slack refuses its newer kinds of blocks, sends it again with classic ones. */
export type WithFallback = <Form extends WithBlocks, T>(wanted: Form, send: (form: Form) => Promise<T>) => Promise<T>;

/** Slack refuses a message's blocks with the first error, and a view's with either. */
const REFUSALS: ReadonlySet<string> = new Set(["invalid_blocks", "invalid_arguments"]);

/** Remembers a kind as unsupported only after Slack has refused it and then accepted the classic form. */
export function createBlockFallback(logger: Logger): WithFallback {
  const unsupported = new Set<string>();
  const attempt = async <Form extends WithBlocks, T>(
    wanted: Form,
    send: (form: Form) => Promise<T>,
    refused: readonly string[],
  ): Promise<T> => {
    const form = without(wanted, new Set([...unsupported, ...refused]));
    let response: T;
    try {
      response = await send(form);
    } catch (error) {
      const kinds = refusedKinds(error, form);
      if (kinds.length === 0) throw error;
      return await attempt(wanted, send, [...refused, ...kinds]);
    }
    for (const kind of refused) {
      if (!unsupported.has(kind))
        logger.warn("slack refuses a kind of block; classic blocks are sent instead", { kind });
      unsupported.add(kind);
    }
    return response;
  };
  return async (wanted, send) => await attempt(wanted, send, []);
}

function without<Form extends WithBlocks>(form: Form, kinds: ReadonlySet<string>): Form {
  const blocks = (form.blocks as readonly Block[]).map((block) =>
    kinds.has(newerKindOf(block) ?? "") ? classicBlock(block) : block,
  );
  return { ...form, blocks };
}

/**
 * If Slack's error points at certain blocks, only those are suspected: it gives the same error for an image that it has
 * not processed yet.
 */
function refusedKinds(error: unknown, { blocks }: WithBlocks): readonly string[] {
  if (!(error instanceof webApi.WebAPIPlatformError) || !REFUSALS.has(error.data.error)) return [];
  const details = (error.data.response_metadata?.messages ?? []).join("\n");
  const named = [...details.matchAll(/\/blocks\/(\d+)/gu)].map(([, index]) => Number(index));
  return (blocks as readonly Block[])
    .filter((_block, index) => named.length === 0 || named.includes(index))
    .flatMap((block) => newerKindOf(block) ?? []);
}

/** The kind of the block, or of its element, if it has a classic replacement. */
function newerKindOf(block: Block): string | undefined {
  if (block.type === "input") return block.element.type === "number_input" ? block.element.type : undefined;
  return block.type === "plan" || block.type === "header" ? block.type : undefined;
}

function classicBlock(block: Block): Block {
  if (block.type === "header") return section(`*${line(block.text.text).replaceAll("*", "∗")}*`);
  if (block.type === "plan")
    return section([`*${line(block.title)}*`, ...nodesAt({ ...block }, "tasks").map(taskLine)].join("\n"));
  return block.type === "input" && block.element.type === "number_input"
    ? { ...block, element: textInput(block.element) }
    : block;
}

const SIGNS: Readonly<Record<string, string>> = {
  in_progress: TONE_SIGNS.current,
  complete: TONE_SIGNS.neutral,
  error: TONE_SIGNS.bad,
};

function taskLine(task: BlockNode): string {
  return `${SIGNS[String(task["status"])] ?? TONE_SIGNS.pending} ${line(String(task["title"]))}`;
}

/** The number's bounds are still checked when the form is submitted. */
function textInput({ action_id: id, initial_value: initial }: types.NumberInput): types.PlainTextInput {
  return {
    type: "plain_text_input",
    ...(id === undefined ? {} : { action_id: id }),
    ...(initial === undefined ? {} : { initial_value: initial }),
  };
}
