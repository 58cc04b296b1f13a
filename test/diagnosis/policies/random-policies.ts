/* Random policies and paths over few names, so that most paths match several rules. */
import type { Dice } from "../../support/dice.ts";

export const NAMES = ["a", "ab", "b", "blue"];
const CAPABILITIES = ["create", "read", "update", "patch", "delete", "list", "sudo"];

export function randomPath(dice: Dice): string {
  const segments = Array.from({ length: dice.between(1, 4) }, () => dice.pick([...NAMES, "a", "a", "+", "a*"]));
  return segments.join("/") + (dice.chance(0.25) ? "/" : "");
}

function randomPattern(dice: Dice, templates: readonly string[]): string {
  const pickSegment = () => {
    if (templates.length > 0 && dice.chance(0.12)) return dice.pick(["", "", "a"]) + dice.pick(templates);
    return dice.chance(0.05) ? dice.pick(["*", "a*", "+a", "a+"]) : dice.pick([...NAMES, "a", "a", "+", "+"]);
  };
  const body = Array.from({ length: dice.between(1, 4) }, pickSegment).join("/");
  // The servers refuse `+*`.
  return ((dice.chance(0.1) ? "/" : "") + body + dice.pick(["", "", "", "/", "/*", "/*", "*"])).replaceAll("+*", "+/*");
}

function randomSettings(dice: Dice): object {
  if (dice.chance(0.08)) return { policy: dice.pick(["deny", "read", "write", "sudo"]) };
  return { capabilities: [...CAPABILITIES.filter(() => dice.chance(0.3)), ...(dice.chance(0.08) ? ["deny"] : [])] };
}

/** Generates a random policy, in one of the formats that people use. */
export function randomPolicy(dice: Dice, templates: readonly string[] = []): string {
  const stanzas = Array.from({ length: dice.between(1, 8) }, () => ({
    path: randomPattern(dice, templates),
    settings: randomSettings(dice),
  }));
  const byPath = stanzas.map(({ path, settings }) => ({ [path]: settings }));
  if (dice.chance(0.2))
    return JSON.stringify({ path: dice.chance(0.5) ? byPath : Object.assign({}, ...byPath) }, undefined, dice.below(3));
  const end = dice.pick(["\n", "\r\n"]);
  const blocks = stanzas.map(({ path, settings }) => {
    const [key, value] = Object.entries(settings)[0] ?? [];
    const comment = dice.pick(["", "", '# path "*" {', '// "deny"', '/* path "a/*" { policy = "sudo" } */']);
    const text = JSON.stringify(value).replace('"]', dice.pick(['"]', '",]', `"${end}]`]));
    return `${comment}${end}path "${path}"${dice.pick([" ", "", end])}{${dice.pick([" ", `${end}\t`])}${key} = ${text}${end}}`;
  });
  return blocks.join(end) + end;
}
