import { expect, it, jest } from "@jest/globals";
import { renderRun } from "../../../src/cli/run/render-run.ts";
import { loseTlsKey } from "../../../src/demo/demo-cluster.ts";
import { PEOPLE, startDemoEnvironment } from "../../../src/demo/demo-environment.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { silentLogger } from "../../../src/lib/logger.ts";
import { requireBinary } from "../../support/binaries.ts";
import { describeWith } from "../../support/real.ts";
import { recoveryTitle, shippedLabel, shippedTitle } from "../../support/shipped-wording.ts";
import { pattern } from "../../support/text-matchers.ts";
import { waits } from "../../support/slack/waiters.ts";
import { flawsOf, openPage, PHONE, startChromium } from "../../web/browser.ts";
import { createScreenshots } from "./screenshots.ts";

jest.setTimeout(300_000);

const FIX_EXIT = recoveryTitle("start", { subject: "exit", nodes: ["vault-2"] });
const CANNOT_START = shippedLabel("recovery-loop.part", "start_node", "gone");
const IS_IT_GONE = shippedTitle("recovery-loop.part", "gone");
const GONE = shippedLabel("recovery-loop.part", "gone", "done");
const INTACT = shippedLabel("recovery-loop.part", "gone", "skip");

describeWith(["vault", "openssl", "chromium"], "a real Vault node that exits at startup (P19)", () => {
  it("has its error fixed first on every surface, and is given up only by a labelled answer", async () => {
    await using browser = await startChromium();
    await using demo = await startDemoEnvironment({ vaultBin: requireBinary("vault"), port: 0, logger: silentLogger });
    const screenshots = createScreenshots("node-down");
    const { page } = await openPage(browser, demo.pageUrl, PHONE);
    const chat = await browser.newPage(PHONE);
    await page.context().addCookies([{ name: "demo-person", value: "alice", url: new URL(demo.pageUrl).origin }]);
    const panel = page.locator("section.call");
    const latestRun = async () => (await demo.app.core.runs.list({ limit: 1 }))[0].run;
    const terminal = async () =>
      renderRun(await latestRun())
        .flatMap(({ lines }) => lines)
        .join("\n");
    const threadWith = async (label: string) => {
      const { threadTs } = await waits(demo.slack.workspace).waitForMessage(
        ({ blocks }) => JSON.stringify(blocks).includes(label),
        60_000,
      );
      await chat.goto(`${demo.slack.pageUrl}?as=${PEOPLE.alice}&thread=${threadTs}`);
      const message = chat.locator("#replies > *", { has: chat.getByRole("button", { name: label, exact: true }) });
      await message.waitFor();
      return message;
    };

    await loseTlsKey(demo.cluster, "vault-2");
    await waits(demo.slack.workspace).waitForMessage(
      ({ blocks }) => /error loading TLS cert/u.test(JSON.stringify(blocks)),
      120_000,
    );
    await page.goto(new URL("/web/runbooks/lost-peer?cluster=prod&node=vault-2", demo.pageUrl).href);
    await page
      .getByRole("button", { name: /^Start/u })
      .first()
      .click();

    await panel.getByRole("heading", { name: FIX_EXIT }).waitFor({ timeout: 60_000 });
    expect(await panel.locator(".go, .danger").count()).toBe(0);
    expect(await flawsOf(page)).toEqual([]);
    const start = await threadWith(CANNOT_START);
    for (const screen of [await panel.innerText(), await start.innerText(), await terminal()]) {
      expect(screen).toMatch(pattern`${FIX_EXIT}[^]*systemctl start vault`);
      expect(screen).not.toMatch(pattern`${IS_IT_GONE}|${GONE}`);
    }
    await screenshots.take("start-web", page);
    await screenshots.take("start-slack", chat, start);
    await screenshots.saveText("start-terminal.txt", await terminal());

    await panel.getByRole("button", { name: CANNOT_START }).click();
    await panel.getByRole("button", { name: GONE }).waitFor({ timeout: 60_000 });
    const answers = [INTACT, GONE];
    expect(await panel.getByRole("button").allInnerTexts()).toEqual(answers);
    expect(await panel.locator(".go, .danger").count()).toBe(0);
    const question = await threadWith(GONE);
    for (const screen of [await panel.innerText(), await question.innerText(), await terminal()])
      expect(screen).toMatch(pattern`${IS_IT_GONE}(?![^]*systemctl start)[^]*${INTACT}[^]*${GONE}`);
    await screenshots.take("decision-web", page);
    await screenshots.take("decision-slack", chat, question);
    await screenshots.saveText("decision-terminal.txt", await terminal());

    await demo.cluster.setTlsKey("vault-2", true);
    await demo.cluster.start("vault-2");
    for (let holder = 0; holder < demo.cluster.threshold; holder++) await demo.cluster.enterShare("vault-2", holder);
    const ended = await waitFor(
      "the run's end",
      async () => await latestRun().then((run) => (run.status === "finished" ? run : undefined)),
      { timeoutMs: 120_000 },
    );
    expect(ended).toMatchObject({ result: "resolved", gates: [] });
  });
});
