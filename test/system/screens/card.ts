/*
 * Takes the README's picture: the alert's card after a standby of a real Vault has restarted without its TLS key. Run
 * with `npm run screens:card`; review it before you commit it. It needs an emoji font, such as Debian's
 * `fonts-noto-color-emoji`.
 */
import { loseTlsKey } from "../../../src/demo/demo-cluster.ts";
import { PEOPLE, startDemoEnvironment } from "../../../src/demo/demo-environment.ts";
import { silentLogger } from "../../../src/lib/logger.ts";
import { requireBinary } from "../../support/binaries.ts";
import { startChromium } from "../../web/browser.ts";
import { savePicture } from "./save-picture.ts";

await using browser = await startChromium();
await using demo = await startDemoEnvironment({ vaultBin: requireBinary("vault"), port: 0, logger: silentLogger });
const chat = await browser.newPage({ viewport: { width: 560, height: 1600 }, deviceScaleFactor: 2 });
await chat.goto(`${demo.slack.pageUrl}?as=${PEOPLE.bob}`);

await loseTlsKey(demo.cluster, "vault-2");

const card = chat.locator("#channel [data-ts]", { hasText: /error loading TLS cert.*Next/su }).first();
await card.waitFor({ timeout: 120_000 });
await savePicture("card", card);
