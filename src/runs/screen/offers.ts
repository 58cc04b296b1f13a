import { stepAtPath } from "../../runbook/steps.ts";
import type { StepRecord } from "../engine/run.ts";
import { REOPEN_RUNBOOK, sealedOutcome } from "../engine/sealed-outcome.ts";
import type { AnyRun } from "./remarks.ts";

/** A runbook that people are told to start. */
export type RunbookOffer = { readonly id: string; readonly title: string };

/** Undefined for a runbook that cannot be started. */
export type TitleOf = (runbook: string) => string | undefined;

const MENTION =
  /(?<!(?:not|never|n't)\s)\b(?:start|run|use|with|see)\s(?:this runbook|(?:the\s)?runbook\s[`*"]?(?<id>[a-z][a-z0-9-]*))/giu;
const MOST = 3;

/** Those that the steps `offer` or mention, and those that `text` mentions. */
export function offersIn(
  run: AnyRun,
  shown: { readonly steps: readonly StepRecord[]; readonly text: string },
  titleOf?: TitleOf,
): readonly RunbookOffer[] {
  const texts = [shown.text, ...shown.steps.map(({ text }) => text)].join("\n");
  // A second run of the same runbook is of no use while this one is open.
  const same = run.status === "finished" ? run.runbook.id : [];
  const ids = [
    ...(sealedOutcome(run) === undefined ? [] : [REOPEN_RUNBOOK]),
    ...shown.steps.flatMap(({ id }) => stepAtPath(run, id)?.offer ?? []),
    ...[...texts.matchAll(MENTION)].flatMap(({ groups }) => groups?.["id"] ?? same),
  ];
  const known = [...new Set(ids)].flatMap((id) => {
    const title = titleOf?.(id);
    return title === undefined ? [] : [{ id, title }];
  });
  return known.slice(0, MOST);
}

export function offerLabel({ id, title }: RunbookOffer): string {
  return id === REOPEN_RUNBOOK ? "Reopen…" : `Start: ${title}`;
}
