import type { DocumentPath } from "../lib/document/positions.ts";
import type { Finding } from "../lib/finding.ts";
import { needsKeyHolders } from "../vocabulary/site.ts";
import { offersOf, type Declared } from "./annotations.ts";
import type { Block, Entry, WrittenRunbook } from "./assembly/written.ts";
import { maskTemplate } from "./expression/mask-values.ts";
import { parseFile } from "./parse.ts";
import type { CheckStep, ManualStep } from "./schema.ts";
import { sentencesOf, templatesOf, type Choice } from "./text.ts";
import { inferOffers, inferProhibitions, inferRemedies, inferTask, inferWarning } from "./wording-fallback.ts";

type Hint = { readonly path: DocumentPath; readonly effect: string; readonly declaration: string };

/** Notes where a valid file relies on the wording fallback, and says what to declare instead. */
export function wordingHints(file: string, text: string): readonly Finding[] {
  const parsing = parseFile(file, text);
  if (!parsing.ok) return [];
  const { parsed } = parsing;
  const { explicit } = "written" in parsed ? parsed.written : parsed.extension;
  const ofLines = "written" in parsed ? byHandHints(parsed.written) : [];
  const hints =
    "written" in parsed
      ? runbookHints(parsed.written)
      : Object.entries(parsed.extension.add).flatMap(([point, entries]) => listHints(entries, ["add", point]));
  return [...ofLines, ...(explicit === true ? [] : hints)].map(({ path, effect, declaration }) => ({
    file,
    ...parsed.positions.at(path),
    rule: "inferred-from-wording",
    level: "note",
    message: `only the wording ${effect}; declare ${declaration}`,
  }));
}

/** Every plain `byHand` line gets a hint, because the patterns miss a remedy that is worded differently. */
function byHandHints({ byHand = [] }: WrittenRunbook): readonly Hint[] {
  return byHand.flatMap((line, index) => {
    if (typeof line !== "string") return [];
    const remedies = inferRemedies(line);
    const remedy = remedies.length === 0 ? 'a "remedy" if it acts on nodes' : `"remedy: [${remedies.join(", ")}]"`;
    const effect = "decides when this line is withheld";
    return [{ path: ["byHand", index], effect, declaration: `it as "say: TEXT", with ${remedy}` }];
  });
}

function runbookHints({ goal = [], steps, onCancel }: WrittenRunbook): readonly Hint[] {
  return [
    ...goal.flatMap(({ shows, unverified }, index) => [
      ...textHints(shows.yes, ["goal", index, "shows", "yes"]),
      ...textHints(shows.no, ["goal", index, "shows", "no"]),
      ...textHints(unverified, ["goal", index, "unverified"]),
    ]),
    ...listHints(steps, ["steps"]),
    ...listHints(onCancel?.steps ?? [], ["onCancel", "steps"]),
  ];
}

function listHints(entries: readonly Entry[], at: DocumentPath): readonly Hint[] {
  return entries.flatMap((entry, index) =>
    entryHints(entry).map((hint) => ({ ...hint, path: [...at, index, ...hint.path] })),
  );
}

// oxlint-disable-next-line complexity -- one line a kind
function entryHints(entry: Entry): readonly Hint[] {
  if ("steps" in entry) return [...stopHints(entry), ...listHints(entry.steps, ["steps"])];
  if ("check" in entry) return checkHints(entry);
  if ("manual" in entry) return taskHints(entry);
  if ("ask" in entry) return textHints(entry.ask, ["ask"], entry);
  if ("say" in entry) return textHints(entry.say, ["say"], entry, entry.finish ? undefined : inferWarning);
  if ("wait" in entry) return textHints(entry.progress, ["progress"], entry, inferWarning);
  if ("do" in entry) return textHints(entry.shows, ["shows"], entry, inferWarning);
  if (!("causes" in entry)) return [];
  return [
    ...entry.causes.flatMap(({ subject, sentences }) => textHints(sentences, ["causes", subject], entry, inferWarning)),
    ...textHints(entry.none, ["none"], entry, inferWarning),
  ];
}

function stopHints({ stop }: Block): readonly Hint[] {
  return Array.isArray(stop)
    ? stop.flatMap((each, index) => textHints(each.say, ["stop", index, "say"], each))
    : textHints(stop?.say, ["stop", "say"], stop);
}

function checkHints(step: CheckStep): readonly Hint[] {
  const { shows, otherwise, fold } = step;
  const warns = fold === true ? undefined : inferWarning;
  const shown =
    typeof shows !== "object" || Array.isArray(shows)
      ? textHints(shows, ["shows"], step, warns)
      : Object.entries(shows).flatMap(([key, text]) =>
          textHints(text, ["shows", key], step, key === "no" ? undefined : warns),
        );
  const offer = [...offersOf(step), ...offersOf(otherwise)];
  return [...shown, ...textHints(otherwise?.say, ["otherwise", "say"], { offer })];
}

function taskHints(step: ManualStep): readonly Hint[] {
  const path = ["manual"];
  const commands = templatesOf(step.commands).map(maskTemplate);
  const { textFirst, secrets } = inferTask(templatesOf(step.manual).map(maskTemplate).join(" "), commands);
  const forbids = (masked: string): boolean => inferProhibitions({ text: masked, masked }) !== "";
  const hints = [...textHints(step.manual, path, step, step.remedy && forbids)];
  if (textFirst && step.textFirst === undefined)
    hints.push({ path, effect: "puts this text before its commands", declaration: '"textFirst: true" on the step' });
  if (secrets && step.secrets === undefined && !needsKeyHolders(commands))
    hints.push({ path, effect: "adds the warning not to paste secrets", declaration: '"secrets: true" on the step' });
  return hints;
}

/** `warns` is unset for a text that is shown the same whether it warns or not. */
function textHints(
  text: string | readonly Choice[] | undefined,
  at: DocumentPath,
  owner: Declared = {},
  warns?: (masked: string) => boolean,
): readonly Hint[] {
  return sentencesOf(text ?? []).flatMap(({ template, offer, warning = owner.warning, isCause, at: inner }) => {
    const path = [...at, ...inner];
    const masked = maskTemplate(template);
    const hints = [...new Set(offer === undefined ? inferOffers(masked) : [])]
      .filter((id) => !offersOf(owner).includes(id))
      .map((id) => ({
        path,
        effect: "offers a runbook here",
        declaration: `"offer: ${id}" beside the sentence's "say", or on the step`,
      }));
    if (warning === undefined && !isCause && warns?.(masked) === true)
      hints.push({ path, effect: "makes this a warning", declaration: 'it as a sentence, "- warning: TEXT"' });
    return hints;
  });
}
