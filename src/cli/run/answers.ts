/** The options and arguments of an answer. */
export type AnswerArguments = {
  readonly reason: string;
  readonly phrase: string | undefined;
  readonly gate: string | undefined;
  /** Prefix of the hash of the plan that the user saw; undefined means the plan that was just shown. */
  readonly plan: string | undefined;
  /** Id of the prompt that the user saw. */
  readonly prompt?: string | undefined;
  readonly breakGlass: boolean;
  /** The words after the run id: an answer's value. */
  readonly text: string;
};

/** A subcommand that answers a run. It applies to the run's current step or gate. */
export type AnswerCommand = {
  readonly name: keyof typeof TAKES;
  /** Selects the command's options. `approval` adds --phrase, --plan and --break-glass. */
  readonly takes: "reason" | "reason-if-unknown" | "approval" | "text" | "nothing";
};

/** The terminal offers every answer that Slack offers. `answer-requests.ts` has the request of each. */
const TAKES = {
  approve: "approval",
  reject: "reason",
  answer: "text",
  "change-answer": "nothing",
  confirm: "nothing",
  retry: "reason-if-unknown",
  reopen: "nothing",
  skip: "reason",
  "mark-done": "reason",
  abort: "reason",
  extend: "nothing",
  join: "nothing",
  "take-over": "nothing",
} as const;

export const answerCommands = Object.entries(TAKES).map(([name, takes]) => ({ name, takes }) as AnswerCommand);
