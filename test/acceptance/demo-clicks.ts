import type { Page } from "playwright-core";

/** What a person clicks on the demo's page, as its tour tells them. */
export function demoPage(page: Page) {
  const chat = page.frameLocator("#chat");
  const step = async (number: number) => await page.getByText(`step ${number} of`).waitFor();
  const pressMarked = async (): Promise<string> => {
    const marked = page.locator("button.next");
    const label = (await marked.getAttribute("aria-label")) ?? "";
    await marked.click();
    return label.split(": ")[1] ?? "";
  };
  const openRunbook = async (alert: string): Promise<void> => {
    const card = chat.locator("#channel [data-ts]", { hasText: alert }).first();
    await card.getByRole("button", { name: "Open runbook" }).click();
    await card.getByRole("button", { name: /\d+ repl/u }).click();
  };
  return {
    chat,
    untilSealedNodeIsResolved: async (): Promise<void> => {
      await pressMarked();
      await openRunbook("VaultNodeSealed");
      await chat.getByText("operator unseal").filter({ visible: true }).first().waitFor();
      await step(3);
      await pressMarked();
      await chat.getByText("Unseal progress 1/2").filter({ visible: true }).first().waitFor();
      await pressMarked();
      await step(4);
    },
    /** Returns the node that was destroyed. */
    untilGate: async (): Promise<string> => {
      const node = await pressMarked();
      await chat.getByRole("button", { name: /^Close/u }).click();
      await openRunbook("VaultQuorumAtRisk");
      await chat.getByRole("button", { name: "It is gone for good", exact: true }).click();
      await step(6);
      return node;
    },
    approveAs: async (person: string): Promise<void> => {
      await page.getByRole("button", { name: `${person}, ` }).click();
      await page.getByRole("button", { name: `${person}, `, pressed: true }).waitFor();
      await chat.getByRole("button", { name: "Approve" }).click();
      const form = chat.getByRole("dialog");
      await form.getByRole("textbox").first().fill("prod");
      await form.getByRole("button", { name: "Approve" }).click();
      await step(7);
    },
  };
}
