import { expect, it } from "@jest/globals";
import { manualBegun, started } from "../timeline.ts";
import { render } from "./render.ts";

const MEMBERS: Readonly<Record<string, string>> = { alice: "U0ALICE", dana: "U0DANA" };

it.each([
  [["vault operator unseal"], ["<@U0ALICE>", "<@U0DANA>"]],
  [["df -h"], ["<@U0ALICE>"]],
  [[], ["<@U0ALICE>"]],
])("a task with the commands %j mentions %j", (commands, mentioned) => {
  const events = [
    { ...started("R1"), site: { keyHolders: ["alice", "dana", "<@U0OTHER>"] } },
    ...manualBegun().map((event) => (event.type === "ManualBegun" ? { ...event, commands } : event)),
  ];
  const { messages } = render(events, { memberOf: ({ id }) => MEMBERS[id] });
  expect(messages.at(-1)?.text.match(/<@\w+>/gu)).toEqual(mentioned);
});
