/** The label of every button anywhere in a payload. */
export function buttonLabels(value: unknown): readonly string[] {
  if (typeof value !== "object" || value === null) return [];
  const { type, text } = value as { readonly type?: unknown; readonly text: { readonly text: string } };
  return type === "button" ? [text.text] : Object.values(value).flatMap(buttonLabels);
}

/** Those that Slack may cut. */
export function longLabels(labels: readonly string[]): readonly string[] {
  return [...new Set(labels)].filter(({ length }) => length > 30);
}
