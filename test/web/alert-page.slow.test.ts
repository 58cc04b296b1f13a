import { afterAll, beforeAll, expect, it, jest } from "@jest/globals";
import type { Page } from "playwright-core";
import { declarations } from "../../src/app/core.ts";
import { PROBLEMS } from "../../src/diagnosis/problems/index.ts";
import { buildStatusView } from "../../src/diagnosis/views/status-view.ts";
import { loadWithShipped } from "../../src/app/load-settings.ts";
import { createWebRouter } from "../../src/web/router.ts";
import { startHttpServer } from "../../src/web/server/server.ts";
import { evaluateSketch, NOW } from "../diagnosis/cluster-state.ts";
import { runbookOf } from "../slack/fake-bot.ts";
import { WELL } from "../slack/status-views.ts";
import { offered } from "../support/offered-runbook.ts";
import { describeWith } from "../support/real.ts";
import { openPage, PHONE, startChromium } from "./browser.ts";
import { fakeCluster } from "./cluster-fixture.ts";
import { overBudget } from "./page-budget.ts";
import { shownRuns } from "./runs.ts";

jest.setTimeout(240_000);

const OWN = runbookOf("os-patch", {
  steps: [
    { id: "patch", title: "Patch it", manual: "m", commands: ["apt-get upgrade"] },
    { id: "wipe", title: "Wipe it", when: "1 > 2", manual: "m", commands: ["rm -r DATA"] },
    ...Array.from({ length: 40 }, (_, index) => ({ id: `more${index}`, title: "word ".repeat(30), manual: "m" })),
  ],
});

describeWith(["chromium"], "the page that an alert links to, on a phone", () => {
  const stack = new AsyncDisposableStack();
  let view = WELL;
  let now = NOW;
  let page: Page;
  let address: string;

  beforeAll(async () => {
    const { runbooks } = await loadWithShipped({ directory: "runbooks", declarations });
    const entries = [...runbooks.values(), offered(OWN)];
    const router = createWebRouter({
      runs: shownRuns(),
      exportRun: async () => undefined,
      catalog: () => new Map(entries.map((entry) => [entry.runbook.id, entry])),
      summaries: declarations,
      clusters: () => [fakeCluster("prod", ["vault-0", "vault-1", "vault-2"])],
      poll: async () => view,
      clock: { now: () => (now += 60_000) },
    });
    const server = await startHttpServer({ listen: "127.0.0.1:0", routers: [router] });
    stack.defer(server.close);
    ({ address } = server);
    ({ page } = await openPage(stack.use(await startChromium()), address, PHONE));
  });
  afterAll(async () => await stack.disposeAsync());

  async function open(id: string, name?: string): Promise<string> {
    const problem = PROBLEMS.find((each) => each.name === name);
    view = problem
      ? buildStatusView(evaluateSketch({}, { problem: { ...problem, needs: [], find: () => [{ node: "vault-2" }] } }))
      : WELL;
    await page.goto(`${address}/runbooks/${id}?cluster=prod&node=vault-2`);
    return await page.locator("main").innerText();
  }

  it("keeps its budget with every problem", async () => {
    const over: string[] = [];
    for (const { name, runbook = "diagnose" } of PROBLEMS) {
      await open(runbook, name);
      over.push(...(await overBudget(page)).map((text) => `${name}: ${text}`));
    }
    expect(over).toEqual([]);
  });

  it("shows the unseal command with the node's address", async () => {
    expect(await open("sealed-node", "sealed-node")).toMatch(/operator unseal -address=http\S+vault-2/u);
  });

  it.each([
    ["sealed-node", "sealed-on-purpose"],
    ["sealed-node", "removed-node"],
    ["no-leader", "sealed-on-purpose"],
    ["upgrade", "kms-key-disabled"],
  ])("withholds the procedure of %s during %s", async (id, problem) => {
    expect(await open(id, problem)).toMatch(/Do not .*not safe now/su);
  });

  it("outlines a team's runbook, without the commands that have a condition", async () => {
    const text = await open(OWN.id);
    expect(text).toMatch(/apt-get upgrade\s+Only in some cases: Wipe it/u);
    expect(text).not.toContain("rm -r");
    expect(await overBudget(page)).toEqual([]);
  });
});
