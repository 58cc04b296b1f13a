import type { Json } from "../lib/json.ts";

/** `{name}` or `{answer.data.field}`. Vault's own templates, `{{name}}`, are none. */
const PLACEHOLDER = /(?<!\{)\{([A-Za-z][\w.-]*)\}/gu;

/** Begins the placeholders that name a field of Vault's response. */
export const RESPONSE_PREFIX = "answer.";

export function placeholdersIn(text: string): readonly string[] {
  return [...text.matchAll(PLACEHOLDER)].map(([, name = ""]) => name);
}

/** The name, if the text is one placeholder and nothing else. */
export function wholePlaceholder(text: string): string | undefined {
  const [name] = placeholdersIn(text);
  return text === `{${name}}` ? name : undefined;
}

/** Replaces each placeholder once, so braces in a value stay text. */
export function fillText(text: string, valueOf: (name: string) => string): string {
  return text.replaceAll(PLACEHOLDER, (_, name: string) => valueOf(name));
}

/** Fills every text in a JSON value, but no key. A text that is one placeholder takes the type of its value. */
export function fillJson(template: Json, valueOf: (name: string) => Json): Json {
  if (typeof template === "string") {
    const name = wholePlaceholder(template);
    return name === undefined ? fillText(template, (each) => asText(valueOf(each))) : valueOf(name);
  }
  if (typeof template !== "object" || template === null) return template;
  if (Array.isArray(template)) return template.map((item: Json) => fillJson(item, valueOf));
  return Object.fromEntries(Object.entries(template).map(([key, value]) => [key, fillJson(value, valueOf)]));
}

export function asText(value: Json): string {
  return typeof value === "string" ? value : JSON.stringify(value);
}

type Inputs = Readonly<Record<string, { readonly type: string; readonly options?: readonly string[] }>>;

/**
 * A path as a policy can name it. An enum is replaced by its value. Any other value is not known when the policy is
 * written, so its segment becomes `+`, which Vault reads as any one segment.
 */
export function policyPath(path: string, inputs: Inputs, values: Readonly<Record<string, Json>>): string {
  const segmentOf = (segment: string): string =>
    placeholdersIn(segment).every((name) => inputs[name]?.type === "enum")
      ? fillText(segment, (name) => asText(values[name] ?? ""))
      : "+";
  return path.split("/").map(segmentOf).join("/");
}

/** The enums in a path. */
export function enumsIn(path: string, inputs: Inputs): readonly string[] {
  return [...new Set(placeholdersIn(path))].filter((name) => inputs[name]?.type === "enum");
}

/** Every combination of values that the enums in a path can have. */
export function choicesIn(path: string, inputs: Inputs): readonly Readonly<Record<string, string>>[] {
  return enumsIn(path, inputs).reduce<readonly Record<string, string>[]>(
    (chosen, name) => chosen.flatMap((held) => (inputs[name]?.options ?? []).map((one) => ({ ...held, [name]: one }))),
    [{}],
  );
}

/** Whether a value stays within its segment of a path, and means nothing to a policy or a URL. */
export function isPlainSegment(value: string): boolean {
  return /^[\w@:=,~][\w@:=,~.-]*$/u.test(value) && !value.includes("..");
}
