import type { IncomingMessage } from "node:http";
import { PassThrough, type Transform } from "node:stream";
import { setImmediate as nextTurn } from "node:timers/promises";
import { createBrotliDecompress, createGunzip, createInflate, createZstdDecompress } from "node:zlib";
import { createJsonSplitter, createLineSplitter, isJsonDocument, toLine } from "../../audit-log/split-lines.ts";
import { parseJson } from "../../lib/json.ts";
import { otlpLines } from "../otlp.ts";
import type { LogSink } from "./log-source.ts";

/** Why a body was not received. `busy`: there is no room for it now. */
export type BodyFault = "too-large" | "busy" | "unknown-encoding" | "undecodable" | "aborted";

const DECODERS = new Map<string, () => Transform>([
  ["identity", () => new PassThrough()],
  ["gzip", createGunzip],
  ["deflate", createInflate],
  ["br", createBrotliDecompress],
  ["zstd", createZstdDecompress],
]);

/**
 * `turnBytes` is how much is read in one turn of the event loop. A much higher limit would make a scrape wait. With a
 * much lower one, refusing a backlog's retries would take all the time, and the backlog would never shrink.
 */
type ReadLimits = { readonly lineBytes: number; readonly turnBytes: number };

/**
 * Decompresses a body, and asks `check` about its size so far at every step. After a fault the rest is discarded, so that
 * the sender gets to read the response.
 */
export async function receiveBody(
  request: IncomingMessage,
  check: (bytes: number) => BodyFault | undefined,
): Promise<Buffer | BodyFault> {
  if (request.destroyed) return "aborted";
  const decoder = DECODERS.get(request.headers["content-encoding"]?.toLowerCase() || "identity")?.();
  if (decoder === undefined) return "unknown-encoding";
  const chunks: Buffer[] = [];
  let bytes = 0;
  const { promise, resolve } = Promise.withResolvers<BodyFault | undefined>();
  decoder.on("data", (chunk: Buffer) => {
    const fault = check((bytes += chunk.length));
    if (fault !== undefined) return resolve(fault);
    // Small pieces are copied together, because each would keep the whole buffer alive that it is a part of.
    const last = chunks.at(-1);
    if (last !== undefined && last.length + chunk.length <= 4096) chunks.splice(-1, 1, Buffer.concat([last, chunk]));
    else chunks.push(chunk);
  });
  decoder.on("end", () => resolve(undefined)).on("error", () => resolve("undecodable"));
  request.once("close", () => request.readableEnded || resolve("aborted")).pipe(decoder);
  const fault = await promise;
  request.unpipe(decoder).resume();
  decoder.removeAllListeners("data").destroy();
  const received = chunks.splice(0);
  return fault ?? Buffer.concat(received);
}

/**
 * Passes a body's lines to the sink. Returns false, without passing any line, if the body is OTLP that cannot be
 * decoded.
 */
export async function readLines(body: Buffer, sink: Pick<LogSink, "read">, limits: ReadLimits): Promise<boolean> {
  const { lineBytes: maxBytes, turnBytes } = limits;
  const bytes = body.toString("utf8", 0, 3) === "\uFEFF" ? body.subarray(3) : body;
  if (/^\s*\{\s*"resourceLogs"/u.test(bytes.toString("latin1", 0, 64))) {
    const lines = otlpLines(parseJson(bytes.toString("utf8")));
    let inTurn = 0;
    for (const { text, at } of lines ?? []) {
      sink.read(toLine(text, maxBytes), at);
      inTurn += text.length + 1;
      if (inTurn < turnBytes) continue;
      inTurn = 0;
      await nextTurn();
    }
    return lines !== undefined;
  }
  const create = isJsonDocument(bytes) ? createJsonSplitter : createLineSplitter;
  const splitter = create({ maxBytes, onLine: (line) => sink.read(line) });
  for (let start = 0; start < bytes.length; start += turnBytes) {
    if (start > 0) await nextTurn();
    splitter.push(bytes.subarray(start, start + turnBytes));
  }
  splitter.end();
  return true;
}
