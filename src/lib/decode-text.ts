/** The bytes are not text in a supported encoding. The caller puts the file, or "it", before the message. */
export class EncodingError extends Error {
  constructor() {
    super("is not UTF-8 text; save it as UTF-8");
    this.name = "EncodingError";
  }
}

/** Detects the encoding by the byte-order mark; without a mark it is UTF-8. */
export function encodingOf([first, second]: Uint8Array): "utf-8" | "utf-16le" | "utf-16be" {
  if (first === 0xff && second === 0xfe) return "utf-16le";
  if (first === 0xfe && second === 0xff) return "utf-16be";
  return "utf-8";
}

/**
 * Decodes a whole file and drops its byte-order mark. Throws `EncodingError` instead of guessing: a name in
 * Windows-1252 that is read with a replacement character would be another name.
 */
export function decodeText(bytes: Uint8Array): string {
  let text: string;
  try {
    text = new TextDecoder(encodingOf(bytes), { fatal: true }).decode(bytes);
  } catch {
    throw new EncodingError();
  }
  // UTF-16 without a mark can be valid UTF-8, with a zero byte beside each letter.
  if (text.includes("\0")) throw new EncodingError();
  return text;
}
