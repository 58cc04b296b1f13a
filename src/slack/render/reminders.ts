import type { Timestamp } from "../../lib/clock.ts";
import type { OpenRun } from "../../runs/engine/run.ts";
import { KEYS } from "../ids.ts";
import { context, section, type RenderedMessages, type DesiredMessage } from "./content.ts";
import { line, link, mentions, time } from "./mrkdwn.ts";
import { pageOf } from "./run-card.ts";
import type { RunContext } from "./run-context.ts";

export type Question = {
  /** The key of its message. */
  readonly key: string;
  /** The question's summary, as mrkdwn: `*approval needed:* Restart vault-2`. */
  readonly asks: string;
  /** The ids of the members and user groups who should answer; may be empty. */
  readonly asked: readonly string[];
  /** The members for whom those user groups stand. */
  readonly inGroups?: readonly string[] | undefined;
  /** Set if too few approvers can answer: why, as mrkdwn. The question is then escalated at once. */
  readonly shortage?: string | undefined;
  readonly expiresAt?: Timestamp;
};

/** The reminder and the escalation of each open question, once their time has come. Each is sent only once. */
export function waitMessages(run: OpenRun, questions: readonly Question[], runContext: RunContext): RenderedMessages {
  const { now, waits } = runContext;
  const messages: DesiredMessage[] = [];
  const later: Timestamp[] = [];
  for (const question of questions) {
    // The wait counts from when the question appeared in Slack.
    const posted = waits.postedAt(question.key);
    const due = (afterMs: number, wanted: (since: Timestamp) => DesiredMessage): void => {
      if (posted !== undefined && posted + afterMs <= now) messages.push(wanted(posted));
      else later.push((posted ?? now) + afterMs);
    };
    due(waits.remindAfterMs, (since) => reminder(question, since));
    if (waits.escalateTo !== undefined) {
      const to = waits.escalateTo;
      const afterMs = question.shortage === undefined ? waits.escalateAfterMs : 0;
      due(afterMs, (since) => escalation({ run, question, since, to }, runContext));
    }
  }
  return { messages, againAt: later.length === 0 ? undefined : Math.min(...later) };
}

function reminder({ key, asks, asked, inGroups = [], expiresAt }: Question, since: Timestamp): DesiredMessage {
  const sentence = `:bell: *Still waiting* since ${time(since, "{time}")}: ${asks}`;
  const text = `${mentions(asked)} ${sentence}`.trim();
  return {
    key: KEYS.reminder(key),
    mode: "once",
    urgent: true,
    direct: { to: [...asked, ...inGroups], text: sentence, about: key },
    text,
    blocks: [
      section(text),
      context(
        "the buttons are on the original message, further up",
        expiresAt === undefined ? undefined : `it expires ${time(expiresAt)}`,
      ),
    ],
  };
}

type Escalation = {
  readonly run: OpenRun;
  readonly question: Question;
  readonly since: Timestamp;
  readonly to: string;
};

/** A person or user group is mentioned in the thread. A channel gets its own message, with a link to the question. */
function escalation({ run, question, since, to }: Escalation, runContext: RunContext): DesiredMessage {
  const isChannel = /^[CG]/u.test(to);
  const why = question.shortage === undefined ? `*No answer* since ${time(since, "{time}")}:` : `${question.shortage};`;
  const text = `${isChannel ? "" : mentions([to])} :mega: ${why} ${question.asks} on ${line(run.cluster, 100)}`.trim();
  const { linkOf } = runContext.waits;
  return {
    key: KEYS.escalation(question.key),
    mode: "once",
    urgent: true,
    ...(isChannel ? { channel: to } : {}),
    direct: { to: [to], text: `:mega: ${why} ${question.asks}`, about: question.key },
    text,
    blocks: [
      section(text),
      context(
        link(linkOf?.(question.key), "The question in Slack"),
        link(pageOf(run, runContext.externalUrl), "Run on the web"),
        question.expiresAt === undefined ? undefined : `it expires ${time(question.expiresAt)}`,
      ),
    ],
  };
}
