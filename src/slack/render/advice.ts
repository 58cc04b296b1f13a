import type { OpenRun } from "../../runs/engine/run.ts";
import { adviceOf } from "../../runs/screen/failure.ts";
import { section, type Block } from "./content.ts";
import { codeBlock, escape } from "./mrkdwn.ts";
import { renderText } from "./runbook-text.ts";

export function adviceBlocks(run: OpenRun): readonly Block[] {
  const advice = adviceOf(run);
  if (advice === undefined) return [];
  const { text, command, help } = advice;
  if (command) return [section(escape(text)), section(codeBlock(command))];
  return [section(`:warning: ${escape(text)}`), ...(help === undefined ? [] : [section(renderText(help))])];
}
