import { afterAll, afterEach, beforeAll, expect, it } from "@jest/globals";
import { chromium, type Browser, type Page } from "playwright-core";
import type { LoadedRun } from "../../src/runs/runner/ports.ts";
import { actions, checks } from "../../src/actions/registry.ts";
import { createWebRouter } from "../../src/web/router.ts";
import { startHttpServer, type HttpServer } from "../../src/web/server/server.ts";
import { requireBinary } from "../support/binaries.ts";
import { offered } from "../support/offered-runbook.ts";
import { describeWith } from "../support/real.ts";
import { fakeCluster, pollFakeCluster } from "./cluster-fixture.ts";
import { atGate, loaded, lostPeer, manual, NIGHT, resolved, shownRuns } from "./runs.ts";

/** Without these flags, Chromium contacts Google's hosts. */
const QUIET = [
  "--no-sandbox",
  "--disable-gpu",
  "--disable-quic",
  "--disable-background-networking",
  "--disable-component-update",
  "--disable-sync",
  "--no-first-run",
];

describeWith(["chromium"], "a run's page in a browser", () => {
  let browser: Browser;
  let current: LoadedRun;
  let server: HttpServer;
  let page: Page;
  let complaints: string[];

  beforeAll(async () => {
    browser = await chromium.launch({ executablePath: requireBinary("chromium"), args: QUIET });
  });
  afterAll(async () => await browser.close());
  afterEach(async () => {
    await page.close();
    await server.close();
  });

  async function open(run: LoadedRun, listen = "127.0.0.1:0"): Promise<void> {
    current = run;
    server = await serve(listen);
    page = await browser.newPage({ viewport: { width: 390, height: 800 } });
    complaints = [];
    page.on("console", (message) => void complaints.push(message.text()));
    page.on("pageerror", (error) => void complaints.push(error.message));
    await page.goto(`${server.address}/runs/R1`);
  }

  async function serve(listen: string): Promise<HttpServer> {
    const router = createWebRouter({
      runs: {
        ...shownRuns(),
        get: async (id) => (id === "R1" ? current : undefined),
      },
      exportRun: async () => undefined,
      catalog: () => new Map([[lostPeer.id, offered(lostPeer)]]),
      summaries: { checks, actions },
      clusters: () => [fakeCluster("prod", [])],
      poll: pollFakeCluster,
      clock: { now: () => NIGHT + 120_000 },
    });
    return await startHttpServer({ listen, routers: [router] });
  }

  it("follows the run by itself to its end, keeps open what was opened, and breaks no rule of its own policy", async () => {
    await open(loaded(manual));
    await page.getByText("ping -c1 vault-2").waitFor();
    await page.locator("#trace-summary").click();
    current = loaded(atGate);
    await page.getByText("Approval needed").waitFor();
    expect(await page.locator("#trace").getAttribute("open")).not.toBeNull();
    expect(await page.title()).toBe("waiting: A node is lost for good · sealwatch");
    current = loaded(resolved);
    await page.locator(".chip", { hasText: "resolved" }).waitFor();
    expect(await page.locator("main").getAttribute("data-live")).toBeNull();
    expect(complaints).toEqual([]);
  });

  it("says that it is stale while the server does not respond, and no more when it does", async () => {
    await open(loaded(manual));
    const listen = server.address.slice("http://".length);
    await server.close();
    await page.getByText("sealwatch does not answer: this page is as of").waitFor();
    current = loaded(atGate);
    server = await serve(listen);
    await page.getByText("Approval needed").waitFor();
    await page.getByText("sealwatch does not answer").waitFor({ state: "hidden" });
  });

  it("asks for a new sign-in once the visitor may no longer read the run", async () => {
    await open(loaded(manual));
    await page.setExtraHTTPHeaders({ "X-Forwarded-For": "192.0.2.7" });

    await page.getByRole("alert").getByText("sign in again").waitFor();
  });

  it("does not take a command away while someone copies it", async () => {
    await open(loaded(manual));
    await page.getByText("ping -c1 vault-2").selectText();
    const polled = page.waitForResponse(async (response) =>
      (await response.text()).includes(`"version":${atGate.length}`),
    );
    current = loaded(atGate);
    await polled;
    expect(await page.evaluate("String(getSelection())")).toContain("ping -c1 vault-2");
    await page.evaluate("getSelection().removeAllRanges()");
    await page.getByText("Approval needed").waitFor();
  });

  it.each([
    { name: "phone", width: 320 },
    { name: "desktop", width: 1280 },
  ])("fits the width of a $name", async ({ width }) => {
    await open(loaded(atGate));
    for (const path of ["/", "/runs/R1", "/runbooks/lost-peer?cluster=prod"]) {
      await page.setViewportSize({ width, height: 800 });
      await page.goto(server.address + path);
      expect(await page.evaluate("document.documentElement.scrollWidth")).toBe(width);
    }
  });
});
