import { writeFile } from "node:fs/promises";
import { afterAll, afterEach, beforeAll, describe, expect, it, jest } from "@jest/globals";
import { stringify } from "yaml";
import { renderRun } from "../../../src/cli/run/render-run.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import type { OpenRun } from "../../../src/runs/engine/run.ts";
import { viewRun } from "../../../src/runs/engine/view.ts";
import { BUTTONS, MODALS } from "../../../src/slack/actions/registry.ts";
import { FormMetadata } from "../../../src/slack/actions/form.ts";
import { choiceButtons } from "../../../src/slack/render/run-buttons.ts";
import { ACTIONS, BLOCKS, unnumbered } from "../../../src/slack/ids.ts";
import type { SubmitBody } from "../../../src/slack/payloads.ts";
import { call } from "../../cli/captured-io.ts";
import { actor } from "../../runs/engine/run-specification.ts";
import { fakeBot } from "../../slack/fake-bot.ts";
import {
  abortOpenRuns,
  HAND_OVER,
  pageAt,
  post,
  startSignInFixture,
  type SignInFixture,
} from "../../web/sign-in-fixture.ts";

jest.setTimeout(60_000);

const node = "${steps.which.answer}";
const TASK = { manual: "Work on it.", commands: [`work ${node}`] };
const CASES = [
  {
    id: "continue",
    type: "answer",
    value: "continue",
    step: { ...TASK, remedy: { kind: "stop", node, irreversible: "Gone." } },
  },
  { id: "wipe", type: "answer", value: "prod", step: { ...TASK, remedy: { kind: "wipe", node } } },
  { id: "option", type: "answer", value: "yes", step: { ask: "Sure?", answer: { type: "bool" } } },
  { id: "text", type: "answer", value: "words", step: { ask: "Why?", answer: { type: "string" } } },
  { id: "done", type: "confirm-manual", value: "", step: TASK },
  { id: "leave", type: "skip", value: "", step: { ...TASK, labels: { skip: "Later" } } },
  { id: "skip", type: "skip", value: "why", step: { check: "vault.leader", expect: "!result.known" } },
  { id: "retry", type: "retry", value: "", step: { check: "vault.leader", expect: "!result.known" } },
] as const;
type Request = { readonly type: (typeof CASES)[number]["type"]; readonly value: string };

const TOKEN = "the-personal-token-of-bob-with-enough-characters";
const erin = actor("erin");
let fixture: SignInFixture;

beforeAll(async () => {
  const people = [{ name: "bob", oidc: "bob", role: "responder", token: { env: "BOB" } }];
  fixture = await startSignInFixture({ access: { people } }, [], { BOB: TOKEN });
  await writeFile(`${fixture.directory}/token`, TOKEN);
  for (const { id, step } of CASES) {
    const steps = [
      { id: "which", ask: "Which node?", answer: { type: "node" } },
      { id: "work", title: `Work on ${node}`, when: "has(steps.which)", ...step },
      { id: "after", manual: "Tidy up." },
    ];
    await writeFile(`${fixture.directory}/runbooks/${id}.yaml`, stringify({ ...HAND_OVER, id, steps }));
  }
  await post(fixture, "/-/reload", {}, fixture.as("bob"));
});
afterEach(async () => await abortOpenRuns(fixture));
afterAll(async () => await fixture[Symbol.asyncDispose]());

async function waiting(runId: string): Promise<OpenRun> {
  return await waitFor(
    "a prompt",
    async () => {
      const run = (await fixture.app.core.runs.get(runId))?.run;
      return run?.status === "open" && viewRun(run).state === "waiting" ? run : undefined;
    },
    { everyMs: 5 },
  );
}

async function pick(runId: string, value: string): Promise<OpenRun> {
  await fixture.app.core.runs.request({ type: "answer", runId, step: "which", by: erin, value });
  return await waiting(runId);
}

async function start(runbook: string): Promise<OpenRun> {
  const started = await fixture.app.core.runs.start({
    runbook,
    inputs: { cluster: "prod" },
    by: erin,
    origin: { surface: "web" },
  });
  if (!started.ok) throw new Error(started.why);
  return await pick(started.runId, "vault-1");
}

async function changeNode({ id }: OpenRun): Promise<OpenRun> {
  await fixture.app.core.runs.request({ type: "change-answer", runId: id, step: "which", by: erin });
  return await pick(id, "vault-2");
}

type Send = () => Promise<unknown>;

async function hasEffect({ id }: OpenRun, send: Send): Promise<boolean> {
  const before = await fixture.app.core.runs.get(id);
  await send();
  return (await fixture.app.core.runs.get(id))?.version !== before?.version;
}

async function api({ id }: OpenRun, body?: object): Promise<{ readonly prompt?: string }> {
  const headers = { Authorization: `Bearer ${TOKEN}`, "Content-Type": "application/json" };
  const init = body && { method: "POST", body: JSON.stringify(body) };
  return (await (await fetch(`${fixture.app.address}/api/runs/${id}`, { headers, ...init })).json()) as object;
}

async function terminal(args: readonly string[]): Promise<unknown> {
  return await call([...args, "--server", fixture.app.address, "--id-token-file", `${fixture.directory}/token`]);
}

/** Presses a button. If that opens a dialog, the result submits it. */
async function press(button: { readonly action: string; readonly value: string }, value: string): Promise<Send> {
  const bot = fakeBot({ runs: fixture.app.core.runs });
  const { click, form, memory } = bot;
  await BUTTONS[unnumbered(button.action)]?.(bot, click(button.value));
  const typed = { [ACTIONS.input]: { value } };
  const body = {
    view: { state: { values: { [BLOCKS.answer]: typed, [BLOCKS.reason]: typed } } },
  } as unknown as SubmitBody;
  return async () =>
    await MODALS[form() ?? ""]?.(bot, {
      actor: actor("bob"),
      slackId: "U0BOB",
      body,
      metadata: FormMetadata.parse(memory()),
    });
}

const NO_BUTTON = { action: "", value: "" };

/** Bob looks at the run now, and sends his request later. */
const SURFACES = {
  web: async ({ id }, { type, value }) => {
    const page = await pageAt(fixture, `/runs/${id}`, fixture.as("bob"));
    const form = page.split("<form").find((each) => each.includes(`name="type" value="${type}"`)) ?? "";
    const hidden = Object.fromEntries(
      [...form.matchAll(/"hidden" name="(\w+)" value="([^"]*)"/gu)].map((found) => found.slice(1)),
    );
    return async () => await post(fixture, `/runs/${id}`, { value, reason: "why", ...hidden }, fixture.as("bob"));
  },
  api: async (run, { type, value }) => {
    const { prompt } = await api(run);
    return async () => await api(run, { type, step: "work", prompt, value, reason: "why" });
  },
  terminal: async (run, { type, value }) => {
    const printed = renderRun(run)
      .flatMap(({ lines }) => lines)
      .join("\n");
    const [, line = ""] = new RegExp(`sealwatch (${type.replace("-manual", "")} .*)`, "u").exec(printed) ?? [];
    return async () => await terminal(line.replace(/VALUE|CLUSTER_NAME/u, value).split(" "));
  },
  slack:
    async (run, { type, value }) =>
    async () =>
      await (
        await press(choiceButtons(run, type)[0] ?? NO_BUTTON, value)
      )(),
} satisfies Record<string, (run: OpenRun, request: Request) => Promise<Send>>;

describe.each(Object.entries(SURFACES))("a request by %s", (_name, viewAsBob) => {
  it.each([...CASES])("applies only to the node that it showed: $id", async (request) => {
    const first = await start(request.id);
    const stale = await viewAsBob(first, request);
    const run = await changeNode(first);
    const fresh = await viewAsBob(run, request);
    await fixture.app.core.runs.request({ type: "note", runId: run.id, by: erin, text: "A note outdates nothing." });

    expect(await hasEffect(run, stale)).toBe(false);
    expect(await hasEffect(run, fresh)).toBe(true);
    expect(await hasEffect(await waiting(run.id), fresh)).toBe(false);
  });

  it.each(["continue", "staging", "PROD"])("does not show a wipe for the answer %s", async (value) => {
    const run = await start("wipe");

    expect(await hasEffect(run, await viewAsBob(run, { type: "answer", value }))).toBe(false);
  });
});

describe("a dialog that was open while the answer changed", () => {
  it.each(CASES.filter(({ id }) => ["wipe", "text", "skip"].includes(id)))(
    "is refused: $id",
    async ({ id, type, value }) => {
      const first = await start(id);
      const submit = await press(choiceButtons(first, type)[0] ?? NO_BUTTON, value);

      expect(await hasEffect(await changeNode(first), submit)).toBe(false);
    },
  );
});

describe("a request without a prompt", () => {
  it.each<[string, (run: OpenRun) => Promise<unknown>]>([
    ["the API", async (run) => await api(run, { type: "confirm-manual", step: "work" })],
    ["a terminal", async ({ id }) => await terminal(["confirm", id])],
  ])("works by %s, unless another person has changed the answer", async (_name, send) => {
    const [unchanged, changed] = [await start("done"), await changeNode(await start("done"))];

    expect(await hasEffect(unchanged, async () => await send(unchanged))).toBe(true);
    expect(await hasEffect(changed, async () => await send(changed))).toBe(false);
  });

  it("works in a terminal if another person gave the same answer again", async () => {
    const { id } = await start("option");
    await fixture.app.core.runs.request({ type: "change-answer", runId: id, step: "which", by: erin });

    expect(await hasEffect(await pick(id, "vault-1"), async () => await terminal(["answer", id, "yes"]))).toBe(true);
  });

  it("works for a script that changes its answer and continues at a wipe in its own runbook", async () => {
    const run = await start("wipe");
    await terminal(["change-answer", run.id]);
    await terminal(["answer", run.id, "vault-2"]);

    expect(await hasEffect(await waiting(run.id), async () => await terminal(["answer", run.id, "continue"]))).toBe(
      true,
    );
  });

  it("is refused from Slack, whose buttons always have one", async () => {
    const run = await start("done");
    const pressDone = async () => await press({ action: ACTIONS.manualDone, value: `${run.id}:work` }, "");

    expect(await hasEffect(run, pressDone)).toBe(false);
  });
});
