import { describe, expect, it } from "@jest/globals";
import { checkBlocks, textSum, type Surface } from "../../../src/demo/slack/check/payload.ts";

type Value = Readonly<Record<string, unknown>>;

const plain = (text: string): Value => ({ type: "plain_text", text });
const mrkdwn = (text: string): Value => ({ type: "mrkdwn", text });
const option = (value: string, change: Value = {}): Value => ({ text: plain(value), value, ...change });
const options = (count: number): readonly Value[] => Array.from({ length: count }, (_, index) => option(`v${index}`));
const actions = (...elements: readonly Value[]): Value => ({ type: "actions", elements });
const input = (element: Value): Value => ({
  type: "input",
  label: plain("l"),
  element: { action_id: "a", ...element },
});
const rich = (...elements: readonly Value[]): Value => ({
  type: "rich_text",
  elements: [{ type: "rich_text_section", elements }],
});
const richText = rich({ type: "text", text: "words" });
const task = (change: Value = {}): Value => ({
  type: "task_card",
  task_id: "1",
  title: "t",
  status: "pending",
  ...change,
});
const plan = (...tasks: readonly Value[]): Value => ({ type: "plan", title: "p", tasks });
const image = (change: Value): Value => ({ type: "image", alt_text: "x", ...change });
const divider = { type: "divider" };

type Case = {
  readonly name: string;
  readonly block: Value | readonly Value[];
  readonly says: string;
  readonly on?: Surface;
};

const REFUSED: readonly Case[] = [
  { name: "an unknown field of a block", block: { ...divider, text: "x" }, says: "invalid additional property: text" },
  {
    name: "an unknown field of a button",
    block: actions({ type: "button", action_id: "a", text: plain("x"), icon: "x" }),
    says: "invalid additional property: icon",
  },
  {
    name: "26 elements",
    block: actions(
      ...Array.from({ length: 26 }, (_, index) => ({ type: "button", action_id: `a${index}`, text: plain("x") })),
    ),
    says: "1 to 25",
  },
  {
    name: "an input beside a section",
    block: { type: "section", text: mrkdwn("x"), accessory: { type: "plain_text_input", action_id: "a" } },
    says: "/accessory/type",
  },
  {
    name: "eleven checkboxes",
    block: input({ type: "checkboxes", options: options(11) }),
    says: "1 to 10",
    on: "modal",
  },
  {
    name: "an option text of 76 characters",
    block: actions({ type: "static_select", options: [option("x".repeat(76))] }),
    says: "less than 76",
  },
  {
    name: "a description of 76 characters",
    block: actions({ type: "static_select", options: [option("x", { description: plain("x".repeat(76)) })] }),
    says: "/description",
  },
  {
    name: "options and groups together",
    block: actions({
      type: "static_select",
      options: options(1),
      option_groups: [{ label: plain("g"), options: options(1) }],
    }),
    says: "either options or option_groups",
  },
  {
    name: "neither options nor groups",
    block: actions({ type: "static_select" }),
    says: "either options or option_groups",
  },
  {
    name: "101 groups",
    block: actions({
      type: "static_select",
      option_groups: Array.from({ length: 101 }, (_, index) => ({ label: plain("g"), options: [option(`x${index}`)] })),
    }),
    says: "1 to 100",
  },
  {
    name: "initial options that are none",
    block: input({ type: "checkboxes", options: options(2), initial_options: [option("other")] }),
    on: "modal",
    says: "initial_option",
  },
  {
    name: "a formatted option in a select",
    block: actions({ type: "static_select", options: [{ text: mrkdwn("x"), value: "x" }] }),
    says: "plain_text",
  },
  {
    name: "a placeholder of 151 characters",
    block: actions({ type: "external_select", placeholder: plain("x".repeat(151)) }),
    says: "/placeholder",
  },
  {
    name: "options of an external select",
    block: actions({ type: "external_select", options: options(1) }),
    says: "invalid additional property: options",
  },
  {
    name: "a confirmation without a way back",
    block: actions({
      type: "button",
      text: plain("x"),
      confirm: { title: plain("t"), text: plain("t"), confirm: plain("y") },
    }),
    says: "/confirm/deny",
  },
  {
    name: "a confirmation's button of 31 characters",
    block: actions({
      type: "button",
      text: plain("x"),
      confirm: { title: plain("t"), text: plain("t"), confirm: plain("y".repeat(31)), deny: plain("n") },
    }),
    says: "less than 31",
  },
  { name: "a status that is none", block: plan(task({ status: "completed" })), says: "/tasks/0/status" },
  {
    name: "a task without an id",
    block: plan(task({ task_id: undefined })),
    says: "/task_id: is missing",
  },
  { name: "an output that is no rich text", block: plan(task({ output: mrkdwn("x") })), says: "/output" },
  { name: "two tasks of one id", block: plan(task(), task()), says: "task_id is not unique" },
  { name: "a plan in a Home", block: plan(task()), says: "not taken in a home", on: "home" },
  { name: "a plan in a modal", block: plan(task()), says: "not taken in a modal", on: "modal" },
  {
    name: "a picture without words",
    block: { type: "image", slack_file: { id: "F012345678" } },
    says: "/alt_text: is missing",
  },
  { name: "a picture from nowhere", block: image({}), says: "/slack_file: is missing" },
  { name: "a file id in another form", block: image({ slack_file: { id: "f1" } }), says: "must be a file id" },
  {
    name: "an empty text in rich text",
    block: plan(task({ output: rich({ type: "text", text: "" }) })),
    says: "more than 0",
  },
  {
    name: "an unknown part of rich text",
    block: plan(task({ output: rich({ type: "hologram" }) })),
    says: "unsupported rich text",
  },
  { name: "a file block", block: { type: "file", source: "remote", external_id: "x" }, says: "unsupported block" },
  { name: "a block that we never send", block: { type: "markdown", text: "x" }, says: "unsupported block" },
  { name: "an element that we never send", block: actions({ type: "datepicker" }), says: "unsupported element" },
  { name: "a video", block: { type: "video" }, says: "unsupported block" },
  {
    name: "a label of 2,001 characters",
    block: { ...input({ type: "plain_text_input" }), label: plain("x".repeat(2001)) },
    says: "/label",
    on: "modal",
  },
  {
    name: "a button as input",
    block: input({ type: "button", text: plain("x") }),
    says: "unsupported element",
    on: "modal",
  },
  {
    name: "a text of 3,001 characters to type",
    block: input({ type: "plain_text_input", max_length: 3001 }),
    says: "1 to 3000",
    on: "modal",
  },
  {
    name: "a number input that does not say which numbers",
    block: input({ type: "number_input" }),
    says: "is_decimal_allowed: is missing",
    on: "modal",
  },
];

const TAKEN: readonly Omit<Case, "says">[] = [
  {
    name: "a whole plan",
    block: plan(task({ output: richText, status: "complete" })),
  },
  {
    name: "a picture of ours that was not looked up",
    block: image({ slack_file: { id: "F012345678" } }),
    on: "home",
  },
  {
    name: "every kind of choice",
    block: [
      input({ type: "checkboxes", options: [option("x", { description: plain("y") })] }),
      actions({ type: "external_select", action_id: "c", min_query_length: 0 }),
    ],
    on: "home",
  },
  {
    name: "groups of options",
    block: actions({
      type: "static_select",
      option_groups: [{ label: plain("g"), options: options(100) }],
      initial_option: option("v7"),
    }),
  },
  {
    name: "a text to type",
    block: input({
      type: "plain_text_input",
      multiline: true,
      max_length: 3000,
      initial_value: "x",
    }),
    on: "modal",
  },
  { name: "an input on the Home", block: input({ type: "plain_text_input" }), on: "home" },
];

const listOf = (block: Value | readonly Value[]): readonly unknown[] => (Array.isArray(block) ? block : [block]);

describe("what slack refuses of each kind of block", () => {
  it.each(REFUSED)("is $name", ({ block, says, on = "message" }) => {
    expect(checkBlocks(listOf(block), on).join("\n")).toContain(says);
  });

  it.each(TAKEN)("is not $name", ({ block, on = "message" }) => {
    expect(checkBlocks(listOf(block), on)).toEqual([]);
  });

  it("is an image that was not uploaded, is not ready or is not an image", () => {
    const held = {
      title: "t",
      bytes: new Uint8Array(),
      channels: [],
      threadTs: undefined,
      snippetType: undefined,
      altText: undefined,
    };
    const files = [
      { ...held, id: "F0READY001", name: "a.png", ready: true },
      { ...held, id: "F0NOTREADY", name: "b.png", ready: false },
      { ...held, id: "F0TEXT0001", name: "c.txt", ready: true },
    ];
    const problems = (id: string): readonly string[] =>
      checkBlocks([image({ slack_file: { id } })], "message", { files });
    expect(problems("F0READY001")).toEqual([]);
    for (const id of ["F0NOTREADY", "F0TEXT0001", "F0NOBODY01"])
      expect(problems(id)).toEqual(["/blocks/0/slack_file: invalid slack file"]);
  });

  it("counts the titles of plans and tasks as text", () => {
    expect(textSum([plan(task())])).toBe(2);
  });
});
