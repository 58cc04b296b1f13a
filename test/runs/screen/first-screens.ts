import { renderRun } from "../../../src/cli/run/render-run.ts";
import type { RunEvent } from "../../../src/runs/engine/events.ts";
import { visibleText } from "../../system/acceptance/threads/count-words.ts";
import { loaded, render } from "../../slack/render/render.ts";
import { pageOfRun } from "../../web/runs.ts";
import { T0 } from "../engine/run-specification.ts";

/** What Slack, the web page and the terminal show without a click. */
export function firstScreens(events: readonly RunEvent[]): readonly string[] {
  const now = loaded(events);
  return [
    render(events).messages.map(visibleText).join("\n"),
    String(pageOfRun(now, T0).body)
      .replace(/<details id="trace"[^]*/u, "")
      .replaceAll(/<details[^]*?<\/details>/gu, ""),
    renderRun(now.run)
      .flatMap(({ lines }) => lines)
      .join("\n"),
  ];
}
