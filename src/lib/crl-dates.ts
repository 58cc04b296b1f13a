import type { Timestamp } from "./clock.ts";
import { parseIsoTime } from "./iso-time.ts";

type CrlDates = { readonly thisUpdate: Timestamp; readonly nextUpdate: Timestamp };

/** Enough for any issuer's name, which stands before the dates. */
const CRL_HEAD_BYTES = 4096;

const SEQUENCE = 0x30;
const CENTURY_OF = new Map<number, (text: string) => string>([
  [0x17, (text: string) => (text < "50" ? "20" : "19")],
  [0x18, () => ""],
]);

/** Reads only the start of a CRL in DER (RFC 5280, section 5.1). Undefined if it is empty, or has no `nextUpdate`. */
export async function readCrlDates(body: AsyncIterable<Uint8Array>): Promise<CrlDates | undefined> {
  let head = Buffer.alloc(0);
  for await (const chunk of body) {
    head = Buffer.concat([head, chunk]);
    if (head.length >= CRL_HEAD_BYTES) break;
  }
  const list = elementAt(head, elementAt(head, 0).start);
  if (head[0] !== SEQUENCE || list.tag !== SEQUENCE) return undefined;
  const times: (Timestamp | undefined)[] = [];
  for (let at = list.start; at < Math.min(list.end, head.length) && times.length < 2; at = elementAt(head, at).end) {
    const { tag, start, end } = elementAt(head, at);
    const text = head.toString("latin1", start, end);
    const century = CENTURY_OF.get(tag)?.(text);
    if (century !== undefined)
      times.push(parseIsoTime((century + text).replace(/^(\d{4})(..)(..)(..)(..)(..)Z$/u, "$1-$2-$3T$4:$5:$6Z")));
  }
  const [thisUpdate, nextUpdate] = times;
  return thisUpdate === undefined || nextUpdate === undefined ? undefined : { thisUpdate, nextUpdate };
}

/** The tag of a DER element, and where its content starts and ends. */
function elementAt(der: Buffer, at: number): { readonly tag: number; readonly start: number; readonly end: number } {
  const first = der[at + 1] ?? 0;
  const start = at + 2 + (first < 0x80 ? 0 : first - 0x80);
  const length = first < 0x80 ? first : der.subarray(at + 2, start).reduce((sum, byte) => sum * 256 + byte, 0);
  return { tag: der[at] ?? 0, start, end: start + length };
}
