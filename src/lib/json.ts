/** A value that survives JSON unchanged: what runs store, send and hash. */
export type Json = string | number | boolean | null | readonly Json[] | { readonly [key: string]: Json };

/**
 * Writes JSON with sorted keys, so that equal values have equal text and equal hashes. As in `JSON.stringify`, a key
 * whose value is undefined is left out rather than written as null.
 */
export function canonicalJson(value: Json): string {
  if (Array.isArray(value)) return `[${(value as readonly Json[]).map(canonicalJson).join(",")}]`;
  if (value !== null && typeof value === "object") {
    const entries = Object.entries(value as { readonly [key: string]: Json | undefined }).flatMap(([key, held]) =>
      held === undefined ? [] : [[key, held] as const],
    );
    const sorted = entries.sort(([left], [right]) => (left < right ? -1 : 1));
    return `{${sorted.map(([key, held]) => `${JSON.stringify(key)}:${canonicalJson(held)}`).join(",")}}`;
  }
  return JSON.stringify(value);
}

/** Compares plain data. It is quick for values that share most of their parts. */
export function isSameData(left: unknown, right: unknown): boolean {
  if (left === right) return true;
  if (Array.isArray(left) && Array.isArray(right))
    return left.length === right.length && left.every((item, index) => isSameData(item, right[index]));
  if (!isRecord(left) || !isRecord(right)) return false;
  return Object.keys({ ...left, ...right }).every((key) => isSameData(left[key], right[key]));
}

/**
 * A limit in bytes does not bound the heap, because `{},` takes twenty times its length in memory. No real response
 * comes near these limits.
 */
const LIMITS = { containers: 500_000, values: 3_000_000, keysOfOneObject: 100_000 };

/**
 * Text up to this length is always parsed, because it is too short to exhaust the heap. The longest audit record that
 * is read fits, so a client cannot hide its request by making the record look like a JSON bomb.
 */
const ALWAYS_READ = 1_100_000;

/** True if the text has so many tiny values that parsing and checking it could exhaust the heap. */
export function isJsonBomb(text: string): boolean {
  if (text.length <= ALWAYS_READ) return false;
  const outerKeys: number[] = [];
  let [containers, values, keys] = [0, 0, 0];
  for (let at = 0; at < text.length; at++) {
    const character = text.charAt(at);
    if (character === '"') at = endOfString(text, at);
    else if (character === ",") values += 1;
    else if (character === ":") keys += 1;
    else if ("]}".includes(character)) keys = outerKeys.pop() ?? 0;
    else if ("[{".includes(character)) {
      outerKeys.push(keys);
      [containers, keys] = [containers + 1, 0];
    }
    if (containers > LIMITS.containers || values > LIMITS.values || keys > LIMITS.keysOfOneObject) return true;
  }
  return false;
}

function endOfString(text: string, start: number): number {
  let at = start + 1;
  while (at < text.length && text[at] !== '"') at += text[at] === "\\" ? 2 : 1;
  return at;
}

/** Undefined if the text is not JSON, or is a JSON bomb. */
export function parseJson(text: string): unknown {
  if (isJsonBomb(text)) return undefined;
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

export function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}
