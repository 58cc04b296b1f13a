/*
 * Takes the screenshots docs/images/dashboard-*.png after five minutes in the life of a real Vault cluster. Run with
 * `npm run screens:dashboards`; review each one before you commit it.
 */
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { chromium } from "playwright-core";
import { packageRoot } from "../../../src/lib/package/files.ts";
import { BOARDS } from "../dashboards/grafana.ts";
import { watchCluster } from "../dashboards/watched-cluster.ts";
import { renderDashboard, WIDTH } from "./render-dashboard.ts";
import { QUIET } from "./quiet-chromium.ts";

await using resources = new AsyncDisposableStack();
const fixture = await watchCluster("vault", 10, resources);

/** One minute with so many logins a second. */
async function minute(logins: number): Promise<void> {
  const end = Date.now() + 60_000;
  while (Date.now() < end) await Promise.all([fixture.work(logins), delay(1000)]);
}

await minute(1);
await fixture.backUp();
await fixture.finishRun();
await minute(4);
await fixture.stepDown();
await minute(1);
await fixture.backUp();
await minute(1);
await fixture.causeIncident();
await minute(1);

const view = fixture.view();
const browser = resources.use(await chromium.launch({ executablePath: "/usr/bin/chromium", args: QUIET }));
const page = await browser.newPage({ viewport: { width: WIDTH, height: 400 } });
for (const board of BOARDS) {
  const path = join("docs", "images", `${board.uid?.replace("sealwatch", "dashboard")}.png`);
  await page.setContent(await renderDashboard(board, view));
  await page.screenshot({ path: join(packageRoot, path), fullPage: true });
  process.stdout.write(`${path}\n`);
}
