/*
 * Takes the screenshots of the manual from the demo, in Chromium. The chat shows the payloads that Slack
 * would get. Run with `npm run screens`; review each one before you commit it.
 */
import { startDemoEnvironment, PEOPLE } from "../../../src/demo/demo-environment.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { silentLogger } from "../../../src/lib/logger.ts";
import { ACTIONS } from "../../../src/slack/ids.ts";
import { demoPage } from "../acceptance/demo-clicks.ts";
import { holds } from "../../support/slack-actions.ts";
import { waits } from "../../support/slack/waiters.ts";
import { PHONE, startChromium } from "../../web/browser.ts";
import { savePicture } from "./save-picture.ts";

await using environment = await startDemoEnvironment({ vaultBin: undefined, port: 0, logger: silentLogger });
await using browser = await startChromium();
const { slack, app, pageUrl } = environment;

const desktop = await browser.newPage({ viewport: { width: 1500, height: 900 } });
await desktop.goto(pageUrl);
const demo = demoPage(desktop);
await demo.untilSealedNodeIsResolved();
await demo.untilGate();
const gate = await waits(slack.workspace).waitForMessage((message) => holds(message, ACTIONS.confirmGate));
await app.slack?.idle();
const approve = demo.chat.getByRole("button", { name: "Approve" });
await waitFor("the Approve button", async () => await approve.scrollIntoViewIfNeeded().then(() => true));
await savePicture("demo", desktop);

// As wide as a phone, and so high that a whole message is seen.
const chat = await browser.newPage({ viewport: { width: 420, height: 1600 }, deviceScaleFactor: 2 });
const thread = gate.threadTs ?? "";
await chat.goto(`${slack.pageUrl}?as=${PEOPLE.bob}`);
await savePicture("alert", chat.locator(`#channel [data-ts="${thread}"]`));
await chat.goto(`${slack.pageUrl}?as=${PEOPLE.bob}&thread=${thread}`);
await savePicture("gate", chat.locator(`#replies [data-ts="${gate.ts}"]`));
await chat.setViewportSize({ width: 420, height: 1130 });
await slack.as(PEOPLE.bob).click(gate.ts, ACTIONS.confirmGate);
await chat.getByRole("dialog").waitFor();
await savePicture("approve", chat);

const phone = await browser.newPage({ ...PHONE, viewport: { width: 390, height: 1400 }, deviceScaleFactor: 2 });
const { origin } = new URL(pageUrl);
await phone.context().addCookies([{ name: "demo-person", value: "carol", url: origin }]);
await phone.goto(`${origin}/web/`);
await savePicture("web-overview", phone);
const [open] = await app.core.runs.list({ open: true, limit: 1 });
await phone.goto(`${origin}/web/runs/${open?.run.id}`);
await savePicture("web-gate", phone);
