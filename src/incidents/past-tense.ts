import type { LogText, ProblemPeriod } from "./incident.ts";

/*
 * The history stores the diagnosis' sentences as they were said, also those of earlier releases, so their tense is
 * changed when they are shown. test/incidents/past-tense.test.ts fails for a problem whose verb is missing here.
 */

const pairs = (list: string): readonly (readonly [string, string])[] =>
  list.split(/,\s+/u).map((pair) => [pair.slice(0, pair.indexOf(" ")), pair.slice(pair.indexOf(" ") + 1)]);

const PAST: ReadonlyMap<string, string> = new Map(
  pairs(
    `is was, are were, has had, have had, does did, can could, cannot could not, may might, accepts accepted,
    answers answered, ask asked, belongs belonged, closes closed, counts counted, depends depended, elects elected,
    expires expired, fail failed, fails failed, get got, gets got, gives gave, becomes became, hang hung, holds held,
    keep kept, keeps kept, lacks lacked, looks looked, reaches reached, refuses refused, rejects rejected, reach reached,
    run ran, runs ran, seems seemed, sends sent, serves served, shows showed, succeeds succeeded, take took, takes took,
    terminates terminated, time timed, times timed, wait waited, waits waited, writes wrote, claims claimed,
    needs needed, signs signed`,
  ),
);

/** Phrases about the future. Converting them word by word would claim that the event has happened. */
const FORECASTS = [
  ["takes it down", "would have taken it down"],
  ["expires soon", "was about to expire"],
  ["terminates soon", "was about to terminate"],
  ["expires within", "was to expire within"],
  ["fail now or within", "failed, or were to fail within"],
] as const;

/**
 * The word after one of these is an infinitive or a noun, and keeps its form: "cannot ask", "the writes", "each time".
 */
const BEFORE_NO_VERB: ReadonlySet<string> = new Set(["to", "would", "not", "can", "cannot", "may", "the", "each"]);

type DescribedProblem = Pick<ProblemPeriod, "says" | "to" | "isUnchecked" | "reason">;

/** A problem's sentence without its explanation. It is in the present tense only while the polls find the problem. */
export function describeProblem({ says, to, isUnchecked = false }: DescribedProblem): string {
  const clause = says.replace(/[:.] .*$/su, ".");
  return to === undefined && !isUnchecked ? clause : pastTense(clause);
}

export function describeWithReason(problem: DescribedProblem): string {
  const sentence = describeProblem(problem);
  return problem.reason === undefined ? sentence : `${sentence.replace(/\.$/u, "")} because of ${problem.reason}.`;
}

/**
 * Puts the caption of a log quote into the past tense after its failure has ended. Only a caption with "since" needs
 * that, because only such a caption says that the failure continues.
 */
export function pastQuote(text: LogText): LogText {
  return text.replace(/^((?:[^`:]|`[^`]*`)*?) since (?=\d)/u, (_all, head: string) => `${pastTense(head)} from `);
}

/** Text in backticks is not changed. */
function pastTense(text: string): string {
  let previous = "";
  return FORECASTS.reduce((rest, [present, past]) => rest.replace(present, past), text).replaceAll(
    /`[^`]*`|(?<![^\s,`])[^\s,`]+?(?=\.?(?:[\s,`]|$))/gu,
    (word) => {
      const past = BEFORE_NO_VERB.has(previous) ? undefined : PAST.get(word);
      previous = word;
      return past ?? word;
    },
  );
}
