import type { Dispatcher } from "undici";
import { setLimit } from "../running-time.ts";

export type WireRequest = {
  readonly method: "GET" | "POST" | "PUT" | "PATCH" | "DELETE";
  readonly url: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: string;
  /** From the call to the last byte, in milliseconds of running time. */
  readonly timeoutMs: number;
  readonly maxBytes: number;
  readonly signal?: AbortSignal;
};

/** A response with any status code. */
export type WireResponse = {
  readonly statusCode: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly text: string;
};

/** Thrown when sealwatch itself ended a call. */
export class CallAbortedError extends Error {
  readonly kind: "timeout" | "aborted" | "too-large";

  constructor(kind: CallAbortedError["kind"]) {
    super(kind);
    this.name = "CallAbortedError";
    this.kind = kind;
  }
}

/**
 * Sends one request and reads its whole response; follows no redirect. Throws `CallAbortedError` when the time is over,
 * the caller gave up or the response is too large, and the socket's own error otherwise.
 */
export async function send(dispatcher: Dispatcher, request: WireRequest): Promise<WireResponse> {
  const { promise, resolve, reject } = Promise.withResolvers<WireResponse>();
  let head: Head = { statusCode: 0, headers: {} };
  const chunks: Buffer[] = [];
  exchange(dispatcher, request, {
    head: (received) => (head = received),
    data: (chunk) => chunks.push(chunk),
    end: () => {
      const [first, ...others] = chunks;
      const bytes = first === undefined || others.length > 0 ? Buffer.concat(chunks) : first;
      resolve({ ...head, text: bytes.toString("utf8") });
    },
    fail: reject,
  });
  return await promise;
}

/** A response whose body the caller reads. Leaving the iteration early closes the connection. */
export type WireStream = Omit<WireResponse, "text"> & { readonly body: AsyncIterable<Buffer> };

/** At most this much of a stream is buffered ahead of its reader; then the connection is paused. */
const AHEAD_BYTES = 256 * 1024;

/**
 * Sends one request and gives its response's body as it comes; follows no redirect. Both the call and the iteration
 * throw `CallAbortedError` when the time is over, the caller gave up or the response is too large, and the socket's own
 * error otherwise.
 */
export async function openStream(dispatcher: Dispatcher, request: WireRequest): Promise<WireStream> {
  const { promise, resolve, reject } = Promise.withResolvers<WireStream>();
  const chunks: Buffer[] = [];
  let held = 0;
  let over: { readonly error?: unknown } | undefined;
  let wake = (): void => {};
  const call = exchange(dispatcher, request, {
    head: (head) => resolve({ ...head, body: read() }),
    data: (chunk) => {
      chunks.push(chunk);
      held += chunk.length;
      if (held > AHEAD_BYTES) call.pause();
      wake();
    },
    end: () => {
      over = {};
      wake();
    },
    fail: (error) => {
      // Data that arrived before a connection broke is still delivered, but not after sealwatch ended the call.
      if (error instanceof CallAbortedError) chunks.length = 0;
      over = { error };
      reject(error);
      wake();
    },
  });

  /** Gives the next piece as soon as there is one; undefined at the end. */
  const take = async (): Promise<Buffer | undefined> => {
    const isWaiting = (): boolean => chunks.length === 0 && over === undefined;
    while (isWaiting()) await new Promise<void>((resume) => (wake = resume));
    const chunk = chunks.shift();
    if (chunk === undefined && over !== undefined && "error" in over) throw over.error;
    held -= chunk?.length ?? 0;
    if (held <= AHEAD_BYTES) call.resume();
    return chunk;
  };

  async function* read(): AsyncGenerator<Buffer, void, undefined> {
    try {
      for (let chunk = await take(); chunk !== undefined; chunk = await take()) yield chunk;
    } finally {
      call.leave();
    }
  }

  return await promise;
}

type Head = Pick<WireResponse, "statusCode" | "headers">;

/** Receives a response: its head, its data, and then either `end` or `fail`. */
type ResponseHandler = {
  readonly head: (head: Head) => void;
  readonly data: (chunk: Buffer) => void;
  readonly end: () => void;
  readonly fail: (error: unknown) => void;
};

type Exchange = {
  readonly pause: () => void;
  readonly resume: () => void;
  /** Ends the call, if it is still running, without reporting a failure. */
  readonly leave: () => void;
};

/**
 * Runs one request within its time and size limits. It uses undici's low-level `dispatch`, which saves a stream per
 * response.
 */
function exchange(dispatcher: Dispatcher, request: WireRequest, handler: ResponseHandler): Exchange {
  const { signal, maxBytes } = request;
  let connection: Dispatcher.DispatchController | undefined;
  let over = false;
  let bytes = 0;

  const finish = (): boolean => {
    if (over) return false;
    over = true;
    cancelLimit();
    signal?.removeEventListener("abort", giveUp);
    return true;
  };
  // Undici reacts to an abort only once it is connected, and a frozen node never accepts. So the caller is notified
  // directly.
  const cut = (kind: CallAbortedError["kind"]): void => {
    const error = new CallAbortedError(kind);
    if (!finish()) return;
    connection?.abort(error);
    handler.fail(error);
  };
  // A signal that aborts at a deadline, such as a scrape's, is reported as a timeout too.
  const giveUp = (): void =>
    cut((signal?.reason as Error | undefined)?.name === "TimeoutError" ? "timeout" : "aborted");
  const fail = (error: unknown): void => {
    if (finish()) handler.fail(error);
  };

  const cancelLimit = setLimit(request.timeoutMs, () => cut("timeout"));
  signal?.addEventListener("abort", giveUp, { once: true });
  if (signal?.aborted === true) giveUp();
  else {
    try {
      dispatcher.dispatch(optionsOf(request), {
        onRequestStart: (controller) => {
          connection = controller;
          if (over) controller.abort(new CallAbortedError("aborted"));
        },
        onResponseStart: (_controller, statusCode, headers) => {
          if (!over && statusCode >= 200) handler.head({ statusCode, headers: flatten(headers) });
        },
        onResponseData: (_controller, chunk) => {
          bytes += chunk.length;
          if (bytes > maxBytes) cut("too-large");
          else if (!over) handler.data(chunk);
        },
        onResponseEnd: () => {
          if (finish()) handler.end();
        },
        onResponseError: (_controller, error) => fail(error),
      });
    } catch (error) {
      fail(error);
    }
  }
  return {
    pause: () => connection?.pause(),
    resume: () => connection?.resume(),
    leave: () => {
      if (finish()) connection?.abort(new CallAbortedError("aborted"));
    },
  };
}

function optionsOf({ url, method, headers, body }: WireRequest): Dispatcher.DispatchOptions {
  const { origin, pathname, search } = new URL(url);
  return { origin, path: pathname + search, method, headers, body: body ?? null };
}

/** Joins repeated headers. Most responses have none and are returned unchanged. */
function flatten(headers: Readonly<Record<string, string | string[] | undefined>>): Readonly<Record<string, string>> {
  const isFlat = Object.values(headers).every((value) => typeof value === "string");
  if (isFlat) return headers as Readonly<Record<string, string>>;
  return Object.fromEntries(
    Object.entries(headers).flatMap(([name, value]) =>
      value === undefined ? [] : [[name, Array.isArray(value) ? value.join(", ") : value]],
    ),
  );
}
