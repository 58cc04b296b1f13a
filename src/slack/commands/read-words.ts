/** How Slack wraps what people type: `<@U123|bob>`, `<#C123|prod>`, `<https://vault.example|vault.example>`. */
const SLACK_MARKUP = /<(?:[@#](?<id>[A-Z0-9]+)|(?<address>(?:https?|mailto):[^|>]+))(?:\|(?<label>[^>]*))?>/gu;
const ENTITIES: Readonly<Record<string, string>> = { "&amp;": "&", "&lt;": "<", "&gt;": ">" };

/**
 * Splits a command's text into words, and undoes what Slack and phones change: wrapped names, curly quotes, dashes,
 * non-breaking and zero-width spaces. Quotes keep words together: `why="disk full"`.
 */
export function readWords(text: string): readonly string[] {
  const plain = text
    .normalize("NFC")
    .replaceAll(SLACK_MARKUP, (...found) => unwrap(found.at(-1) as MarkupMatch))
    .replaceAll(/&(?:amp|lt|gt);/gu, (entity) => ENTITIES[entity] ?? entity)
    .replaceAll(/[\u200B-\u200D\u2060\uFEFF]/gu, "")
    .replaceAll(/[\u201C-\u201F\u00AB\u00BB]/gu, '"')
    .replaceAll(/[\u2018-\u201B]/gu, "'");
  // A lone quote or an empty pair of quotes is not a word.
  return split(plain)
    .map(normalizeDashes)
    .filter((word) => word !== "");
}

type MarkupMatch = { readonly id?: string; readonly address?: string; readonly label?: string };

function unwrap({ id, address, label }: MarkupMatch): string {
  return label === undefined || label === ""
    ? (id ?? address?.replace(/^mailto:/u, "") ?? "")
    : label.replace(/^@/u, "");
}

/** A quote opens at the start of a word or after `=`. If it is not closed, it runs to the end. */
const WORD = /(?:[^\s=]*=)?(?:"(?<double>[^"]*)(?:"|$)|'(?<single>[^']*)(?:'|$))|\S+/gu;

function split(text: string): readonly string[] {
  return [...text.matchAll(WORD)].map(({ 0: word, groups }) => {
    const quoted = groups?.["double"] ?? groups?.["single"];
    if (quoted === undefined) return word;
    const name = /^[^\s="']*=/u.exec(word)?.[0] ?? "";
    return `${name}${quoted}`;
  });
}

/** Phones turn `--` into a dash, and pasted text may contain Unicode hyphens. */
function normalizeDashes(word: string): string {
  return word
    .replace(/^[\u2013\u2014\u2015](?=\p{Letter})/u, "--")
    .replace(/^-(?=[a-z]{2})/u, "--")
    .replaceAll(/[\u2010-\u2015\u2212]/gu, "-");
}
