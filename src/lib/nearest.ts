import { distance as editDistance } from "fastest-levenshtein";

/**
 * Finds the known name that a person most likely meant, or undefined when none is near (distance above a third of the
 * length).
 */
export function nearest(name: string, known: Iterable<string>): string | undefined {
  let best: string | undefined;
  let bestDistance = Math.max(1, Math.ceil(name.length / 3)) + 1;
  for (const candidate of known) {
    const distance = editDistance(name.toLowerCase(), candidate.toLowerCase());
    if (distance < bestDistance) {
      best = candidate;
      bestDistance = distance;
    }
  }
  return best;
}

/** Writes `; did you mean "x"?` or `; known: a, b, c`, to be put behind a refusal of an unknown name. */
export function suggestion(name: string, known: readonly string[]): string {
  const near = nearest(name, known);
  if (near !== undefined) return `; did you mean "${near}"?`;
  return known.length === 0 ? "" : `; known: ${[...known].sort().join(", ")}`;
}

/** Stricter than `nearest`: two swapped letters or one wrong letter, and two wrong ones only in a long word. */
export function isTypo(typed: string, word: string): boolean {
  if (Math.max(typed.length, word.length) < 4 || Math.abs(typed.length - word.length) > 2) return false;
  const distance = editDistance(typed, word);
  const letters = (text: string): string => text.split("").sort().join("");
  if (distance === 2 && letters(typed) === letters(word)) return true;
  if (typed[0] !== word[0]) return distance === 1 && word.length >= 6;
  return distance <= (Math.min(typed.length, word.length) >= 8 ? 2 : 1);
}
