/*
 * Takes the screenshots of the README and the manual from the demo, in Chromium. The chat shows the payloads that Slack
 * would get. Run with `npm run screens`; review each one before you commit it.
 */
import { join } from "node:path";
import type { Locator, Page } from "playwright-core";
import { startDemoEnvironment, PEOPLE } from "../../src/demo/demo-environment.ts";
import { waitFor } from "../../src/demo/wait-for.ts";
import { silentLogger } from "../../src/lib/logger.ts";
import { packageRoot } from "../../src/lib/package/files.ts";
import { ACTIONS } from "../../src/slack/ids.ts";
import { demoPage } from "../acceptance/demo-clicks.ts";
import { holds } from "../acceptance/night-fixture.ts";
import { PHONE, startChromium } from "../web/browser.ts";

async function take(name: string, shown: Page | Locator): Promise<void> {
  const path = join(packageRoot, "docs", "images", `${name}.png`);
  // The chat replaces its messages at every change, which aborts a screenshot of one.
  await waitFor(`a picture of ${name}`, async () => await shown.screenshot({ path }));
  process.stdout.write(`docs/images/${name}.png\n`);
}

await using environment = await startDemoEnvironment({ vaultBin: undefined, port: 0, logger: silentLogger });
await using browser = await startChromium();
const { slack, app, pageUrl } = environment;

const desktop = await browser.newPage({ viewport: { width: 1500, height: 900 } });
await desktop.goto(pageUrl);
const demo = demoPage(desktop);
await demo.untilSealedNodeIsResolved();
await demo.untilGate();
const gate = await slack.waitForMessage((message) => holds(message, ACTIONS.confirmGate));
await app.slack?.idle();
const approve = demo.chat.getByRole("button", { name: "Approve" });
await waitFor("the Approve button", async () => await approve.scrollIntoViewIfNeeded().then(() => true));
await take("demo", desktop);

// As wide as a phone, and so high that a whole message is seen.
const chat = await browser.newPage({ viewport: { width: 420, height: 1600 }, deviceScaleFactor: 2 });
const thread = gate.threadTs ?? "";
const card = slack.messages().findLast((message) => /run:[^"]*\/card/u.test(JSON.stringify(message.metadata)));
await chat.goto(`${slack.pageUrl}?as=${PEOPLE.bob}`);
await take("alert", chat.locator(`#channel [data-ts="${thread}"]`));
await chat.goto(`${slack.pageUrl}?as=${PEOPLE.bob}&thread=${thread}`);
await take("card", chat.locator(`#replies [data-ts="${card?.ts}"]`));
await take("gate", chat.locator(`#replies [data-ts="${gate.ts}"]`));
await chat.setViewportSize({ width: 420, height: 1130 });
await slack.as(PEOPLE.bob).click(gate.ts, ACTIONS.confirmGate);
await chat.getByRole("dialog").waitFor();
await take("approve", chat);

const phone = await browser.newPage({ ...PHONE, viewport: { width: 390, height: 1400 }, deviceScaleFactor: 2 });
const { origin } = new URL(pageUrl);
await phone.context().addCookies([{ name: "demo-person", value: "carol", url: origin }]);
await phone.goto(`${origin}/web/`);
await take("web-overview", phone);
const [open] = await app.core.runs.list({ open: true, limit: 1 });
await phone.goto(`${origin}/web/runs/${open?.run.id}`);
await take("web-gate", phone);
