import axe, { type Result } from "axe-core";
import { chromium, type Browser, type BrowserContextOptions, type Page } from "playwright-core";
import { QUIET } from "../system/screens/quiet-chromium.ts";
import { requireBinary } from "../support/binaries.ts";

export const PHONE = { viewport: { width: 375, height: 740 }, colorScheme: "dark", hasTouch: true } as const;

export async function startChromium(): Promise<Browser> {
  return await chromium.launch({ executablePath: requireBinary("chromium"), args: QUIET });
}

/** A page with cookies of its own. `faults` collects console errors, violations of the policy and foreign requests. */
export async function openPage(browser: Browser, address: string, options: BrowserContextOptions = {}) {
  const context = await browser.newContext(options);
  context.setDefaultTimeout(90_000);
  const faults: string[] = [];
  context.on("console", (message) => message.type() === "error" && faults.push(message.text()));
  context.on("weberror", (error) => faults.push(error.error().message));
  context.on("request", (request) => {
    if (new URL(request.url()).host !== new URL(address).host) faults.push(`a request to ${request.url()}`);
  });
  return { page: await context.newPage(), faults };
}

type Measured = { violations: Result[]; isTooWide: boolean; bytes: number };

const MAX_BYTES = 100_000;

/** What makes a page hard to use: serious findings of axe, a width beyond the screen's, more than 100 kB unpacked. */
export async function flawsOf(page: Page): Promise<readonly string[]> {
  await page.evaluate(axe.source);
  const { violations, isTooWide, bytes } =
    await page.evaluate<Measured>(`axe.run({ iframes: false }).then(({ violations }) => ({
    violations,
    isTooWide: document.documentElement.scrollWidth > innerWidth,
    bytes: performance.getEntriesByType("navigation")[0].decodedBodySize,
  }))`);
  return [
    ...violations
      .filter(({ impact }) => impact === "serious" || impact === "critical")
      .map(({ id, nodes }) => `${id}: ${nodes[0]?.html}`),
    ...(isTooWide ? ["it scrolls sideways"] : []),
    ...(bytes > MAX_BYTES ? [`${bytes} bytes`] : []),
  ].map((flaw) => `${new URL(page.url()).pathname}: ${flaw}`);
}
