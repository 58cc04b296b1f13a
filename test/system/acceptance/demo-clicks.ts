import type { Page } from "playwright-core";

/** What a person clicks on the demo's page, as its tour tells them. */
export function demoPage(page: Page) {
  const chat = page.frameLocator("#chat");
  const step = async (number: number) => await page.getByText(`step ${number} of`).waitFor();
  /** Presses the guide's button once it has this name, and returns its node. */
  const pressMarked = async (name: string): Promise<string> => {
    const marked = page.locator("button.next", { hasText: name });
    const label = await marked.innerText();
    await Promise.all([page.waitForResponse(/demo\/press/u), marked.click()]);
    return /vault-\d/u.exec(label)?.[0] ?? "";
  };
  const actAs = async (person: string): Promise<void> => {
    await page.getByRole("button", { name: `${person}, ` }).click();
    await page.getByRole("button", { name: `${person}, `, pressed: true }).waitFor();
  };
  const openRunbook = async (alert: string): Promise<void> => {
    const cards = chat.locator("#channel [data-ts]", { hasText: alert });
    const open = chat.getByRole("button", { name: /^Open runbook/u });
    const ts = await cards.filter({ has: open }).first().getAttribute("data-ts");
    const card = chat.locator(`#channel [data-ts="${ts}"]`);
    await card.locator(open).click();
    await card.getByRole("button", { name: /\d+ repl/u }).click();
  };
  return {
    chat,
    step,
    pressMarked,
    actAs,
    openRunbook,
    untilSealedNodeIsResolved: async (): Promise<void> => {
      await pressMarked("Seal");
      await openRunbook("VaultNodeSealed");
      await chat.getByText("operator unseal").filter({ visible: true }).first().waitFor();
      await step(3);
      await pressMarked("Enter a share");
      await chat.getByText("Unseal progress 1/2").filter({ visible: true }).first().waitFor();
      await pressMarked("Enter a share");
      await step(4);
    },
    /** Returns the node that was destroyed. */
    untilGate: async (): Promise<string> => {
      const node = await pressMarked("Destroy");
      await chat.getByRole("button", { name: /^Close/u }).click();
      await openRunbook("VaultQuorumAtRisk");
      await chat.getByRole("button", { name: "Its machine or disk is gone", exact: true }).click();
      await chat.getByRole("button", { name: "It is gone for good", exact: true }).click();
      await step(6);
      return node;
    },
    approveAs: async (person: string): Promise<void> => {
      await actAs(person);
      await chat.getByRole("button", { name: "Approve" }).click();
      const form = chat.getByRole("dialog");
      await form.getByRole("textbox").first().fill("prod");
      await form.getByRole("button", { name: "Approve" }).click();
      await step(7);
    },
  };
}
