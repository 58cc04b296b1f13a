/*
 * The product's own words, for tests that must find a step or a button on a screen. Each is read from its source by id,
 * so that rewording it breaks no test. `shipped-wording.test.ts` checks the ids, also those in slow tests, so pass them
 * as string literals.
 */
import { sealSentence } from "../../src/diagnosis/evaluation/intentional-seal.ts";
import type { RecoveryStep, StepKind } from "../../src/diagnosis/recovery/step.ts";
import { titleOf } from "../../src/diagnosis/recovery/wording.ts";
import type { Step } from "../../src/runbook/schema.ts";
import { allSteps } from "../../src/runbook/steps.ts";
import { readShipped } from "./shipped-runbook.ts";

const PLACEHOLDER = /\$\{[^}]*\}/u;

/** Nodes are called like `vault-2`, or by their address. The digit tells them from ordinary words. */
const ANY_NODES = String.raw`[^\s,\d]*\d[^\s,]*(?:,\s+[^\s,]+)*`;

/** Matches a step's title, with any values for its placeholders. A part is named like `unseal.part`. */
export function shippedTitle(runbook: string, step: string): RegExp {
  const { title } = findStep(runbook, step);
  const pieces = title?.replaceAll("`", "").split(PLACEHOLDER) ?? [];
  if (pieces.join("") === "") throw new Error(`${step} of ${runbook} has no words of its own in its title`);
  return new RegExp(pieces.map(wrappable).join(".+?"), "u");
}

/** The text of a step's button. `choice` is `done`, `skip`, an option, or a key of `instead`. */
export function shippedLabel(runbook: string, step: string, choice: string): string {
  const found = findStep(runbook, step);
  const labels: Readonly<Record<string, string | undefined>> = {
    ...("labels" in found && found.labels),
    ...("instead" in found && found.instead),
  };
  const label = labels[choice];
  if (label === undefined) throw new Error(`${step} of ${runbook} has no label for ${choice}`);
  return label;
}

/** What a person must type to answer a question. */
export function shippedPhrase(runbook: string, step: string): string {
  const found = findStep(runbook, step);
  const phrase = "ask" in found && found.answer.type === "string" ? found.answer.pattern : undefined;
  if (phrase === undefined) throw new Error(`${step} of ${runbook} asks for no phrase`);
  return phrase;
}

type RecoveryOptions = Pick<RecoveryStep, "subject" | "following"> & { readonly nodes?: readonly string[] };

/** Matches the title of a recovery step on the cluster `prod`. Without `nodes`, it may name any nodes. */
export function recoveryTitle(kind: StepKind, { nodes, ...step }: RecoveryOptions = {}): RegExp {
  if (nodes !== undefined) return new RegExp(wrappable(titleOf({ kind, nodes, ...step }, "prod")), "u");
  const forms = [["\0"], ["\0", "\0"]].map((names) =>
    titleOf({ kind, nodes: names, ...step }, "prod")
      .split(/\0(?:, \0)?/u)
      .map(wrappable)
      .join(ANY_NODES),
  );
  return new RegExp(`(?:${forms.join("|")})`, "u");
}

/** Matches what every screen says about a cluster that this person has sealed on purpose, at any time. */
export function sealedOnPurposeBy(by: string): RegExp {
  const pieces = sealSentence({ by, at: 0, run: "" }, 0).split("00:00");
  return new RegExp(pieces.map(wrappable).join(String.raw`[\d: -]+`), "u");
}

function findStep(runbook: string, id: string): Step {
  const found = allSteps({ runbook: readShipped(runbook).runbook, included: {} }).find(({ step }) => step.id === id);
  if (found === undefined) throw new Error(`${runbook} has no step ${id}`);
  return found.step;
}

/** A terminal may break a line at any space. */
function wrappable(text: string): string {
  return text
    .split(" ")
    .map((word) => RegExp.escape(word))
    .join(String.raw`\s+`);
}
