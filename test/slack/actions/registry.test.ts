import { describe, expect, it } from "@jest/globals";
import type { RunEvent } from "../../../src/runs/engine/events.ts";
import { BUTTONS, MODALS } from "../../../src/slack/actions/registry.ts";
import { alertCard } from "../../../src/slack/render/alert-card.ts";
import { ACTIONS, unnumbered, VIEWS } from "../../../src/slack/ids.ts";
import { actionsOf, render } from "../render/render.ts";
import {
  alertGroup,
  asked,
  gateOpened,
  held,
  lockedOut,
  manualBegun,
  started,
  stuck,
  TYPED,
  unknown,
  waiting,
} from "../timeline.ts";

const PHASES: readonly (readonly RunEvent[])[] = [
  gateOpened(),
  gateOpened(TYPED),
  manualBegun(),
  stuck(),
  unknown(),
  asked(),
  held(),
  lockedOut(),
  waiting(),
];

describe("every button that a message has", () => {
  it.each(PHASES.map((events) => ({ phase: events.at(-1)?.type, events })))(
    "is handled, in a run after $phase",
    ({ events }) => {
      const actions = render([started("R1"), ...events]).messages.flatMap(actionsOf);
      expect(actions.length).toBeGreaterThan(1);
      for (const action of actions) expect(BUTTONS).toHaveProperty([unnumbered(action)]);
    },
  );

  it.each([{ needsInputs: true }, { needsInputs: false }])(
    "is handled, on an alert's card (needs inputs: $needsInputs)",
    ({ needsInputs }) => {
      const runbook = { id: "a", title: "a", needsInputs };
      const card = {
        group: alertGroup(),
        id: "x",
        runbook,
        others: [runbook],
        runs: [],
        externalUrl: "https://x.example",
      };
      const actions = actionsOf(alertCard(card));
      expect(actions).toHaveLength(2);
      for (const action of actions) expect(BUTTONS).toHaveProperty([unnumbered(action)]);
    },
  );
});

describe("the registry of forms", () => {
  it("handles every form", () => {
    expect(Object.keys(MODALS).toSorted()).toEqual(Object.values(VIEWS).toSorted());
  });

  it("has ids of its own for what opens a form at once", () => {
    const ids = Object.values(ACTIONS);
    expect(new Set(ids).size).toBe(ids.length);
  });
});
