import { expect } from "@jest/globals";
import type { Locator, Page } from "playwright-core";
import type { DemoEnvironment } from "../../../src/demo/demo-environment.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import type { OpenRun } from "../../../src/runs/engine/run.ts";
import { viewRun } from "../../../src/runs/engine/view.ts";
import { currentTitle } from "../../../src/runs/screen/request.ts";
import { ACTIONS } from "../../../src/slack/ids.ts";
import { demoPage } from "./demo-clicks.ts";

/** The label of the answer to each question, by the step's id. Other questions get their first option, or "none". */
const ANSWERS = {
  measure: "Seal the cluster",
  storage: "Yes, rotate",
  state: "It works",
  way: "Bring them back",
  limit: "Continue without",
  next: "Revoke the prefix",
};

/** The buttons of a node that stand for a printed command. */
const BUTTONS = [
  [/^systemctl stop /u, ["Kill"]],
  [/^install /u, ["Install"]],
  [/^systemctl start /u, ["Start"]],
  [/^systemctl restart /u, ["Restart"]],
  [/ operator unseal /u, ["Enter a share", "Enter a share"]],
] as const;

/**
 * A person who acts only on the demo's page and in its chat, and does what each request says. The store is read only to
 * know which request is open.
 */
export function demoUser({ app, cluster: prod }: DemoEnvironment, page: Page) {
  const { chat, actAs } = demoPage(page);
  const newest = async (runbook: string) => (await app.core.runs.list({ runbook, limit: 1 }))[0]?.run;
  const inThread = (...actions: readonly string[]): Locator =>
    chat.locator("#replies").locator(actions.map((id) => `[data-action="${id}"], [data-action^="${id}#"]`).join(", "));

  const press = async (name: string, target: string): Promise<void> => {
    // As with systemctl, stopping a stopped node or starting a running one does nothing.
    const { buttons } = await (await fetch(new URL("state", page.url()))).json();
    if (["Kill", "Start"].includes(name) && !buttons.some((each) => each.node === target && each.name === name)) return;
    const button = page.getByRole("button", { name: new RegExp(`^${name}[ .\\d]*: ${target}$`, "u") });
    const [response] = await Promise.all([page.waitForResponse(/demo\/press/u), button.click()]);
    expect(await response.text()).toBe("done");
  };

  /** Clicks a button of the chat, and confirms the dialog or submits the form that it opens. */
  const click = async (button: Locator, phrase?: string): Promise<void> => {
    const acted = page.waitForResponse(/page\/act/u);
    await button.click();
    const confirmation = chat.getByRole("alertdialog");
    if (await confirmation.isVisible()) await confirmation.getByRole("button").last().click();
    await acted;
    if (phrase === undefined) return;
    const form = chat.getByRole("dialog");
    await form.waitFor();
    if (phrase !== "") await form.getByRole("textbox").first().fill(phrase);
    await form.locator(".modal-buttons .primary").click();
    await form.waitFor({ state: "detached" });
  };

  const approve = async (run: OpenRun, gate): Promise<void> => {
    await actAs(gate.votes.length === 0 ? "bob" : "carol");
    const button = inThread(ACTIONS.approve, ACTIONS.confirmGate).last();
    await click(button, (await button.getAttribute("data-action")) === ACTIONS.confirmGate ? run.cluster : undefined);
    await actAs("alice");
  };

  const runCommands = async (run: OpenRun, { commands, text }): Promise<void> => {
    const named = [currentTitle(run), text].map((each) => each.match(/(?:vault|pay)-\d/gu)).find(Boolean) ?? [];
    for (const command of commands.flatMap((line) => line.split(/ && |\n/u))) {
      // The task says that only a Shamir seal needs this command.
      if (command.includes(" operator unseal ") && run.cluster !== "prod") continue;
      const addressed = prod.nodes.filter(({ address }) => command.endsWith(address)).map(({ name }) => name);
      for (const node of new Set<string>(addressed.length > 0 ? addressed : named))
        for (const name of BUTTONS.find(([pattern]) => pattern.test(command))?.[1] ?? []) await press(name, node);
    }
  };

  const act = async (run: OpenRun, id: string): Promise<void> => {
    const [{ phase }, { question }] = [run, viewRun(run)];
    if (phase.name === "stuck") throw new Error(`${phase.step}: ${phase.failure.message}`);
    if (!["gate", "asking", "manual"].includes(phase.name)) return;
    const request = chat.locator("#replies article", { hasText: currentTitle(run).replaceAll("`", "") });
    await request.locator("[data-action]").first().waitFor();
    if (phase.name === "gate") await approve(run, phase.gate);
    else if (phase.name === "asking") {
      const button = inThread(ACTIONS.choose, ACTIONS.answer)
        .filter({ hasText: ANSWERS[id] ?? "" })
        .first();
      const hasForm = (await button.getAttribute("data-action")) === ACTIONS.answer;
      await click(button, hasForm ? (question?.phrase ?? (id === "reason" ? "a leaked token" : "none")) : undefined);
    } else if (phase.name === "manual") {
      await runCommands(run, phase);
      if (phase.watch === undefined) await click(inThread(ACTIONS.manualDone).last());
    }
  };

  const nextRequest = async (runbook: string, before: string) => {
    const poll = async () => {
      const run = await newest(runbook);
      const place = run?.status === "open" ? JSON.stringify(run.phase, ["name", "step", "gate", "votes"]) : "end";
      return run === undefined || place === before ? undefined : { run, place };
    };
    return await waitFor(`${runbook} after ${before}`, poll, { timeoutMs: 120_000 });
  };

  /** Follows the open thread until its run ends, or reaches a task for which `work` returns "leave". */
  const follow = async (runbook: string, work = {}) => {
    try {
      for (let before = ""; ;) {
        const { run, place } = await nextRequest(runbook, before);
        if (run.status !== "open") return run;
        before = place;
        const id = "step" in run.phase ? (run.phase.step.split(".").at(-1) ?? "") : "";
        const own = run.phase.name === "manual" ? work[id] : undefined;
        if ((await (own === undefined ? act(run, id) : own())) === "leave") return run;
      }
    } catch (error) {
      throw new Error(`${error.message}\n${(await chat.locator("body").innerText()).slice(-3000)}`, { cause: error });
    }
  };

  const closeThread = async (): Promise<void> => {
    if (await chat.locator("#close-thread").isVisible()) await chat.locator("#close-thread").click();
  };

  const type = async (command: string): Promise<void> => {
    await closeThread();
    await chat.locator("#line").fill(`/vault ${command}`);
    await chat.locator("#line").press("Enter");
    await chat.getByRole("dialog").waitFor();
  };

  /** Types the command into the channel, submits the form as it is, and opens the thread of the new run. */
  const start = async (command: string, runbook: string): Promise<void> => {
    const before = (await newest(runbook))?.id;
    await type(command);
    await chat.getByRole("dialog").locator(".modal-buttons .primary").click();
    const { id } = await waitFor("the run", async () => [await newest(runbook)].find((run) => run?.id !== before));
    await chat
      .locator("#channel article", { hasText: id })
      .getByRole("button", { name: /\d+ repl/u })
      .last()
      .click();
  };

  return { chat, press, type, start, follow, newest, closeThread };
}
