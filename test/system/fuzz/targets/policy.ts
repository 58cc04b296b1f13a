import assert from "node:assert/strict";
import { evaluateRequest } from "../../../../src/diagnosis/policies/evaluate-request.ts";
import { findDecidingRules } from "../../../../src/diagnosis/policies/match-rules.ts";
import { mergeCapabilities, parsePolicy } from "../../../../src/diagnosis/policies/parse-policy.ts";
import { proposeStanza } from "../../../../src/diagnosis/policies/propose-stanza.ts";
import { possibleReleases } from "../../../../src/diagnosis/policies/releases.ts";
import { rulesOf } from "../../../../src/diagnosis/policies/rules.ts";
import { randomPath, randomPolicy } from "../../../diagnosis/policies/random-policies.ts";
import { fuzzerOf } from "../fuzz.ts";
import { mutateText } from "../mutate.ts";

const DICTIONARY = [
  "{",
  "}",
  "[",
  "]",
  '"',
  "\\",
  "/*",
  "*/",
  "#",
  "<<EOT\n",
  "\nEOT\n",
  "{{",
  "}}",
  "`",
  "path",
  "allowed_parameters",
  "\\U7fffffff",
];

const SERVER = { product: "vault", version: "1.21.4" } as const;

const rulesIn = (...sources: readonly string[]) =>
  rulesOf(
    sources.map((source) => ({ ...parsePolicy(source), name: "p", namespace: "" })),
    "none",
    0,
  );

/** A policy is read or refused. Its text stays in code spans, and a proposed stanza adds the one capability and no other. */
export const policy = fuzzerOf({
  make: (dice) => {
    const source = randomPolicy(dice, ["{{identity.entity.name}}"]);
    const operation = dice.pick(["read", "update", "delete"]);
    return {
      source: dice.chance(0.7) ? mutateText(dice, source, DICTIONARY) : source,
      path: randomPath(dice),
      operation,
    };
  },
  read: ({ source, path, operation }) => {
    if (parsePolicy(source) === undefined) return false;
    const request = { ...SERVER, namespace: "", path, operation, parameters: [], hasEntity: false } as const;
    const { facts, verdict } = evaluateRequest(rulesIn(source), request);
    for (const fact of facts)
      assert.match(fact.replaceAll(/`[^`\n]*`/gu, ""), /^[\w .,'()]*$/u, "a policy's text left its span");
    const stanza = verdict === "allowed" ? undefined : proposeStanza(rulesIn(source), request, "")?.text;
    if (stanza === undefined) return true;
    const heldWith = (...sources: readonly string[]) =>
      mergeCapabilities(
        findDecidingRules(
          rulesIn(...sources).filter(({ applies }) => applies),
          { path, operation, release: possibleReleases(SERVER)[0] },
        ),
      );
    const gained = heldWith(source, stanza).filter((capability) => !heldWith(source).includes(capability));
    // The stanza also decides the list of the folder with the same name, so it repeats a `list` that the token has there.
    const listing = { ...request, operation: "list", path: path.endsWith("/") ? path : `${path}/` };
    const hadList = evaluateRequest(rulesIn(source), listing).verdict === "allowed";
    const added = gained.filter((capability) => capability !== "list" || !hadList);
    assert.deepEqual(added, [operation], "the stanza is not the narrowest");
    return true;
  },
});
