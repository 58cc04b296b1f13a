import { waitFor } from "../../../../src/demo/wait-for.ts";
import { recoveryTitle, shippedLabel, shippedTitle } from "../../../support/shipped-wording.ts";
import { pattern } from "../../../support/text-matchers.ts";
import { answerTo, button, canComeBack } from "./answers.ts";
import { createCommandRunner, hostsOf, instructionsIn, nodesIn, type CommandRunner } from "./commands.ts";
import type { Environment } from "./environment.ts";
import type { Screen } from "./phone.ts";

type Session = Environment & { readonly runCommands: CommandRunner; hasAcceptedLoss: boolean; isRepaired?: boolean };

/** How long the operator waits for the next screen. After a repair, the nodes' retries have backed off. */
const PATIENCE_MS = { failed: 4000, done: 25_000, repaired: 90_000, nothingToDo: 45_000, noRequest: 130_000 } as const;
const MAX_REPEATS = 6;
const MAX_OFFERS = 2;

const LOSS = /\bwrites?\b[^.]*\blost\b|\bloses? (?:every|all|the)\b[^.]*\bwrites?\b/iu;
const REPAIR_KMS = /\b(?:Restore|Fix|Repair|[Uu]nseal) (?:the |its )?(?:KMS|transit)\b/u;
const REPAIR_NETWORK =
  /\b(?:check|fix|repair|restore|open|reconnect)\b.*\b(?:(?<!sealwatch's own )network|firewalls?|cluster port|port 8201)\b/iu;
const POWER_OFF = /[^.]*\bis broken, power it off\b/u;
const CHANGES_A_NODE = /systemctl (?:start|stop|restart)|operator unseal/u;

/** There is no attacker, so the operator only confirms these. emergency-seal-commands.slow.test.ts runs their commands. */
const ABOUT_THE_ATTACKER = [
  shippedTitle("reopen-after-seal", "findings"),
  shippedTitle("reopen-after-seal", "cut_off"),
  shippedTitle("reopen-after-seal", "by_hand"),
  shippedTitle("reopen-after-seal", "credentials"),
  shippedTitle("reopen-after-seal", "let_in"),
];

const IS_IT_GONE = shippedTitle("recovery-loop.part", "gone");
const KEEPS_RELAPSING = pattern`${recoveryTitle("fix", { subject: "relapse" })}|${recoveryTitle("fix", { subject: "relapse", following: "unseal" })}`;
const KMS_WORKS = [
  shippedLabel("kms-test.part", "restore_kms", "done"),
  shippedLabel("kms-unavailable", "returns", "skip"),
  shippedLabel("kms-unavailable", "told", "done"),
];
const FIXED = [
  shippedLabel("recovery-loop.part", "reported", "done"),
  shippedLabel("recovery-loop.part", "relapsed", "done"),
  shippedLabel("clients-failing", "fix_unwatched", "done"),
];

/** Does what the screens say until a run ends as resolved after the last fault. Throws at a dead end. */
export async function operate(environment: Environment, signal: AbortSignal): Promise<void> {
  const session = { ...environment, runCommands: createCommandRunner(environment), hasAcceptedLoss: false };
  const seen: Screen[] = [];
  for (;;) {
    const screen = await nextScreen(environment, seen, signal);
    seen.push(screen);
    await environment.phone.screenshot(screen);
    if (seen.filter(({ title }) => title === screen.title).length > MAX_REPEATS)
      throw new Error(`the run loops at "${screen.title}"`);
    if (seen.filter((each) => each.kind === "end" && !isResolved(each)).length > MAX_OFFERS)
      throw new Error(`the offered runs end early too: ${screen.title}`);
    if (!isResolved(screen)) await HANDLERS[screen.kind](session, screen);
    else if (await environment.faults.injectRest()) await environment.phone.start("recover-cluster prod");
    else return;
  }
}

function isResolved({ kind, title }: Screen): boolean {
  return kind === "end" && title.startsWith("Resolved");
}

const HANDLERS: Readonly<Record<Screen["kind"], (session: Session, screen: Screen) => Promise<unknown>>> = {
  task: doTask,
  question: async (session, screen) =>
    await (IS_IT_GONE.test(screen.title) ? decideOnLoss : answerQuestion)(session, screen),
  withdrawn: async (session, screen) => await waitOrSkip(session, screen, PATIENCE_MS.nothingToDo),
  gate: async (session, screen) => {
    const approvers = (["bob", "carol"] as const).slice(0, Number(/\(\d of (\d)\)/u.exec(screen.text)?.[1] ?? 1));
    for (const by of approvers)
      await session.phone.press(screen, findLabel(screen, /^Approve/u), { by, type: () => session.cluster.name });
  },
  failure: async (session, screen) => {
    const hasWorked = screen.commands.length > 0 && (await session.runCommands(screen));
    if (!(await movesOn(session, screen, hasWorked ? PATIENCE_MS.done : PATIENCE_MS.failed)))
      await session.phone.press(screen, findLabel(screen, /^Try again/u));
  },
  unknown: async (session, screen) => {
    if (!(await movesOn(session, screen, PATIENCE_MS.done)))
      await session.phone.press(screen, findLabel(screen, /^Try again/u), { by: "bob", type: () => "I saw no effect" });
  },
  end: async ({ phone }, screen) => {
    const offer = screen.buttons.find(({ label }) => /^(?:Start: |Reopen)/u.test(label));
    if (offer === undefined) throw new Error(`the run ended early: ${screen.title}`);
    await phone.press(screen, offer.label);
  },
};

async function answerQuestion(session: Session, screen: Screen): Promise<void> {
  await session.runCommands(screen);
  await session.faults.powerOffBroken(nodesIn(session, POWER_OFF.exec(screen.text)?.[0] ?? ""));
  const answer = await answerTo(session, screen);
  if (typeof answer !== "string") {
    await session.phone.press(screen, findLabel(screen, answer));
    return;
  }
  const form = await session.phone.press(screen, findLabel(screen, /^(?:Continue|Answer)…/u), { type: () => answer });
  if (form === undefined) return;
  session.transcript.add(LOSS.test(form) ? "CONFIRMED a loss of writes" : "that form named no loss of writes");
  if (!LOSS.test(form)) return;
  session.hasAcceptedLoss = true;
  session.writer.acceptLoss();
}

async function decideOnLoss(session: Session, screen: Screen): Promise<void> {
  await session.runCommands(screen);
  if (!(await canComeBack(session, screen))) {
    await session.phone.press(screen, shippedLabel("recovery-loop.part", "gone", "done"));
    return;
  }
  const hasRepaired = await followText(session, screen);
  await waitOrSkip(session, screen, PATIENCE_MS[hasRepaired ? "repaired" : "failed"]);
}

async function doTask(session: Session, screen: Screen): Promise<void> {
  const { phone, faults } = session;
  const done = screen.buttons.find(({ isPrimary, label }) => isPrimary || KMS_WORKS.includes(label))?.label;
  if (done !== undefined && ABOUT_THE_ATTACKER.some((title) => title.test(screen.title))) {
    await phone.press(screen, done);
    return;
  }
  if (done !== undefined && FIXED.includes(done)) return await fixCause(session, screen);
  const named = hostsOf(session, screen);
  const isChange = screen.commands.some((command) => CHANGES_A_NODE.test(command)) || REPAIR_KMS.test(screen.title);
  if (isChange) await faults.inject("before", named);
  const hasRepaired = await followText(session, screen);
  const succeeded = await session.runCommands(screen, async (line) => {
    // People confirmed that a rollback loses everything since its snapshot. That includes the writes after their
    // confirmation.
    if (session.hasAcceptedLoss && line.includes("snapshot restore")) session.writer.acceptLoss();
    const isInterrupted = line.includes("systemctl stop") && (await faults.inject("stopped", named));
    return !(isInterrupted && (await movesOn(session, screen, PATIENCE_MS.done)));
  });
  if (isChange || hasRepaired) await faults.inject("after", named);
  const hasActed = succeeded && screen.commands.some((command) => !command.startsWith("journalctl"));
  const patienceMs = hasRepaired
    ? PATIENCE_MS.repaired
    : PATIENCE_MS[hasActed ? "done" : screen.commands.length > 0 ? "failed" : "nothingToDo"];
  if (done !== undefined && screen.title.includes("?")) throw new Error(`unknown question: ${screen.title}`);
  if (done !== undefined && succeeded) await phone.press(screen, done);
  else await waitOrSkip(session, screen, patienceMs);
}

/** A fault that only struck once needs no repair. */
async function fixCause(session: Session, screen: Screen): Promise<void> {
  await session.runCommands(screen);
  const withData = await Promise.all(nodesIn(session, screen.title).map(session.faults.hasData));
  const wasOnce = KEEPS_RELAPSING.test(screen.title) && session.repair === undefined && withData.every(Boolean);
  const label =
    session.repair?.needsRestart === true
      ? button(shippedLabel("recovery-loop.part", "reported", "restart"))
      : button(...FIXED);
  if ((await followText(session, screen)) || wasOnce) await session.phone.press(screen, findLabel(screen, label));
  else await waitOrSkip(session, screen, PATIENCE_MS.done);
}

/** Carries out the instructions that have no command. Returns whether that repaired something. */
async function followText(session: Session, screen: Screen, text = screen.text): Promise<boolean> {
  const { cluster, hosts, faults, target } = session;
  const named = nodesIn(session, screen.title);
  let hasRepaired = await repairOutage(session, screen, text);
  for (const sentence of instructionsIn(text)) {
    const name = /\bput\b.*`\.\/(vault|bao)`/iu.exec(sentence)?.[1];
    if (name !== undefined) for (const node of cluster.nodes) await hosts.upload(node, target.binary, name);
    if (REPAIR_KMS.test(sentence) && (await faults.repairKms())) hasRepaired = true;
    if (REPAIR_NETWORK.test(sentence) && faults.repairNetwork(named.length > 0 ? named : cluster.nodes))
      hasRepaired = true;
  }
  return hasRepaired;
}

/** The operator does not know the outage, and repairs it only when a task asks for a fix and the screen names the cause. */
async function repairOutage(session: Session, screen: Screen, text: string): Promise<boolean> {
  const { repair, phone, transcript } = session;
  const isAsked = /^\W*(?:Fix|Check|Find|Restore)\b/u.test(screen.title);
  if (repair === undefined || session.isRepaired || !isAsked) return false;
  // The card has the quote as soon as it has read the cluster.
  const isNamed = async () => repair.named.test(`${phone.readCard(screen)}\n${text}`) || undefined;
  if (!(await waitFor("the cause", isNamed, { timeoutMs: 10_000, everyMs: 200 }).catch(() => false))) return false;
  await repair.run();
  transcript.add("REPAIR what the screen names");
  session.isRepaired = true;
  return true;
}

/**
 * Waits for the next screen. If none comes, it follows the screen's text and help, and as a last resort skips the task.
 */
async function waitOrSkip(session: Session, screen: Screen, patienceMs: number): Promise<void> {
  const { phone } = session;
  if (await movesOn(session, screen, patienceMs)) return;
  const text = phone.read()?.text ?? "";
  const help = (await phone.press(screen, "Not working?")) ?? "";
  if (
    await movesOn(session, screen, (await followText(session, screen, `${text}\n${help}`)) ? PATIENCE_MS.repaired : 0)
  )
    return;
  const skip = screen.buttons.find(
    ({ label, dialog }) =>
      ["Skip…", shippedLabel("recovery-loop.part", "gone", "skip")].includes(label) || dialog !== "",
  );
  if (skip !== undefined) await phone.press(screen, skip.label, { type: () => "It had no effect" });
}

async function movesOn({ phone }: Session, screen: Screen, timeoutMs: number): Promise<boolean> {
  const isGone = async () => (isSame(phone.read(), screen) ? undefined : true);
  return await waitFor("another screen", isGone, { timeoutMs, everyMs: 200 }).catch(() => false);
}

async function nextScreen({ phone }: Environment, seen: readonly Screen[], signal: AbortSignal): Promise<Screen> {
  const read = async (): Promise<Screen | undefined> => {
    const screen = phone.read();
    return seen.some((each) => isSame(screen, each)) ? undefined : screen;
  };
  return await waitFor(`a screen after "${seen.at(-1)?.title ?? "the start"}"`, read, {
    timeoutMs: PATIENCE_MS.noRequest,
    everyMs: 200,
    signal,
  });
}

function isSame(one: Screen | undefined, other: Screen): boolean {
  return one?.ts === other.ts && one.title === other.title && one.commands.join() === other.commands.join();
}

function findLabel({ title, buttons }: Screen, wanted: RegExp): string {
  const found = buttons.find(({ label }) => wanted.test(label));
  if (found === undefined) throw new Error(`"${title}" has no button like ${wanted.source}`);
  return found.label;
}
