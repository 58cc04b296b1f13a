import type { Page } from "playwright-core";
import type { SlackStandIn } from "../../../support/slack/stand-in-types.ts";
import type { StandInMessage } from "../../../../src/demo/slack/workspace.ts";
import { waitFor } from "../../../../src/demo/wait-for.ts";
import { ACTIONS, BLOCKS } from "../../../../src/slack/ids.ts";
import { PEOPLE, type PersonName } from "../../../support/slack-people.ts";

export type ShownButton = {
  readonly action_id: string;
  readonly text: { readonly text: string };
  readonly confirm?: { readonly confirm: { readonly text: string } };
};

/** `typed` goes into the only field of the form that the button opens. */
export type Press = {
  readonly person: PersonName;
  readonly message: StandInMessage;
  readonly button: ShownButton;
  readonly typed?: string | undefined;
};

/** How people use Slack. `read` is called with each message that asks for something, and with the final message. */
export type Hands = {
  readonly press: (press: Press) => Promise<void>;
  readonly read?: (message: StandInMessage) => Promise<void>;
};

export function protocolHands(slack: SlackStandIn): Hands {
  return {
    press: async ({ person, message, button, typed }) => {
      const user = slack.as(PEOPLE[person]);
      await user.click(message.ts, button.action_id);
      if (typed === undefined) return;
      const block = button.action_id === ACTIONS.answer ? BLOCKS.answer : BLOCKS.phrase;
      const form = await waitFor("the form", async () =>
        slack.views(PEOPLE[person]).find(({ view }) => JSON.stringify(view).includes(`"${block}"`)),
      );
      await user.submit(form.id, { [block]: typed });
    },
  };
}

/** Clicks on the stand-in's page. Fails if Approve is not on the screen on which its message begins. */
export function browserHands(slack: SlackStandIn, page: Page, screenshots?: string): Hands {
  let seen = 0;
  const open = async (person: PersonName, { ts, threadTs = ts }: StandInMessage) => {
    await page.goto(`${slack.pageUrl}?as=${PEOPLE[person]}&thread=${threadTs}`);
    const shown = page.locator(`#replies [data-ts="${ts}"]`);
    await shown.waitFor();
    await page.evaluate(`document.querySelector('#replies [data-ts="${ts}"]').scrollIntoView()`);
    return shown;
  };
  return {
    read: async (message) => {
      await open("alice", message);
      if (screenshots !== undefined)
        await page.screenshot({ path: `${screenshots}-${String(++seen).padStart(2, "0")}.png` });
    },
    press: async ({ person, message, button, typed }) => {
      const target = (await open(person, message)).getByRole("button", { name: button.text.text, exact: true });
      const [box, pane] = [await target.boundingBox(), await page.locator("#replies").boundingBox()];
      if (button.text.text.startsWith("Approve") && box && pane && box.y + box.height > pane.y + pane.height)
        throw new Error(`Approve is ${box.y} px down`);
      await target.click();
      if (button.confirm !== undefined)
        await page.getByRole("button", { name: button.confirm.confirm.text, exact: true }).last().click();
      if (typed === undefined) return;
      const form = page.getByRole("dialog");
      await form.getByRole("textbox").fill(typed);
      await form.getByRole("textbox").press("Enter");
      await form.waitFor({ state: "detached" });
    },
  };
}
