import type { Page } from "playwright-core";

/** A runbook's page shows the state and a way to start within 600 px, and at most 250 words. */
export async function overBudget(page: Page): Promise<readonly string[]> {
  const words = (await page.locator("body").innerText()).split(/\s+/u).length;
  const over = words > 250 ? [`${words} words`] : [];
  for (const part of ["#state", "#start :is(.go, pre)"]) {
    const box = await page.locator(part).first().boundingBox();
    const end = box === null ? Infinity : box.y + box.height;
    if (end > 600) over.push(`${part} ends at ${end} px`);
  }
  return over;
}
