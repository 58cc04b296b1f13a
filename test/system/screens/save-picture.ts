import { join } from "node:path";
import type { Locator, Page } from "playwright-core";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { packageRoot } from "../../../src/lib/package/files.ts";

export async function savePicture(name: string, shown: Page | Locator): Promise<void> {
  const path = join(packageRoot, "docs", "images", `${name}.png`);
  // The chat replaces its messages at every change, which aborts a screenshot of one.
  await waitFor(`a picture of ${name}`, async () => await shown.screenshot({ path }));
  process.stdout.write(`docs/images/${name}.png\n`);
}
