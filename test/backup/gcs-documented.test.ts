import { createHash } from "node:crypto";
import type { ServerResponse } from "node:http";
import { buffer } from "node:stream/consumers";
import { gzipSync } from "node:zlib";
import { describe, expect, it } from "@jest/globals";
import { failureOf } from "./cloud-faults.ts";
import { gcsAt, keysOf, never, noise, PART_BYTES, QUICK } from "./cloud-destinations.ts";
import { inPieces } from "./make-snapshot.ts";
import { serveRelay, type Seen } from "./relay.ts";

/* Behaviour that Google documents and fake-gcs-server does not implement, on stand-ins that respond in the documented shapes. */

const CONTENT = noise(4 * PART_BYTES + 1000);
const KEY = "projects/p/locations/eu/keyRings/r/cryptoKeys/k";

async function serve(handle: (request: Seen, response: ServerResponse) => void) {
  return await serveRelay("http://127.0.0.1", (request, response) => {
    handle(request, response);
    return "done";
  });
}

function json(response: ServerResponse, status: number, body: object): void {
  response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(body));
}

const errorOf = (reason: string) => ({ error: { errors: [{ reason }] } });

type Quirks = {
  /** What arrives of a part. */
  readonly arrives?: (body: Buffer) => Buffer;
  /** The response to the first request with each range is lost. */
  readonly losesAnswers?: boolean;
};

/** Keeps bytes by their offset, ignores those that it has, and makes the object only if its MD5 is the announced one. */
async function serveUploads({ arrives = (body) => body, losesAnswers = false }: Quirks = {}) {
  const state: { held: Buffer; object?: Buffer } = { held: Buffer.alloc(0) };
  const seenRanges = new Set<string>();
  const server = await serve(({ method, headers, body }, response) => {
    // Not the host that was called.
    const location = "http://127.0.0.1:1/upload/storage/v1/b/bucket/o?uploadType=resumable&upload_id=canary";
    if (method !== "PUT") return void response.writeHead(method === "POST" ? 200 : 499, { location }).end();
    const range = String(headers["content-range"]);
    const [, start, total] = /^bytes (\d+)-\d+\/(\d+|\*)$/u.exec(range) ?? [];
    state.held = Buffer.concat([state.held, arrives(body).subarray(state.held.length - Number(start))]);
    const isWhole = state.held.length === Number(total);
    const isRight = [undefined, `md5=${createHash("md5").update(state.held).digest("base64")}`].includes(
      headers["x-goog-hash"] as string,
    );
    if (isWhole && isRight) state.object = state.held;
    if (losesAnswers && !seenRanges.has(range)) {
      if (seenRanges.add(range)) response.destroy();
      return;
    }
    if (!isWhole) return void response.writeHead(308, { range: `bytes=0-${state.held.length - 1}` }).end();
    return json(
      response,
      isRight ? 200 : 400,
      isRight ? { generation: "1", size: String(state.held.length) } : errorOf("invalid"),
    );
  });
  return { ...server, state };
}

const write = async (endpoint: string, more = {}) =>
  await gcsAt(endpoint, "bucket", more).write("a.snap", inPieces(CONTENT, 70_001), never);

describe("a resumable upload to Cloud Storage", () => {
  it("sends the rest of a part of which the server stored only the beginning", async () => {
    await using server = await serveUploads({ arrives: (body) => body.subarray(0, PART_BYTES) });

    await write(server.endpoint, { limits: { ...QUICK, partBytes: 3 * PART_BYTES } });

    expect(server.state.object?.equals(CONTENT)).toBe(true);
  });

  it("is intact although the response to each part was lost once", async () => {
    await using server = await serveUploads({ losesAnswers: true });

    await write(server.endpoint);

    expect(server.state.object?.equals(CONTENT)).toBe(true);
  });

  it("makes no object of bytes that changed on their way, and is cancelled", async () => {
    await using server = await serveUploads({ arrives: (body) => Buffer.from(body).fill(0, 0, 4) });

    expect((await failureOf(write(server.endpoint))).message).toContain("when the checksum differs");

    expect(server.state.object).toBeUndefined();
    expect(server.seen.at(-1)?.method).toBe("DELETE");
  });

  it("gives up on a server that keeps nothing", async () => {
    await using server = await serveUploads({ arrives: () => Buffer.alloc(0) });

    expect((await failureOf(write(server.endpoint))).message).toContain(`has kept 0 of ${PART_BYTES} bytes`);
  });

  it("names the customer's key", async () => {
    await using server = await serveUploads();

    await write(server.endpoint, { kmsKeyName: KEY });

    expect(new URL(server.seen[0]?.url ?? "", server.endpoint).searchParams.get("kmsKeyName")).toBe(KEY);
  });
});

describe("Cloud Storage", () => {
  it("copies in as many calls as the server needs, each with the customer's key", async () => {
    await using server = await serve(({ url }, response) =>
      json(response, 200, url.includes("rewriteToken=more") ? { done: true } : { done: false, rewriteToken: "more" }),
    );

    await gcsAt(server.endpoint, "bucket", { kmsKeyName: KEY }).point("latest.snap", "a.snap", never);

    const keys = server.seen.map(({ url }) => new URL(url, server.endpoint).searchParams.get("destinationKmsKeyName"));
    expect(keys).toEqual([KEY, KEY]);
  });

  it("lists page after page, also past an empty one, and dates an object by its creation", async () => {
    const item = {
      name: "a.snap",
      size: "2000",
      timeCreated: "2026-01-02T03:04:05.678Z",
      updated: "2026-06-01T00:00:00Z",
    };
    await using server = await serve(({ url }, response) =>
      json(response, 200, {
        kind: "storage#objects",
        ...(url.includes("pageToken=second") ? { items: [item] } : { nextPageToken: "second" }),
      }),
    );

    const pages = await Array.fromAsync(gcsAt(server.endpoint, "bucket").pages(never));

    expect(pages).toEqual([[], [{ name: "a.snap", sizeBytes: 2000, modifiedMs: Date.parse(item.timeCreated) }]]);
  });

  it("unpacks an object that was packed on its way", async () => {
    const headers = {
      "x-goog-generation": "1",
      "x-goog-stored-content-encoding": "identity",
      "content-encoding": "gzip",
    };
    await using server = await serve(
      (_request, response) => void response.writeHead(200, headers).end(gzipSync("stored")),
    );

    expect(String(await buffer(gcsAt(server.endpoint, "bucket").read("a.snap", never)))).toBe("stored");
  });

  it("refuses an object that was unpacked on its way", async () => {
    const headers = { "x-goog-generation": "1", "x-goog-stored-content-encoding": "gzip" };
    await using server = await serve((_request, response) => void response.writeHead(200, headers).end("unpacked"));

    await expect(buffer(gcsAt(server.endpoint, "bucket").read("a.snap", never))).rejects.toThrow("as it is stored");
  });

  it.each([
    [403, "forbidden", "denied", "allow them storage.objects.list (roles/storage.objectViewer) on the bucket"],
    [403, "insufficientPermissions", "denied", "the token lacks the scope"],
    [403, "retentionPolicyNotMet", "refused", "retention policy"],
    [400, "cloudKmsDisabledKey", "denied", "cannot be used (cloudKmsDisabledKey)"],
    [429, "rateLimitExceeded", "rate-limited", "the server asks for fewer requests"],
    [400, "constructor", "refused", "the server said 400 constructor"],
  ])("explains %d %s", async (status, code, reason, said) => {
    await using server = await serve((_request, response) => json(response, status, errorOf(code)));

    const failure = await failureOf(keysOf(gcsAt(server.endpoint, "bucket")));

    expect(failure).toMatchObject({ reason, message: expect.stringContaining(said) });
  });
});
