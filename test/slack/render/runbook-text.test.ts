import { describe, expect, it } from "@jest/globals";
import * as fc from "fast-check";
import { Runbook } from "../../../src/runbook/schema.ts";
import type { RunEvent } from "../../../src/runs/engine/events.ts";
import { headerText, runLine, runText } from "../../../src/slack/render/runbook-text.ts";
import { runbook, started, T0 } from "../timeline.ts";
import { render } from "./render.ts";

const FENCE = "```";

function bookWith(...steps: readonly object[]) {
  const numbered = steps.map((step, index) => ({ id: `s${index}`, ...step }));
  return { runbook: Runbook.parse({ ...runbook, steps: numbered }), included: {} };
}

/** Renders a manual step's text in which every `${v}` gave a value. */
function renderTemplate(template: string, value = ""): string {
  return runText(bookWith({ manual: template }), template.split("${v}").join(value));
}

describe("what the author of a runbook wrote", () => {
  it.each([
    {
      name: "a block of code",
      text: `Write:\n${FENCE}\n[1 < 2]\n${FENCE}\nGo.`,
      shown: `Write:\n${FENCE}\n[1 &lt; 2]\n${FENCE}\nGo.`,
    },
    {
      name: "a block without its language, which Slack would show",
      text: `${FENCE}json\n{}\n${FENCE}`,
      shown: `${FENCE}\n{}\n${FENCE}`,
    },
    { name: "no block that is never closed", text: `${FENCE}\nrest`, shown: "ʹʹʹ\nrest" },
    {
      name: "a link",
      text: "see [the wiki](https://wiki.example/a_(b)).",
      shown: "see <https://wiki.example/a_(b)|the wiki>.",
    },
    {
      name: "an address",
      text: "see https://wiki.example/a?b=1&c=2.",
      shown: "see <https://wiki.example/a?b=1&amp;c=2>.",
    },
    { name: "an address in brackets", text: "(https://wiki.example/a)", shown: "(<https://wiki.example/a>)" },
    { name: "no link in code", text: "`[a](https://a.example)`", shown: "`[a](https://a.example)`" },
    {
      name: "no link with a name in front of its host",
      text: "[a](https://a@b.example)",
      shown: "[a](https://a@b.example)",
    },
    {
      name: "no mention",
      text: "<!channel> <https://a.example|ok>",
      shown: "&lt;!channel&gt; &lt;<https://a.example>|ok&gt;",
    },
    { name: "no other scheme", text: "[a](javascript:alert) slack://x", shown: "[a](javascript:alert) slack://x" },
  ])("is rendered as $name", ({ text, shown }) => {
    expect(renderTemplate(text)).toBe(shown);
    expect(headerText(text)).toBe(shown);
  });

  it("has inline code for a block where there is one line", () => {
    const text = `Run\n${FENCE}\nbao status\n${FENCE}\n[now](https://a.example/)`;
    expect(runLine(bookWith({ say: text }), text, 100)).toBe("Run `bao status` <https://a.example/|now>");
  });

  it("is rendered the same way wherever a run shows it", () => {
    const text = "see [the wiki](https://wiki.example/)";
    const book = bookWith({ say: text }, { manual: text });
    const before: readonly RunEvent[] = [
      { ...started("R1"), runbook: book.runbook } as RunEvent,
      { type: "StepStarted", at: T0, step: "s0", title: "Tell" },
      { type: "StepSucceeded", at: T0, step: "s0", result: {}, text, by: undefined },
      { type: "StepStarted", at: T0, step: "s1", title: "Do" },
    ];
    const lasts: readonly RunEvent[] = [
      { type: "ManualBegun", at: T0, step: "s1", text, commands: [], watch: undefined },
      { type: "AskBegun", at: T0, step: "s1", text, answer: { type: "bool" } },
      { type: "RunFinished", at: T0, result: "stopped", text: `Dry run. ${text}`, by: undefined },
    ];
    for (const last of lasts) {
      const shown = render([...before, last]).messages.map(({ blocks }) => JSON.stringify(blocks));
      expect(shown.join().match(/<https:\/\/wiki.example\/\|the wiki>/gu)).toHaveLength(2);
    }
  });
});

describe("a value that was filled in", () => {
  it.each([
    {
      name: "stands inside the author's block",
      template: `${FENCE}\n\${v}\n${FENCE}`,
      value: '[{"id": "a"}]',
      shown: `${FENCE}\n[{"id": "a"}]\n${FENCE}`,
    },
    {
      name: "stands in the path of the author's link",
      template: "[${v}](https://a.example/?n=${v})",
      value: "vault 2|>",
      shown: "<https://a.example/?n=vault%202%7C%3E|vault 2¦&gt;>",
    },
    {
      name: "does not choose the host behind a label",
      template: "[wiki](https://${v}/a)",
      value: "b.example",
      shown: "[wiki](<https://b.example/a>)",
    },
    {
      name: "makes no link",
      template: "https://a.example ${v}",
      value: "[ok](https://b.example)",
      shown: "<https://a.example> [ok](https://b.example)",
    },
    {
      name: "opens no block",
      template: "https://a.example ${v}",
      value: `${FENCE}x${FENCE}`,
      shown: "<https://a.example> ʹʹʹxʹʹʹ",
    },
    {
      name: "gives no label to the author's address",
      template: "https://a.example/${v}",
      value: "|ok> <!here",
      shown: "https://a.example/|ok&gt; &lt;!here",
    },
  ])("$name", ({ template, value, shown }) => {
    expect(renderTemplate(template, value)).toBe(shown);
  });

  it("adds no link, block or mention, whatever it is", async () => {
    const template = `\${v}\n${FENCE}\n\${v}\n${FENCE}\n[wiki](https://a.example/) \${v}`;
    const parts = [
      FENCE,
      "`",
      "\n",
      "<!channel>",
      "<@U1>",
      "[",
      "](https://b.example)",
      "https://b.example",
      "\uFFF9",
      `\n${FENCE}\n`,
    ];
    await fc.assert(
      fc.property(fc.array(fc.constantFrom(...parts)), (list) => {
        const shown = renderTemplate(template, list.join(""));
        expect(shown.match(/<[^<>]*>|[<>]/gu)).toEqual(["<https://a.example/|wiki>"]);
        expect(shown.split(FENCE)).toHaveLength(3);
      }),
    );
  });
});
