import { afterAll, beforeAll, expect, it, jest } from "@jest/globals";
import type { Page } from "playwright-core";
import { startDemoEnvironment, type DemoEnvironment } from "../../../src/demo/demo-environment.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { silentLogger } from "../../../src/lib/logger.ts";
import type { Actor } from "../../../src/people/access/person.ts";
import type { OpenRun } from "../../../src/runs/engine/run.ts";
import { describeWith } from "../../support/real.ts";
import { openPage, PHONE, startChromium } from "../../web/browser.ts";
import { overBudget } from "../../web/page-budget.ts";

/* The demo's buttons must be enough to cause and fix the incidents of the five main runbooks. */
jest.setTimeout(400_000);

const actor = (name: string, role: Actor["role"]): Actor => ({ id: name, name, role, groups: [] });
const ALICE = actor("alice", "responder");
const ANSWERS: Readonly<Record<string, string>> = { measure: "seal everything", stop_leader: "continue" };

let demo: DemoEnvironment;
let page: Page;

async function press(...names: readonly string[]): Promise<void> {
  for (const name of names) {
    const responded = page.waitForResponse(/demo\/press/u);
    await page.getByRole("button", { name, exact: true }).click();
    expect(await (await responded).text()).toBe("done");
  }
}

const unseal = async (node: string) => await press(`Enter a share: ${node}`, `Enter a share: ${node}`);

/** The work for each manual step that sealwatch watches, by the step's id. */
type Work = Readonly<Record<string, (node: string, run: OpenRun) => Promise<unknown>>>;

async function act(run: OpenRun, work: Work): Promise<void> {
  const { phase, id: runId } = run;
  if (!("step" in phase)) return;
  const { request } = demo.app.core.runs;
  const common = { runId, step: phase.step, by: ALICE };
  const id = phase.step.split(".").at(-1) ?? "";
  if (phase.name === "stuck") throw new Error(`${phase.step}: ${phase.failure.message}`);
  if (phase.name === "asking") await request({ ...common, type: "answer", value: ANSWERS[id] ?? "no" });
  if (phase.name === "gate")
    for (const by of [actor("bob", "approver"), actor("carol", "approver")])
      await request({
        runId,
        by,
        type: "approve",
        gateId: phase.gate.id,
        planHash: phase.gate.planHash,
        phrase: run.cluster,
      });
  if (phase.name !== "manual") return;
  if (phase.watch === undefined) await request({ ...common, type: "confirm-manual" });
  else await work[id]?.(/vault-\d/u.exec(phase.text)?.[0] ?? "", run);
}

/** What each step of the newest run said, which explains a turn that the test does not expect. */
async function stepTexts(): Promise<string> {
  const [newest] = await demo.app.core.runs.list({ limit: 1 });
  const steps = newest?.run.steps.filter(({ text, status }) => text !== undefined && status !== "skipped") ?? [];
  return steps.map(({ id, text }) => `${id}: ${text}`).join("\n");
}

/** Types the command into the chat, submits the form as it is, and drives the run to its result. */
async function runToEnd(command: string, id: string, work: Work): Promise<string> {
  const chat = page.frameLocator("#chat");
  await chat.locator("#line").fill(`/vault ${command}`);
  await chat.locator("#line").press("Enter");
  await chat.getByRole("dialog").getByRole("button", { name: "Start" }).click();
  for (let before = ""; ;) {
    const { run, place: position } = await nextPosition(id, before);
    if (run.status !== "open") return run.result;
    before = position;
    await act(run, work);
  }
}

async function nextPosition(runbook: string, before: string) {
  const poll = async () => {
    const run = (await demo.app.core.runs.list({ runbook, limit: 1 }))[0]?.run;
    const position = run?.status === "open" ? JSON.stringify(run.phase, ["name", "step"]) : "end";
    return run === undefined || position === before ? undefined : { run, place: position };
  };
  return await waitFor(`${runbook} after ${before}`, poll, { timeoutMs: 90_000 }).catch(async (cause: unknown) => {
    throw new Error(await stepTexts(), { cause });
  });
}

describeWith(["chromium"], "the demo", () => {
  const stack = new AsyncDisposableStack();
  let phone: Page;
  const alert = async (name: string) => await page.locator("#alerts").getByText(name).first().waitFor();

  beforeAll(async () => {
    demo = stack.use(await startDemoEnvironment({ vaultBin: undefined, port: 0, logger: silentLogger }));
    const browser = stack.use(await startChromium());
    // The viewport is short enough that every form has to scroll.
    ({ page } = await openPage(browser, demo.pageUrl, { viewport: { width: 1440, height: 600 } }));
    ({ page: phone } = await openPage(browser, demo.pageUrl, PHONE));
    await page.goto(demo.pageUrl);
  });
  afterAll(async () => await stack.disposeAsync());

  it("plays a sealed node, during which the pages of the five keep their budget", async () => {
    await press("Seal: vault-2");
    await alert("VaultNodeSealed");
    for (const id of ["sealed-node", "no-leader", "high-latency", "emergency-seal", "upgrade"]) {
      await phone.goto(new URL(`/web/runbooks/${id}?cluster=prod&node=vault-2`, demo.pageUrl).href);
      expect([id, ...(await overBudget(phone))]).toEqual([id]);
    }
    expect(await runToEnd("unseal vault2", "sealed-node", { key_shares: async () => await unseal("vault-2") })).toBe(
      "resolved",
    );
  });

  it("plays a leader loss", async () => {
    await press("Kill: vault-0", "Kill: vault-1");
    await alert("VaultNoActiveNode");
    const bringBack = async () => {
      await press("Start: vault-0", "Start: vault-1");
      await unseal("vault-0");
      await unseal("vault-1");
    };
    expect(await runToEnd("leader loss prod", "no-leader", { start_node: bringBack })).toBe("resolved");
  });

  it("plays high latency, and blames no audit device", async () => {
    await press("Slow disk");
    await alert("VaultRaftCommitsSlow");
    expect(await runToEnd("payments is slow", "high-latency", { repair: async () => await press("Fast disk") })).toBe(
      "resolved",
    );
    expect(await page.locator("body").innerText()).not.toContain("audit-device");
  });

  it("plays an upgrade", async () => {
    const install = async (node: string) => await press(`Install 2.8.0: ${node}`, `Start: ${node}`);
    let current = "";
    const stop = async (node: string) => await press(`Kill: ${(current = node)}`);
    const work: Work = {
      swap: async (node) => await stop(node).then(async () => await install(node)),
      stop_leader: async () => await stop(await demo.cluster.leader()),
      swap_leader: async () => await install(current),
      unseal: async () => await unseal(current),
    };
    expect(await runToEnd("upgrade prod v2.8.0 before.snap stable=1s", "upgrade", work)).toBe("resolved");
  });

  it("plays an emergency seal, up to its watch", async () => {
    const guard: Work[string] = async (_node, { id: runId }) => {
      await page.locator("#prod .node", { hasText: "sealed" }).nth(2).waitFor();
      await demo.app.core.runs.request({ runId, by: ALICE, type: "abort", reason: "the demo is over" });
    };
    expect(await runToEnd("seal prod", "emergency-seal", { guard })).toBe("aborted");
  });
});
