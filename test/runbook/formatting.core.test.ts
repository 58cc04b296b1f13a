import { describe, expect, it } from "@jest/globals";
import * as fc from "fast-check";
import { parsers } from "prettier/plugins/markdown";
import { renderTerminalText as renderForTerminal } from "../../src/cli/run/render-text.ts";
import { formatFilled, formatRunText } from "../../src/runbook/format-filled.ts";
import type { FormattedText } from "../../src/runbook/formatting.ts";
import { Runbook } from "../../src/runbook/schema.ts";
import { flowOf } from "../../src/runs/engine/flow.ts";
import { renderCell, renderMarkdown as renderForMarkdown } from "../../src/runs/export/render-markdown.ts";
import { renderText as renderForSlack } from "../../src/slack/render/runbook-text.ts";
import { runbookStepsPage } from "../../src/web/pages/runbook-flow.ts";
import { prose } from "../../src/web/pages/text.ts";
import { runbook } from "../slack/timeline.ts";

const FENCE = "```";
const bold = (text: string) => `\u001B[1m${text}\u001B[22m`;
const cyan = (text: string) => `\u001B[36m${text}\u001B[39m`;

function renderAll(text: FormattedText) {
  return {
    slack: renderForSlack(text),
    piped: renderForTerminal(text, { indent: "", styled: false }).join("\n"),
    terminal: renderForTerminal(text, { indent: "", styled: true }).join("\n"),
    web: prose(text).text,
    markdown: renderForMarkdown(text),
  };
}

/** The sentences as a run stores them, with `value` for every `${v}`. */
function said(sentences: readonly string[], value = ""): FormattedText {
  return formatFilled(sentences.join(" ").split("${v}").join(value), sentences);
}

describe("Slack, the terminal, the web page and the export", () => {
  // Slack and piped output show a text as it was typed, unless a row says otherwise.
  it.each([
    {
      name: "paragraphs and their lines",
      text: "one\ntwo\n\nthree",
      terminal: "one\ntwo\n\nthree",
      web: "<p>one<br />two</p><p>three</p>",
      markdown: "one<br>\ntwo\n\nthree",
    },
    {
      name: "lists",
      text: "So:\n- one\n  goes on\n- two\n3. three",
      terminal: "So:\n- one\n  goes on\n- two\n3. three",
      web: '<p>So:</p><ul><li>one<br />  goes on</li><li>two</li></ul><ol start="3"><li>three</li></ol>',
      markdown: "So:\n\n- one<br>\n  goes on\n- two\n\n3. three",
    },
    {
      name: "bold and code",
      text: "- *Clock:* `a*b*` is *`very` late*",
      terminal: `- ${bold("Clock:")} ${cyan("a*b*")} is ${bold(`${cyan("very")} late`)}`,
      web: "<ul><li><b>Clock:</b> <code>a*b*</code> is <b><code>very</code> late</b></li></ul>",
      markdown: "- **Clock:** `a*b*` is **`very` late**",
    },
    {
      name: "stars that mark nothing",
      text: "# 2 * 3 on kv/*,sys/*",
      terminal: "# 2 * 3 on kv/*,sys/*",
      web: "<p># 2 * 3 on kv/*,sys/*</p>",
      markdown: String.raw`\# 2 \* 3 on kv/\*,sys/\*`,
    },
    {
      name: "a block of code, without the indentation of its backticks",
      text: `1. Write:\n   ${FENCE}json\n   [\n     *1*\n   ]\n   ${FENCE}\n2. Go.`,
      slack: `1. Write:\n${FENCE}\n[\n  *1*\n]\n${FENCE}\n2. Go.`,
      piped: `1. Write:\n${FENCE}json\n[\n  *1*\n]\n${FENCE}\n2. Go.`,
      terminal: `1. Write:\n\n${cyan("[")}\n${cyan("  *1*")}\n${cyan("]")}\n\n2. Go.`,
      web: '<ol start="1"><li>Write:</li></ol><pre>[\n  *1*\n]</pre><ol start="2"><li>Go.</li></ol>',
      markdown: `1. Write:\n\n${FENCE}json\n[\n  *1*\n]\n${FENCE}\n\n2. Go.`,
    },
    {
      name: "a link",
      text: "See [the wiki](https://wiki.example/a).",
      slack: "See <https://wiki.example/a|the wiki>.",
      terminal: "See the wiki (https://wiki.example/a).",
      web: '<p>See <a href="https://wiki.example/a" rel="noreferrer">the wiki</a>.</p>',
      markdown: "See [the wiki](https://wiki.example/a).",
    },
    {
      name: "an address",
      text: "See https://wiki.example/a.",
      slack: "See <https://wiki.example/a>.",
      terminal: "See https://wiki.example/a.",
      web: '<p>See <a href="https://wiki.example/a" rel="noreferrer">https://wiki.example/a</a>.</p>',
      markdown: "See <https://wiki.example/a>.",
    },
    {
      name: "no link that is not http or https, and no markup of their own",
      text: "[a](javascript:b) <i> @here",
      slack: "[a](javascript:b) &lt;i&gt; @here",
      terminal: "[a](javascript:b) <i> @here",
      web: "<p>[a](javascript:b) &lt;i&gt; @here</p>",
      markdown: "\\[a\\](javascript:b) &lt;i&gt; `@here`",
    },
  ])("render $name", ({ name: _name, text, ...rendered }) => {
    expect(renderAll(said([text]))).toEqual({ slack: text, piped: text, ...rendered });
  });

  it("leave a block at the margin of the terminal, so that it can be copied", () => {
    const text = said([`Write:\n${FENCE}\n\${v}\n${FENCE}`], "a:\n  b: 1");
    const lines = renderForTerminal(text, { indent: "    ", styled: false });
    expect(lines).toEqual(["    Write:", `    ${FENCE}`, "a:", "  b: 1", `    ${FENCE}`]);
  });

  it("keep a block inside its cell of the export's table", () => {
    expect(renderCell(said([`Run:\n${FENCE}\na | b\n  c\n${FENCE}`]))).toBe("Run:<br><pre>`a \\| b`<br>`  c`</pre>");
  });

  it("show no secret, even if an invisible character splits it", () => {
    const rendered = JSON.stringify(renderAll(said(["`${v}` https://a.example/${v}"], `hvs.\u200B${"a".repeat(24)}`)));
    expect(rendered).not.toContain("aaaa");
  });
});

describe("a text of several sentences", () => {
  const sentences = [
    "See [${v}](https://a.example/?node=${v}).",
    "See the disk of ${v} at https://b.example/${v}",
    "${v} is late: https://c.example/${v}.",
    `Write:\n${FENCE}\n\${v}\n${FENCE}`,
  ];

  it.each([
    {
      name: "has the links of each",
      text: "See [n.1](https://a.example/?node=n.1). See the disk of n.1 at https://b.example/n.1 n.1 is late: https://c.example/n.1.",
      shown:
        "See <https://a.example/?node=n.1|n.1>. See the disk of n.1 at <https://b.example/n.1> n.1 is late: <https://c.example/n.1>.",
    },
    {
      name: "may leave some out and have the others in any order, as a table of causes does",
      text: "- *Clock:* n is late: https://c.example/n.\n- Disk: See the disk of n at https://b.example/n",
      shown: "- *Clock:* n is late: <https://c.example/n>.\n- Disk: See the disk of n at <https://b.example/n>",
    },
    {
      name: "may stand between the engine's words",
      text: `A human: Write:\n${FENCE}\nx\n${FENCE}\n$ curl https://d.example`,
      shown: `A human: Write:\n${FENCE}\nx\n${FENCE}\n$ curl https://d.example`,
    },
  ])("$name", ({ text, shown }) => {
    expect(renderForSlack(formatFilled(text, sentences))).toBe(shown);
  });

  it("may have the same sentence twice", () => {
    const block = `${FENCE}\n\${v}\n${FENCE}\n`;
    expect(prose(said([block, block], "x")).text).toBe("<pre>x</pre><pre>x</pre>");
  });
});

describe("the author's address", () => {
  const text = [{ when: "true", say: "No." }, { else: "See\nhttps://a.example/${v}" }];
  const stored = "See\nhttps://a.example/n";
  const check = { check: "vault.health" };

  function rendered(step: object, shown: string, path = "own"): string {
    const steps = [
      { id: "own", ...step },
      { id: "other", say: "Hello." },
    ];
    return renderForSlack(formatRunText({ runbook: Runbook.parse({ ...runbook, steps }), included: {} }, shown, path));
  }

  it.each([
    { name: "say", step: { say: text } },
    { name: "manual", step: { manual: text } },
    { name: "ask", step: { ask: text, answer: { type: "bool" } } },
    { name: "shows", step: { ...check, shows: text } },
    { name: "shows no", step: { ...check, shows: { yes: "Yes.", no: text } } },
    { name: "shows both", step: { ...check, shows: { both: text } } },
    { name: "shows of an action", step: { do: "vault.step-down", shows: text } },
    { name: "otherwise", step: { ...check, otherwise: { say: text } } },
    { name: "progress", step: { wait: "vault.health", until: "true", progress: text } },
    { name: "progress of a watch", step: { manual: "Do.", watch: { ...check, until: "true", progress: text } } },
    { name: "none", step: { causes: { Disk: ["Fine."] }, none: text } },
  ])("is a link in $name", ({ step }) => {
    expect(rendered(step, stored)).toBe("See\n<https://a.example/n>");
  });

  it("is a link in a row of causes, which is one line and may be bold", () => {
    const step = { causes: { Disk: text }, none: "None." };
    expect(rendered(step, "- *Disk: See https://a.example/n*")).toBe("- *Disk: See <https://a.example/n>*");
  });

  it("is no link where a value of another step quotes it", () => {
    expect(rendered({ say: text }, stored, "other")).toBe(stored);
  });

  it("is the only link in a runbook's preview, whatever input the page was opened with", () => {
    const steps = [{ id: "own", say: "${inputs.node}: see [the wiki](https://a.example/)" }];
    const book = { runbook: Runbook.parse({ ...runbook, steps }), included: {} };
    const page = runbookStepsPage(
      book.runbook,
      flowOf(book, { checks: new Map(), actions: new Map() }, { node: "[ok](https://b.example)" }),
    ).body.text;
    expect(page).toContain("[ok](https://b.example)");
    expect(page.match(/href="[^"]*"/gu)).toEqual([`href="/runbooks/${runbook.id}"`, 'href="https://a.example/"']);
  });
});

type MarkdownNode = { type: string; url?: string; value?: string; children?: MarkdownNode[] };

/** Reads Markdown with Prettier's parser, which knows GitHub's tables and bare addresses. */
async function nodesOf(markdown: string): Promise<readonly MarkdownNode[]> {
  const flat = (node: MarkdownNode): MarkdownNode[] => [node, ...(node.children ?? []).flatMap(flat)];
  return flat((await parsers.markdown.parse(markdown, {} as never)) as MarkdownNode);
}

describe("a hostile value", () => {
  const sentences = [
    "${v}[wiki](https://a.example/)${v}",
    "`${v}` is *${v}*.",
    `Write:\n${FENCE}\n\${v}\n${FENCE}\n\${v}`,
    "Then [ask ${v}](https://a.example/?q=${v}) us.",
  ];
  const signs = [
    ...Array.from("`*_\\|![]()<>\"'&#-= \n\r\uFFF9\uFFFA\uFFFB"),
    FENCE,
    `\n${FENCE}\n`,
    "~~~",
    "\n\n    ",
  ];
  const attacks = ["<!channel>", "<@U1>", "@here", "<script>", "\u001B[2J", "\u001B]8;;", "\u009B", "\n1. ", "x"];
  const addresses = ["https://b.example", "](https://b.example)", "www.b.example", "a@-b.example", "[x]: //b.example"];
  const values = fc.string({ unit: fc.constantFrom(...signs, ...attacks, ...addresses), maxLength: 8 });
  const texts = values.map((value) => said(sentences, value));
  const runs = { seed: 39, numRuns: 500 };
  const isAuthors = expect.stringMatching(/^https:\/\/a\.example\//u);

  it("adds no link, block or mention in Slack", async () => {
    const holds = (text: FormattedText) => {
      const { slack } = renderAll(text);
      expect(slack.match(/<[^<>]*>|[<>]/gu)?.map((link) => link.slice(1))).toEqual([isAuthors, isAuthors]);
      expect(slack.split(FENCE)).toHaveLength(3);
    };
    await fc.assert(fc.property(texts, holds), runs);
  });

  it("adds no link, block or tag on the web page", async () => {
    const holds = (text: FormattedText) => {
      const { web } = renderAll(text);
      expect([...web.matchAll(/<a href="([^"]*)"/gu)].map(([, address]) => address)).toEqual([isAuthors, isAuthors]);
      expect(web.split("<pre>")).toHaveLength(2);
      const own = /<\/?(?:p|ul|ol|li|pre|code|b|br|a)(?: start="\d+"| href="[^"<>]*" rel="noreferrer"| \/)?>/gu;
      expect(web.replaceAll(own, "")).not.toMatch(/[<>"]/u);
    };
    await fc.assert(fc.property(texts, holds), runs);
  });

  it("sends no control character to the terminal", async () => {
    const holds = (text: FormattedText) => {
      const { piped, terminal } = renderAll(text);
      expect(piped).not.toMatch(/(?!\n)\p{Cc}/u);
      expect(terminal.replaceAll(/\p{Cc}\[(?:1|22|36|39)m/gu, "")).not.toMatch(/(?!\n)\p{Cc}/u);
    };
    await fc.assert(fc.property(texts, holds), runs);
  });

  it("adds no link, block, mention, heading or cell in the export", async () => {
    const own = "root paragraph list listItem text strong inlineCode code link html table tableRow tableCell";
    const holds = async (text: FormattedText) => {
      const nodes = await nodesOf(`${renderForMarkdown(text)}\n\n| a | b |\n| - | - |\n| ${renderCell(text)} | end |`);
      const all = (wanted: string) => nodes.filter(({ type }) => type === wanted);
      expect(nodes.filter(({ type }) => !own.split(" ").includes(type))).toEqual([]);
      expect(all("link").map(({ url }) => url)).toEqual([isAuthors, isAuthors, isAuthors, isAuthors]);
      expect([all("code").length, all("tableCell").length]).toEqual([1, 4]);
      expect(all("html").filter(({ value = "" }) => !/^<(?:br|\/?pre)>$/u.test(value))).toEqual([]);
      expect(all("text").filter(({ value = "" }) => /@\w/u.test(value))).toEqual([]);
    };
    await fc.assert(fc.property(texts, holds), { ...runs, numRuns: 300 });
  });
});
