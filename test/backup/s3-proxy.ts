import { createHash } from "node:crypto";
import { request as forward, type IncomingMessage, type ServerResponse } from "node:http";
import { buffer } from "node:stream/consumers";
import { errorBody, serveHttp, type FaultServer } from "./fault-server.ts";

/** What a server does with the headers that S3 gained after 2021: `x-amz-checksum-*`, and `If-None-Match` on a write. */
export type Support = "knows" | "ignores" | "refuses";

const NEWER_HEADER = /^(?:x-amz-(?:sdk-)?checksum-|x-amz-trailer$|if-none-match$)/u;

/** Stands before moto, which accepts nearly everything, and is as strict as real servers are. `partChecksums` has the header of each part. */
export async function serveS3Proxy(
  moto: string,
  support: Support,
  beforeCompletion?: () => Promise<void>,
): Promise<FaultServer & { readonly partChecksums: readonly string[] }> {
  const partChecksums: string[] = [];
  let isCrc32Announced = false;

  const refusalOf = ({ method, url = "", headers }: IncomingMessage, body: Buffer): [number, string] | undefined => {
    if (support === "refuses" && Object.keys(headers).some((name) => NEWER_HEADER.test(name)))
      return [501, "NotImplemented"];
    if (url.includes("?uploads")) isCrc32Announced = support === "knows" && "x-amz-checksum-algorithm" in headers;
    if (isCompletion(method, url) && body.includes("<ChecksumCRC32>") !== isCrc32Announced)
      return [400, "InvalidRequest"];
    if (method !== "PUT") return undefined;
    partChecksums.push(...["x-amz-checksum-crc32", "content-md5"].filter((name) => name in headers));
    if (support === "knows" && "x-amz-checksum-crc32" in headers !== isCrc32Announced) return [400, "InvalidRequest"];
    const md5 = headers["content-md5"];
    return md5 === undefined || md5 === createHash("md5").update(body).digest("base64")
      ? undefined
      : [400, "BadDigest"];
  };

  const handle = async (response: ServerResponse, request: IncomingMessage): Promise<void> => {
    const { method, url = "" } = request;
    const body = await buffer(request);
    const refusal = refusalOf(request, body);
    if (refusal !== undefined) return void response.writeHead(refusal[0]).end(errorBody(refusal[1]));
    if (isCompletion(method, url)) await beforeCompletion?.();
    const known = Object.entries(request.headers).filter(([name]) => support === "knows" || !NEWER_HEADER.test(name));
    forward(`${moto}${url}`, { method, headers: Object.fromEntries(known) }, (upstream) => {
      upstream.pipe(response.writeHead(upstream.statusCode ?? 502, upstream.headers));
    }).end(body);
  };

  return { ...(await serveHttp((response, request) => void handle(response, request))), partChecksums };
}

function isCompletion(method: string | undefined, url: string): boolean {
  return method === "POST" && url.includes("uploadId=");
}
