import type { Receiver } from "@slack/bolt";

/** Whether Slack can reach us. In HTTP mode `connected` only means that we accept requests. */
export type TransportState = "connecting" | "connected" | "stopped";

/** How Slack's deliveries reach us: Socket Mode or HTTP. */
export type Transport = {
  readonly receiver: Receiver;
  /** Returns at once. Accepts deliveries until `stop`. */
  readonly start: () => void;
  readonly state: () => TransportState;
  /** Why the last attempt to connect failed; only in Socket Mode. */
  readonly why?: () => string | undefined;
  /** The number of open connections; undefined in HTTP mode. */
  readonly connections: () => number | undefined;
  readonly stop: () => Promise<void>;
  /** Handles Slack's requests; only in HTTP mode. */
  readonly handle?: HttpHandler;
};

/** The part of Node's request that we use. Header names are in lower case; the body can be read once. */
export type HttpRequest = AsyncIterable<Uint8Array> & {
  readonly headers: Readonly<Record<string, string | readonly string[] | undefined>>;
};

export type HttpResponse = {
  readonly headersSent: boolean;
  readonly writeHead: (status: number, headers?: Record<string, string>) => unknown;
  readonly end: (body?: string) => unknown;
};

/** Always responds, and never rejects. */
export type HttpHandler = (request: HttpRequest, response: HttpResponse) => Promise<void>;

/** Does nothing if a response has already been sent. */
export function sendStatus(response: HttpResponse, status: number, headers: Record<string, string> = {}): void {
  if (response.headersSent) return;
  response.writeHead(status, headers);
  response.end();
}

/** A placeholder for the bot's handler: the server listens before the bot has started. */
export type DeferredHandler = {
  readonly handle: HttpHandler;
  readonly become: (handle: HttpHandler) => void;
};

/** Responds with 503 until `become` is called. Slack then retries events, and tells people to try again. */
export function createDeferredHandler(): DeferredHandler {
  let real: HttpHandler | undefined;
  return {
    handle: async (request, response) => {
      if (real === undefined) sendStatus(response, 503, { "retry-after": "1" });
      else await real(request, response);
    },
    become: (handle) => {
      real = handle;
    },
  };
}
