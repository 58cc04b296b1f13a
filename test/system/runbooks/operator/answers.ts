import { recoveryTitle, shippedLabel, shippedPhrase, shippedTitle } from "../../../support/shipped-wording.ts";
import { pattern } from "../../../support/text-matchers.ts";
import { nodesIn } from "./commands.ts";
import type { Environment } from "./environment.ts";
import type { Screen } from "./phone.ts";

/** A pattern for the label to press, or the text to type. */
type Answer = RegExp | string;
type Rule = readonly [
  title: RegExp,
  answer: Answer | ((environment: Environment, screen: Screen) => Answer | Promise<Answer>),
];

const ACCEPT_LOSS = shippedPhrase("rollback-upgrade", "loss");

const RULES: readonly Rule[] = [
  [
    /^Confirm first/u,
    ({ cluster }, { buttons }) => (buttons.some(({ label }) => label === "Continue…") ? cluster.name : /^Continue/u),
  ],
  [
    shippedTitle("recovery-loop.part", "way"),
    async (environment, screen) =>
      (await canComeBack(environment, screen))
        ? button(shippedLabel("recovery-loop.part", "way", "yes"))
        : button(shippedLabel("recovery-loop.part", "way", "no")),
  ],
  [
    shippedTitle("kms-unavailable", "state"),
    ({ faults }) =>
      faults.kmsWorks()
        ? button(shippedLabel("kms-unavailable", "state", "works"))
        : button(shippedLabel("kms-unavailable", "state", "unreachable")),
  ],
  [
    shippedTitle("kms-test.part", "works"),
    ({ faults }) =>
      faults.kmsWorks()
        ? button(shippedLabel("kms-test.part", "works", "yes"))
        : button(shippedLabel("kms-test.part", "works", "no")),
  ],
  [shippedTitle("kms-unavailable", "gone"), button(shippedLabel("kms-unavailable", "gone", "no"))],
  [shippedTitle("recovery-loop.part", "replace"), button(shippedLabel("recovery-loop.part", "replace", "replace"))],
  [recoveryTitle("ask-continue"), button(shippedLabel("recovery-loop.part", "go_on", "yes"))],
  [recoveryTitle("ask-recovery"), button(shippedLabel("recovery-loop.part", "keep_recovering", "yes"))],
  [
    pattern`${shippedTitle("no-leader", "hand_over")}|${shippedTitle("high-latency", "hand_over")}`,
    button(shippedLabel("no-leader", "hand_over", "yes"), shippedLabel("high-latency", "hand_over", "yes")),
  ],
  [
    shippedTitle("snapshot-destination.part", "own_snapshot"),
    button(shippedLabel("snapshot-destination.part", "own_snapshot", "yes")),
  ],
  [shippedTitle("upgrade-leader.part", "in_storage"), button(shippedLabel("upgrade-leader.part", "in_storage", "no"))],
  [shippedTitle("rollback-upgrade", "loss"), (_, { text }) => (text.includes(ACCEPT_LOSS) ? ACCEPT_LOSS : "")],
  // The seal was a false alarm.
  [shippedTitle("reopen-after-seal", "storage"), button(shippedLabel("reopen-after-seal", "storage", "no"))],
  [shippedTitle("reopen-after-seal", "which_list"), "none"],
  [shippedTitle("reopen-after-seal", "prefix"), "none"],
];

/** Matches any of these labels. A button that opens a form ends in an ellipsis. */
export function button(...labels: readonly string[]): RegExp {
  return new RegExp(`^(?:${labels.map((label) => RegExp.escape(label)).join("|")})…?$`, "u");
}

/** Answers truthfully if the question is about a fact, and chooses to continue if it is a decision. */
export async function answerTo(environment: Environment, screen: Screen): Promise<Answer> {
  const [, answer] = RULES.find(([title]) => title.test(screen.title)) ?? [];
  if (answer === undefined) throw new Error(`unknown question: ${screen.title}`);
  return typeof answer === "function" ? await answer(environment, screen) : answer;
}

/** Whether as many nodes as the question asks for still have their data. */
export async function canComeBack(environment: Environment, { title, text }: Screen): Promise<boolean> {
  const question = text
    .match(/.* of them [^.?]*\?|[^.?\n]*\?/gu)
    ?.find((sentence) => nodesIn(environment, sentence).length > 0);
  if (question === undefined) throw new Error(`"${title}" does not say which nodes it asks about`);
  const withData = (await Promise.all(nodesIn(environment, question).map(environment.faults.hasData))).filter(Boolean);
  return withData.length >= Number(/Can (\d) of /u.exec(question)?.[1] ?? 1);
}
