/** These characters begin a JSON value or an XML tag, so their count bounds the work of parsing. */
const MARKS: readonly number[] = [...new TextEncoder().encode("<{[,")];

/** Limits one XML value, because the XML parsers need about 30 bytes of memory for each of its characters. */
const MAX_VALUE_BYTES = 2 * 1024 * 1024;

/**
 * Limits a response body that an SDK will parse, because parsing can take a hundred times the body's size in memory.
 * The returned function takes each chunk in turn, and says which limit is exceeded, if any.
 */
export function createBodyLimit(
  maxBytes: number,
  maxValues: number,
  mayBeXml = true,
): (chunk: Uint8Array) => string | undefined {
  const isMark = Array.from({ length: 256 }, (_, byte) => MARKS.includes(byte));
  let [bytes, values, valueStart] = [0, 0, 0];
  let isXml: boolean | undefined;
  return (chunk) => {
    for (let at = 0; at < chunk.length; at++) {
      const byte = chunk[at] ?? 0;
      if (isMark[byte] !== true) continue;
      isXml ??= mayBeXml && byte === MARKS[0];
      if (isXml && byte !== MARKS[0]) continue;
      values += 1;
      valueStart = bytes + at + 1;
    }
    bytes += chunk.length;
    if (bytes > maxBytes) return `an answer has more than ${maxBytes} bytes`;
    if (values > maxValues) return `an answer has more than ${maxValues} values`;
    const isLong = isXml === true && bytes - valueStart > MAX_VALUE_BYTES;
    return isLong ? `an answer has a value of more than ${MAX_VALUE_BYTES} bytes` : undefined;
  };
}
