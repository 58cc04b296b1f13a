import { nodesIn } from "./commands.ts";
import type { Environment } from "./environment.ts";
import type { Screen } from "./phone.ts";

/** A pattern for the label to press, or the text to type. */
type Answer = RegExp | string;
type Rule = readonly [
  title: RegExp,
  answer: Answer | ((environment: Environment, screen: Screen) => Answer | Promise<Answer>),
];

const RULES: readonly Rule[] = [
  [
    /^Confirm first/u,
    ({ cluster }, { buttons }) => (buttons.some(({ label }) => label === "Continue…") ? cluster.name : /^Continue/u),
  ],
  [/come back\?/u, async (environment, screen) => ((await canComeBack(environment, screen)) ? /^Bring/u : /gone/u)],
  [/Test the KMS|Does the KMS work/u, ({ faults }) => (faults.kmsWorks() ? /^It works/u : /sealed|fails/u)],
  [/Is the key destroyed/u, /^Not confirmed/u],
  [/replacement join|^Rejoin .* now/u, /^Replace|^Rejoin/u],
  [/^Go on with/u, /^Go on/u],
  [/step down\?/u, /step.down/iu],
  [/cannot save the snapshot/u, /myself/u],
  [/Is the cause in the storage/u, /elsewhere/u],
  [/Accept the loss of data/u, (_, { text }) => /everything since the snapshot is lost/u.exec(text)?.[0] ?? ""],
  // The seal was a false alarm.
  [/Could the attacker read/u, /^No/u],
  [/Which tokens were stolen|Revoke all leases/u, "none"],
];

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
