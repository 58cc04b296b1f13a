import { findCause, ExplainedError, HttpStatusError, WRONG_SERVER } from "../../cloud/cloud-failure.ts";
import { RESUME_INCOMPLETE, type CloudResponse, type Send } from "../../cloud/cloud-transport.ts";
import { timeoutSignal } from "../../lib/running-time.ts";
import type { Part } from "./pages-and-parts.ts";

/**
 * A resumable upload that has begun. The SDK's own upload stream is not used, because it retries on timers that outlive
 * an abort.
 */
export type Upload = {
  /** This URL is a credential: nothing else is needed to write the object. */
  readonly url: string;
  readonly send: Send;
  readonly signal: AbortSignal;
};

/** The last part comes with the MD5 of the whole object, and its response is the object's JSON. */
export async function sendPart({ url, send, signal }: Upload, part: Part, md5?: string): Promise<string> {
  const end = part.start + part.bytes.length;
  for (let start = part.start; ;) {
    const headers = {
      "content-range": `bytes ${start === end ? "*" : `${start}-${end - 1}`}/${part.isLast ? end : "*"}`,
      ...(md5 === undefined ? {} : { "x-goog-hash": `md5=${md5}` }),
    };
    const body = part.bytes.subarray(start - part.start);
    const response = await send({ method: "PUT", url, headers, body, signal }).catch(explainLost);
    if (response.status !== RESUME_INCOMPLETE) {
      if (part.isLast) return response.text;
      throw new ExplainedError("invalid-answer", "the server ended the upload before its last part", WRONG_SERVER);
    }
    const persisted = persistedBytes(response);
    if (persisted === end && !part.isLast) return "";
    if (persisted <= start || persisted > end)
      throw new ExplainedError("invalid-answer", `the server has kept ${persisted} of ${end} bytes`, WRONG_SERVER);
    start = persisted;
  }
}

/** Google may keep only the beginning of a part. */
function persistedBytes({ headers }: CloudResponse): number {
  const last = /^bytes=0-(\d+)$/u.exec(headers["range"] ?? "")?.[1];
  return last === undefined ? 0 : Number(last) + 1;
}

function explainLost(error: unknown): never {
  const { status, serviceCode } = findCause(error, HttpStatusError) ?? {};
  if (status === 404 || status === 410)
    throw new ExplainedError("server-error", "the server has lost the upload", "try again");
  if (status === 400 && serviceCode === "invalid")
    throw new ExplainedError(
      "server-error",
      "the server refuses what arrived, as it does when the checksum differs",
      "try again",
    );
  throw error;
}

/** Cancelling only tidies up, so it must not hold up a failure or an abort for long. */
const CANCEL_MS = 1000;

/** Never throws. */
export async function cancelUpload({ url, send }: Upload): Promise<void> {
  await send({ method: "DELETE", url, headers: {}, signal: timeoutSignal(CANCEL_MS) }).catch(() => {});
}
