import { setTimeout as delay } from "node:timers/promises";
import type { StandInMessage } from "../../../src/demo/slack/workspace.ts";
import { ACTIONS, BLOCKS } from "../../../src/slack/ids.ts";
import { PEOPLE } from "../../support/slack-people.ts";
import { buttonsOf } from "../acceptance/rolling/scripted-people.ts";
import type { Dice } from "../../support/dice.ts";
import type { ChaosFixture } from "./fixture.ts";

/** A token that people paste where they should not. */
export const PASTED = "hvs.CAESIPASTEDbyMISTAKEpastedBYmistakePASTED00";

/** How likely a person is to press a button that they see. Most runs must get to their calls. */
const URGES: Readonly<Record<string, number>> = {
  [ACTIONS.approve]: 1,
  [ACTIONS.confirmGate]: 1,
  [ACTIONS.manualDone]: 1,
  [ACTIONS.retry]: 0.5,
  [ACTIONS.retryUnknown]: 0.5,
  [ACTIONS.reopen]: 0.5,
  [ACTIONS.markDone]: 0.3,
  [ACTIONS.skip]: 0.1,
  [ACTIONS.abort]: 0.02,
  [ACTIONS.openRunbook]: 0.05,
  [ACTIONS.reject]: 0.02,
  [ACTIONS.join]: 0.02,
  [ACTIONS.takeOver]: 0.005,
};

/** Runs wait for each other at the cluster's lock, so more would only wait. */
const MOST_OPEN_RUNS = 2;

export type Crowd = {
  /** Stops all users, and resolves when the last form is closed. */
  readonly dismiss: () => Promise<void>;
};

/** All four people press whatever they see, whether they may or not, also in messages that have changed since. */
export function startCrowd(fixture: ChaosFixture, dice: Dice, onClick: () => void): Crowd {
  const ending = new AbortController();
  const repeat = async (act: () => Promise<void>, pauseMs: number): Promise<void> => {
    while (!ending.signal.aborted) {
      // An action may fail while Slack or the store is down, as it would for a real person.
      await act().catch(() => undefined);
      await delay(dice.between(pauseMs / 2, pauseMs * 1.5));
    }
  };
  const working = [
    repeat(async () => await startRun(fixture, dice), 6000),
    ...Object.values(PEOPLE).map(
      async (person) => await repeat(async () => await press({ fixture, dice, person, onClick }), 1500),
    ),
  ];
  return {
    dismiss: async () => {
      ending.abort();
      await Promise.all(working);
    },
  };
}

async function startRun({ slack, store, asRoot }: ChaosFixture, dice: Dice): Promise<void> {
  const open = await store.runs.list({ open: true, limit: 100 });
  if (open.filter(({ summary }) => summary.runbook === "change").length >= MOST_OPEN_RUNS) return;
  await asRoot("POST", "auth/lent/login", { role_id: "client" });
  const starter = dice.pick([PEOPLE.alice, PEOPLE.alice, PEOPLE.alice, PEOPLE.dave]);
  await slack.as(starter).slash("/vault", `runbook change ${dice.chance(0.05) ? PASTED : "prod"}`);
  if (open.length === 0) return;
  // Two runs must meet at the cluster's lock.
  await delay(1500);
  const offer = slack
    .ephemerals(starter)
    .slice(-3)
    .flatMap(buttonsIn)
    .findLast(({ action }) => action === ACTIONS.startAnother);
  if (offer !== undefined) await slack.as(starter).click(offer.message, offer.action, offer.value);
}

type Hand = {
  readonly fixture: ChaosFixture;
  readonly dice: Dice;
  readonly person: string;
  readonly onClick: () => void;
};

async function press(hand: Hand): Promise<void> {
  const { fixture, dice, person, onClick } = hand;
  const buttons = fixture.slack.messages().flatMap(buttonsIn).slice(-40);
  const wanted = buttons.filter(({ action }) => dice.chance(URGES[action] ?? 0));
  if (wanted.length === 0) return;
  const { message, action, value } = dice.pick(wanted);
  await delay(dice.between(0, 2500));
  onClick();
  await fixture.slack.as(person).click(message, action, value);
  await delay(800);
  await fillForms(hand);
}

function buttonsIn(message: StandInMessage) {
  return buttonsOf(message).map((button) => ({ message, ...button }));
}

async function fillForms({ fixture: { slack }, dice, person }: Hand): Promise<void> {
  const answers = {
    [BLOCKS.phrase]: dice.chance(0.9) ? "prod" : "stage",
    [BLOCKS.reason]: dice.chance(0.9) ? "I looked at the node myself" : `the token was ${PASTED}`,
  };
  for (const { id, view } of slack.views(person).toReversed()) {
    const formFields = Object.entries(answers).filter(([block]) => JSON.stringify(view).includes(`"${block}"`));
    if (formFields.length > 0)
      await slack
        .as(person)
        .submit(id, Object.fromEntries(formFields))
        .catch(() => undefined);
    if (slack.views(person).some((open) => open.id === id)) await slack.as(person).close(id);
  }
}
