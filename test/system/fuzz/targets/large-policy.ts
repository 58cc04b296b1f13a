import assert from "node:assert/strict";
import { evaluateRequest } from "../../../../src/diagnosis/policies/evaluate-request.ts";
import { parsePolicy } from "../../../../src/diagnosis/policies/parse-policy.ts";
import { rulesOf } from "../../../../src/diagnosis/policies/rules.ts";
import { randomPath, randomPolicy } from "../../../diagnosis/policies/random-policies.ts";
import { fuzzerOf } from "../fuzz.ts";

const UNITS = ["a", "/", "+/", "*", "{{", "}}", "{{identity.entity.name}}", "[", "{", "/*", "<<A\n", "\\", '"', " "];
const SIZE = 60_000;

const SERVERS = [
  { product: "vault", version: "1.21.4" },
  { product: "vault", version: "2.2.3" },
  { product: "openbao", version: "2.7.2" },
] as const;

/**
 * A policy in which one piece is repeated many times is read or refused. Leaving out the rules that do not concern
 * the path changes no verdict.
 */
export const largePolicy = fuzzerOf({
  make: (dice) => {
    const text = Array.from({ length: dice.between(1, 3) }, () => randomPolicy(dice, ["{{identity.entity.name}}"]))
      .filter((each, index) => index === 0 || !each.startsWith("{"))
      .join("");
    const inPath = text.indexOf('path "') + 'path "'.length + dice.below(4);
    const at = dice.chance(0.6) ? inPath : dice.below(text.length);
    const unit = dice.chance(0.7) ? dice.pick(UNITS) : text.slice(at, at + dice.between(1, 12)) || "a";
    const operation = dice.pick(["read", "list"]);
    const path = dice.chance(0.2) ? randomPath(dice).toUpperCase() : randomPath(dice);
    return { text, at, unit, request: { ...dice.pick(SERVERS), path, operation } };
  },
  read: ({ text, at, unit, request }) => {
    const parsed = parsePolicy(text.slice(0, at) + unit.repeat(SIZE / unit.length) + text.slice(at));
    const evaluate = (parts) => {
      const policies = parts.map((stanzas) => ({ stanzas, name: "p", namespace: "" }));
      const asked = { ...request, namespace: "", parameters: [], hasEntity: false };
      return evaluateRequest(rulesOf(policies, "none", 0, request.path), asked).verdict;
    };
    if (parsed === undefined) return false;
    const verdict = evaluate([parsed.stanzas]);
    // No rule is left out of a policy that has one short rule.
    const whole = evaluate(parsed.stanzas.map((stanza) => [stanza]));
    assert.ok(verdict === "unknown" || verdict === whole, `${verdict} instead of ${whole}`);
    return true;
  },
});
