import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { createServer, request as httpRequest, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { FailureError, toFailure } from "../lib/failure.ts";
import { programFile } from "../lib/package/files.ts";
import type { Faults } from "./faults.ts";

/**
 * The services that the page shows and proxies. They are set after the server starts, because sealwatch must know its
 * address.
 */
export type PageBackends = {
  readonly faults: Faults;
  readonly state: () => Promise<object>;
  readonly slackAddress: string;
  readonly sealwatchAddress: string;
  readonly proxySecret: string;
};

export type PageServer = AsyncDisposable & {
  readonly address: string;
  readonly show: (backends: PageBackends) => void;
};

/** sealwatch's own pages are below this path. */
export const WEB_PATH = "/web";
export const PERSON_HEADER = "X-Demo-Person";

/**
 * The demo's one address: its page at `/demo/`, the stand-in for Slack at `/`, sealwatch's `/metrics`, and its pages at `/web`. For
 * those pages it acts as the proxy that signs people in, as the person who is chosen on the page.
 */
export async function startPageServer(port: number): Promise<PageServer> {
  let backends: PageBackends | undefined;
  const server = createServer((request, response) => {
    const { headers, socket, url = "/" } = request;
    // sealwatch signs people in at one address only.
    if (headers.host === `localhost:${socket.localPort}` && url.startsWith("/"))
      response.writeHead(307, { location: `http://127.0.0.1:${socket.localPort}${url}` }).end();
    else if (!isLocal(request)) send(response, 403, "the demo is for browsers on this machine");
    else if (backends === undefined) send(response, 503, "the demo is starting");
    else
      void handleRequest(backends, request, response).catch((error: unknown) =>
        send(response, 409, toFailure(error).message),
      );
  });
  await once(server.listen(port, "127.0.0.1"), "listening").catch((error: NodeJS.ErrnoException) => {
    const why = error.code === "EADDRINUSE" ? "another program uses it" : error.message;
    const message = `cannot serve the demo on port ${port}: ${why}; choose another with --port`;
    throw new FailureError({ reason: "refused", retryable: false, message }, { cause: error });
  });
  return {
    address: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    show: (given) => void (backends = given),
    [Symbol.asyncDispose]: async () => {
      const closed = once(server.close(), "close");
      server.closeAllConnections();
      await closed;
    },
  };
}

/** Keeps other sites from acting in the demo. */
function isLocal({ headers: { host = "", origin } }: IncomingMessage): boolean {
  return /^127[.]0[.]0[.]1:\d+$/u.test(host) && (origin === undefined || origin === `http://${host}`);
}

const FILES: ReadonlyMap<string, readonly [file: string, type: string]> = new Map([
  ["/demo/", ["index.html", "text/html"]],
  ["/demo/demo.css", ["demo.css", "text/css"]],
  ["/demo/demo.js", ["demo.js", "text/javascript"]],
  ["/demo/tours.js", ["tours.js", "text/javascript"]],
  ["/demo/guide.js", ["guide.js", "text/javascript"]],
]);

async function handleRequest(
  backends: PageBackends,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const { pathname, searchParams } = new URL(request.url ?? "/", "http://demo");
  const [file, type] = FILES.get(pathname) ?? [];
  if (file !== undefined) send(response, 200, await readFile(programFile(`demo/page/${file}`), "utf8"), type);
  // The chat's address always names a person.
  else if (request.url === "/") response.writeHead(307, { location: "/demo/" }).end();
  else if (pathname === "/metrics") forward(request, response, backends.sealwatchAddress);
  else if (pathname === "/demo/state")
    send(
      response,
      200,
      JSON.stringify({ ...(await backends.state()), buttons: backends.faults.buttons() }),
      "application/json",
    );
  else if (pathname === "/demo/press" && request.method === "POST") {
    await backends.faults.press(Number(searchParams.get("id")));
    send(response, 200, "done");
  } else if (`${pathname}/`.startsWith(`${WEB_PATH}/`)) {
    const person = /\bdemo-person=(?<name>\w+)/u.exec(request.headers.cookie ?? "")?.groups?.["name"] ?? "alice";
    forward(request, response, backends.sealwatchAddress, {
      [PERSON_HEADER.toLowerCase()]: person,
      "x-sealwatch-proxy-secret": backends.proxySecret,
    });
  } else forward(request, response, backends.slackAddress);
}

function forward(request: IncomingMessage, response: ServerResponse, address: string, headers: object = {}): void {
  const { hostname, port } = new URL(address);
  const sent = httpRequest(
    { hostname, port, method: request.method, path: request.url, headers: { ...request.headers, ...headers } },
    (upstreamResponse) => {
      // The demo's page shows the chat in a frame.
      const policy = String(upstreamResponse.headers["content-security-policy"] ?? "").replace(
        "frame-ancestors 'none'",
        "frame-ancestors 'self'",
      );
      upstreamResponse.pipe(
        response.writeHead(upstreamResponse.statusCode ?? 502, {
          ...upstreamResponse.headers,
          "content-security-policy": policy,
        }),
      );
    },
  );
  sent.on("error", () => response.destroy());
  response.on("close", () => sent.destroy());
  request.pipe(sent);
}

const POLICY = "default-src 'self'; img-src data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

function send(response: ServerResponse, status: number, body: string, type = "text/plain"): void {
  response
    .writeHead(status, {
      "content-type": `${type}; charset=utf-8`,
      "cache-control": "no-store",
      "content-security-policy": POLICY,
    })
    .end(body);
}
