import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { Locator, Page } from "playwright-core";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { PHONE } from "../../web/browser.ts";

const DIRECTORY = process.env["SEALWATCH_SCREENSHOTS"];

const DESKTOP = { width: 1440, height: 900 };

const VARIANTS = [
  ["desktop-light", DESKTOP, "light"],
  ["desktop-dark", DESKTOP, "dark"],
  ["phone-light", PHONE.viewport, "light"],
  ["phone-dark", PHONE.viewport, "dark"],
] as const;

/** Saves numbered screens and texts, but only if `SEALWATCH_SCREENSHOTS` names a directory. */
export function createScreenshots(prefix: string) {
  let count = 0;
  return {
    /** Saves a screenshot of each variant, and leaves the page at phone size in dark mode. */
    take: async (name: string, page: Page, subject?: Locator): Promise<void> => {
      if (DIRECTORY === undefined) return;
      const base = join(DIRECTORY, `${prefix}-${String(++count).padStart(2, "0")}-${name}`);
      for (const [variant, size, colorScheme] of VARIANTS) {
        await page.setViewportSize(size);
        await page.emulateMedia({ colorScheme });
        // The chat replaces its messages at every change, which aborts the scrolling.
        await waitFor(`a screenshot of ${name}`, async () => {
          await subject?.scrollIntoViewIfNeeded();
          return await page.screenshot({ path: `${base}-${variant}.png`, fullPage: true });
        });
      }
    },
    saveText: async (name: string, text: string): Promise<void> => {
      if (DIRECTORY === undefined) return;
      await mkdir(DIRECTORY, { recursive: true });
      await writeFile(join(DIRECTORY, `${prefix}-${name}`), text);
    },
  };
}
