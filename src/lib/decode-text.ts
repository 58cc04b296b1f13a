export type Encoding = "utf-8" | "utf-16le" | "utf-16be";

/**
 * The bytes are not text in a supported encoding. The message says why and what to do; the caller adds the file and
 * line.
 */
export class EncodingError extends Error {
  readonly line: number;
  readonly column: number;

  constructor(message: string, textBefore: string) {
    super(message);
    this.name = "EncodingError";
    const lines = textBefore.split("\n");
    this.line = lines.length;
    this.column = (lines.at(-1)?.length ?? 0) + 1;
  }
}

/** Detects the encoding by the byte-order mark; without a mark it is UTF-8. */
export function encodingOf([first, second]: Uint8Array): Encoding {
  if (first === 0xff && second === 0xfe) return "utf-16le";
  if (first === 0xfe && second === 0xff) return "utf-16be";
  return "utf-8";
}

/**
 * Decodes a whole file and drops its byte-order mark. Throws `EncodingError` instead of guessing: a name in
 * Windows-1252 that is read with a replacement character would be another name.
 */
export function decodeText(bytes: Uint8Array): string {
  const encoding = encodingOf(bytes);
  const text = decodeStrictly(bytes, encoding);
  const zero = text.indexOf("\0");
  if (zero === -1) return text;
  throw new EncodingError(
    "holds a zero byte, as a binary file or UTF-16 without a byte-order mark does; save the file as UTF-8",
    text.slice(0, zero),
  );
}

function decodeStrictly(bytes: Uint8Array, encoding: Encoding): string {
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch {
    const before = textBeforeFault(bytes, encoding);
    if (encoding !== "utf-8") throw new EncodingError("holds broken UTF-16; save the file as UTF-8", before);
    const markBytes = bytes[0] === 0xef && bytes[1] === 0xbb && bytes[2] === 0xbf ? 3 : 0;
    const byte = bytes[markBytes + new TextEncoder().encode(before).length] ?? 0;
    throw new EncodingError(
      `holds the byte 0x${byte.toString(16).toUpperCase()}, which is not UTF-8; save the file as UTF-8`,
      before,
    );
  }
}

/** The decoder does not say where it failed, so the longest beginning that it accepts is found by bisection. */
function textBeforeFault(bytes: Uint8Array, encoding: Encoding): string {
  let [good, bad, text] = [0, bytes.length + 1, ""];
  while (bad - good > 1) {
    const middle = Math.floor((good + bad) / 2);
    try {
      text = new TextDecoder(encoding, { fatal: true }).decode(bytes.subarray(0, middle), { stream: true });
      good = middle;
    } catch {
      bad = middle;
    }
  }
  return text;
}
