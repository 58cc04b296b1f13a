/** A JSON object as it came over the wire: a payload, or a piece of Block Kit. */
export type Part = { readonly [key: string]: unknown };

export function isPart(value: unknown): value is Part {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

export function listAt(part: Part, key: string): readonly Part[] {
  const value = part[key];
  return Array.isArray(value) ? value.filter(isPart) : [];
}

/** Reads a field as text, which is how forms carry numbers and booleans. Undefined if it is absent or empty. */
export function textAt(part: Part, key: string): string | undefined {
  const value = part[key];
  if (typeof value === "string") return value === "" ? undefined : value;
  return typeof value === "number" || typeof value === "boolean" ? String(value) : undefined;
}
