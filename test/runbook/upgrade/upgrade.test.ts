import { describe, expect, it } from "@jest/globals";
import { parse } from "yaml";
import { upgradeRunbook } from "../../../src/runbook/upgrade/upgrade.ts";
import { countConditionsInTexts } from "./count-conditions.ts";
import { runbookWith } from "./runbook-with.ts";

type Step = Readonly<Record<string, unknown>>;

const SITUATION = { id: "situation", check: "vault.cluster-nodes" };

function sourceOf(...steps: readonly Step[]): string {
  return runbookWith(steps.map((step) => `  - ${JSON.stringify(step)}`).join("\n"));
}

/** The step after the upgrade. It follows a step that reports the product. */
function upgraded(step: Step): Step {
  const { text } = upgradeRunbook("one.yaml", sourceOf(SITUATION, step));
  return (parse(text) as { steps: Step[] }).steps[1] ?? {};
}

describe("the upgrade of a text", () => {
  it.each<readonly [string, string, unknown]>([
    [
      "gives a sentence of its own a when, and leaves its neighbours alone",
      'Look. Wait. ${a ? "Sealed: " + names.join(", ") + ". " : ""}Go on.',
      ["Look. Wait.", { when: "a", say: "Sealed: ${names}." }, "Go on."],
    ],
    [
      "turns alternatives into elseWhen and else",
      '${a ? "One." : n > 1 ? string(n) + " more." : "None."}',
      [{ when: "a", say: "One." }, { elseWhen: "n > 1", say: "${n} more." }, { else: "None." }],
    ],
    [
      "repeats a sentence with a condition in its middle",
      'It ${a ? "answers" : "is silent"} now. Go on.',
      [{ when: "a", say: "It answers now." }, { else: "It is silent now." }, "Go on."],
    ],
    [
      "joins nested conditions, with brackets where they are needed",
      '${a || b ? "Up" + (c ? ", and well." : ".") : "Down."}',
      [{ when: "(a || b) && c", say: "Up, and well." }, { elseWhen: "a || b", say: "Up." }, { else: "Down." }],
    ],
    [
      "negates a condition as a person would",
      '${l.size() == 0 ? "" : "Some."} ${!a ? "" : "A."} ${n + 1 < 2 ? "" : "Many."} ${a && b ? "" : "Not both."}',
      [
        { when: "l.size() > 0", say: "Some." },
        { when: "a", say: "A." },
        { when: "n + 1 >= 2", say: "Many." },
        { when: "!(a && b)", say: "Not both." },
      ],
    ],
    [
      "asks a condition once, although the sentence has it twice",
      '${a ? "It" : "They"} ${a ? "is" : "are"} lost.',
      [{ when: "a", say: "It is lost." }, { else: "They are lost." }],
    ],
    [
      "says once what both branches begin with",
      'It is open${a ? ". Be quick" : ""}.',
      ["It is open.", { when: "a", say: "Be quick." }],
    ],
    [
      "keeps an item of a list and a block of code whole",
      'Do this:\n1. Stop it. ${a ? "Wait." : "Go."}\n```\nx. ${b ? "y" : "z"}\n```\nDone.',
      [
        "Do this:\n",
        { when: "a", say: "1. Stop it. Wait.\n" },
        { else: "1. Stop it. Go.\n" },
        { when: "b", say: "```\nx. y\n```\n" },
        { else: "```\nx. z\n```\n" },
        "Done.",
      ],
    ],
    [
      "does not take the sum of numbers or lists for a text",
      '${a ? string(n + 1) + (l + m).join(", ") + l.join("; ") : ""}',
      [{ when: "a", say: '${n + 1}${l + m}${l.join("; ")}' }],
    ],
    [
      "keeps dollar signs from becoming expressions",
      '${a ? "${HOME} costs $" + string(n) : ""}',
      [{ when: "a", say: '$${HOME} costs ${"$"}${n}' }],
    ],
    ["counts", '${n} ${n == 1 ? "lease" : "leases"}.', '${count(n, "lease")}.'],
    ["counts with an ending", '${l.size()} node${l.size() != 1 ? "s" : ""}.', '${count(l.size(), "node")}.'],
    [
      "counts with a plural of its own",
      '${n} ${n == 1 ? "node is" : "nodes are"}',
      '${count(n, "node is", "nodes are")}',
    ],
    [
      "does not count where the number is another one",
      '${m} ${n == 1 ? "lease" : "leases"}',
      [{ when: "n == 1", say: "${m} lease" }, { else: "${m} leases" }],
    ],
    [
      "names the program and the service",
      '${steps.situation.product == "openbao" ? "bao" : "vault"} ${steps.situation.product == "vault" ? "vault" : "openbao"}',
      "${program} ${service}",
    ],
    [
      "does not take an input for the cluster's product",
      '${inputs.product == "openbao" ? "bao" : "vault"}',
      [{ when: 'inputs.product == "openbao"', say: "bao" }, { else: "vault" }],
    ],
    ["leaves a text without a condition as it is", '${names.join(", ")}? Yes: no.', '${names.join(", ")}? Yes: no.'],
  ])("%s", (_title, say, expected) => {
    expect(upgraded({ id: "x", say })["say"]).toEqual(expected);
  });

  it("does not use a built-in name that a loop's item hides", () => {
    const say = '${steps.situation.product == "openbao" ? "openbao" : "vault"}';
    expect(upgraded({ id: "x", forEach: "[1]", as: "service", steps: [{ id: "y", say }] })["steps"]).toEqual([
      { id: "y", say: [{ when: 'steps.situation.product == "openbao"', say: "openbao" }, { else: "vault" }] },
    ]);
  });

  it("splits a shows that branches on expect into yes and no", () => {
    const step = { id: "x", expect: "!result.known", shows: '${result.known ? "It leads" : "Nobody leads"}.' };
    expect(upgraded(step)["shows"]).toEqual({ yes: "Nobody leads.", no: "It leads." });
  });

  it("puts it under both if the outcome does not settle its conditions", () => {
    const step = { id: "x", expect: "a && b", shows: '${a ? "Up." : "Down."} ${b ? "" : "Slow."}' };
    expect(upgraded(step)["shows"]).toEqual({
      both: [{ when: "a", say: "Up." }, { else: "Down." }, { when: "!b", say: "Slow." }],
    });
  });

  it("gives each version of a command a when, and keeps every value one argument", () => {
    const commands = ["first", 'login ${a ? "ROOT_TOKEN" : "two words"} ${b ? "x" + word : word}', "last"];
    expect(upgraded({ id: "x", manual: "Do it.", commands })["commands"]).toEqual([
      "first",
      { when: "a && b", run: 'login ROOT_TOKEN ${"x" + word}' },
      { elseWhen: "a", run: "login ROOT_TOKEN ${word}" },
      { elseWhen: "b", run: 'login ${"two words"} ${"x" + word}' },
      { else: 'login ${"two words"} ${word}' },
      "last",
    ]);
  });
});

describe("what the upgrade cannot translate", () => {
  const CHOICE = '${a ? "x" : "y"}';
  const row = (length: number, write: (index: number) => string): string[] =>
    Array.from({ length }, (_, at) => write(at));

  it.each<readonly [string, Step, string]>([
    ["a title", { title: CHOICE }, "a title cannot be a list"],
    ["a condition inside a calculation", { say: '${l.map(i, i ? "x" : "y")}' }, "part of a calculation"],
    ["a sentence in a list", { say: [{ when: "b", say: CHOICE }] }, "in a list already"],
    ["a shows that may be true of one outcome only", { expect: "b", shows: CHOICE }, 'put it under "both"'],
    ["a broken expression", { say: `${CHOICE} \${a +}` }, "does not parse"],
    [
      "four conditions in one sentence",
      { say: row(4, (at) => `\${c${at} ? "x" : "y"}`).join(" ") },
      "more than 8 times",
    ],
    ["sixty conditions in one sentence", { say: row(60, (at) => `\${c${at} ? "x" : "x"}`).join(" ") }, "more than 8"],
    ["too many sentences", { say: row(26, (at) => `\${c${at} ? "X." : "Y."}`).join(" ") }, "more than 50 sentences"],
    ["too many commands", { commands: [...row(19, String), CHOICE] }, "20 commands"],
  ])("stays and is named with its line: %s", (_title, step, why) => {
    const source = sourceOf({ id: "x", ...step });
    const { text, left } = upgradeRunbook("one.yaml", source);
    expect(text).toBe(source);
    expect(left.after).toMatchObject([{ file: "one.yaml", line: 15, message: expect.stringContaining(why) }]);
  });

  it("stays if other places may use it through an anchor", () => {
    const source = runbookWith(`  - id: x\n    say: &both '${CHOICE}'\n  - { id: y, title: *both, say: hello }`);
    expect(upgradeRunbook("one.yaml", source)).toMatchObject({ text: source, left: { after: [{ line: 16 }] } });
  });

  it("is named at its line before and after the upgrade", () => {
    const source = runbookWith(`  - id: x\n    say: '${CHOICE}'\n  - id: y\n    title: '${CHOICE}'`);
    expect(upgradeRunbook("one.yaml", source).left).toMatchObject({ before: [{ line: 18 }], after: [{ line: 21 }] });
  });
});

describe("the file after an upgrade", () => {
  const before = `  # about the step
  -   id:    x   # odd spaces stay
      manual: >- # beside the header
        It \${a ? "answers"
        : "is silent"}.

      # above the commands
      commands:
      - 'stop \${a ? "one" : "all"}' # beside a command
      # between commands
      - "start"
  - id: y
    say: # before the text
      '\${a ? "Up." : ""}' # behind the text`;
  const after = `  # about the step
  -   id:    x   # odd spaces stay
      manual: # beside the header
        - when: a
          say: It answers.
        - else: It is silent.

      # above the commands
      commands:
      - when: a # beside a command
        run: stop one
      - else: stop all
      # between commands
      - "start"
  - id: y
    # before the text
    say: # behind the text
      - when: a
        say: Up.`;

  it("has every comment, and every other line as it was", () => {
    expect(upgradeRunbook("one.yaml", runbookWith(before)).text).toBe(runbookWith(after));
  });

  it("has the line ends that it had, and no last one if it had none", () => {
    const windows = (steps: string): string => runbookWith(steps).trimEnd().replaceAll("\n", "\r\n");
    expect(upgradeRunbook("one.yaml", windows(before)).text).toBe(windows(after));
  });

  it("does not take an indented comment into a long text", () => {
    const long = "word ".repeat(30).trim();
    const source = runbookWith(`  - id: x\n    say: '\${a ? "${long}" : ""}'\n            # a comment`);
    const { text } = upgradeRunbook("one.yaml", source);
    expect(parse(text)).toMatchObject({ steps: [{ say: [{ when: "a", say: long }] }] });
    expect(text).toContain("\n            # a comment\n");
  });
});

describe("countConditionsInTexts", () => {
  it("counts them in all that people read, also in lists, loops and onCancel, and not in values or conditions", () => {
    const one = '${a ? "x" : "y"}';
    const steps = [
      { id: "a", title: one, when: "a ? b : c", with: { say: one }, shows: { no: [one] }, otherwise: { say: one } },
      { id: "b", manual: 'Why? ${"a ? b : c"}', commands: [{ when: "a", run: one }], watch: { progress: one } },
      { id: "c", forEach: "[1]", steps: [{ id: "d", ask: '${a ? "x" : b ? "y" : "z"}' }] },
      { id: "e", causes: { Disk: [{ when: "a", cause: one }, { else: one }] }, none: one },
    ];
    expect(countConditionsInTexts(`${sourceOf(...steps)}onCancel: { steps: [{ id: f, say: '${one}' }] }`)).toBe(11);
  });
});
