import { describe, expect, it } from "@jest/globals";
import type { Click } from "../../../src/slack/actions/button.ts";
import { startRunModal } from "../../../src/slack/actions/start-form.ts";
import { changeCluster, pickRunbook } from "../../../src/slack/actions/start-run.ts";
import { BLOCKS, VIEWS } from "../../../src/slack/ids.ts";
import { catalogOf, fakeBot } from "../fake-bot.ts";
import { identify } from "../memory.ts";
import { runbook } from "../timeline.ts";

const location = { channel: "C1", threadTs: undefined };

const click = (change: Partial<Click>): Click => ({
  identify: async () => await identify("U0ALICE"),
  slackId: "U0ALICE",
  value: "",
  triggerId: "T1",
  location,
  ...change,
});

describe("a runbook that somebody picks", () => {
  it("opens as a form at once, before the user is identified, and starts nothing", async () => {
    const bot = fakeBot();
    expect(await pickRunbook(bot, click({ value: runbook.id }))).toBeUndefined();
    expect(bot.order).toEqual(["open", "identify", "update"]);
    expect(bot.views[1]).toMatchObject({ callback_id: VIEWS.startRun });
    expect(bot.runs.started).toEqual([]);
  });

  it.each(["gone", "", "<!channel>", "__proto__", "x".repeat(2000)])(
    "is refused with a message when it is unknown: %s",
    async (value) => {
      const bot = fakeBot();
      const said = await pickRunbook(bot, click({ value }));
      expect(said).toContain("is gone. `/vault runbook` lists");
      expect(said).not.toContain("<!");
      expect(said?.length).toBeLessThan(200);
      expect(bot.order).toEqual([]);
    },
  );

  it("shows a stranger nothing of it, and counts that", async () => {
    const bot = fakeBot();
    expect(await pickRunbook(bot, click({ value: runbook.id, slackId: "U0DAVE" }))).toBeUndefined();
    expect(JSON.stringify(bot.views)).toContain("You need the role viewer");
    expect(JSON.stringify(bot.views)).not.toContain(runbook.title);
    expect(bot.refusals).toEqual(["role"]);
  });
});

describe("another cluster in the form", () => {
  const form = (metadata: string) => ({
    id: "V1",
    hash: "h1",
    callback_id: VIEWS.startRun,
    private_metadata: metadata,
    state: { values: { [BLOCKS.runInput("cluster")]: { a: { selected_option: { value: "staging" } } } } },
  });
  const rendered = startRunModal({
    runbook,
    inputs: {},
    clusters: [],
    location,
    alertGroup: "alert:abc",
    digest: "ab".repeat(32),
    how: { dryRun: true, drill: false },
  });

  it("renders its nodes, and keeps what the form is about", async () => {
    const bot = fakeBot();
    const metadata = String(rendered.private_metadata);
    expect(await changeCluster(bot, click({ form: form(metadata) }))).toBeUndefined();
    const [view] = bot.views;
    expect(JSON.stringify(view?.blocks)).toContain("vault-s0");
    expect(JSON.stringify(view?.blocks)).not.toContain("vault-1");
    expect(JSON.parse(view?.private_metadata ?? "")).toEqual(JSON.parse(metadata));
  });

  it.each([
    { name: "there is no form", change: {} },
    { name: "its memory is nothing of ours", change: { form: form("{") } },
  ])("does nothing when $name", async ({ change }) => {
    const bot = fakeBot();
    expect(await changeCluster(bot, click(change))).toBeUndefined();
    expect(bot.views).toEqual([]);
  });

  it("does nothing when the runbook is gone", async () => {
    const bot = fakeBot({ catalog: catalogOf() });
    await changeCluster(bot, click({ form: form(String(rendered.private_metadata)) }));
    expect(bot.views).toEqual([]);
  });
});
