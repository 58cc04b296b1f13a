import { once } from "node:events";
import { createServer, request, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";

/** One proxied request, with its response. */
export type Exchange = {
  readonly node: string;
  readonly method: string;
  readonly path: string;
  readonly token: string | undefined;
  readonly statusCode: number;
  readonly response: string;
};

/** The proxy's own response in place of forwarding a request; undefined to forward it. */
export type ResponseOverride = (
  method: string,
  path: string,
) => { readonly statusCode: number; readonly body?: unknown } | undefined;

/** RecordingProxy stands before one node, keeps everything that is said, and can lie. */
export type RecordingProxy = AsyncDisposable & { readonly address: string };

/** The state that a proxy shares with its test. */
export type ProxyState = { readonly exchanges: Exchange[]; lie: ResponseOverride };

/** Starts a proxy to an HTTP address on a free loopback port. */
export async function startRecordingProxy(node: string, target: string, state: ProxyState): Promise<RecordingProxy> {
  const server = createServer((incoming, outgoing) => {
    const path = (incoming.url ?? "").replace("/v1/", "");
    const lie = state.lie(incoming.method ?? "", path);
    const respond = (statusCode: number, response: string): void => {
      const token = incoming.headers["x-vault-token"];
      const { method = "" } = incoming;
      state.exchanges.push({ node, method, path, token: token?.toString(), statusCode, response });
    };
    if (lie === undefined) {
      forward(target, incoming, outgoing, respond);
      return;
    }
    incoming.resume();
    const body = lie.body === undefined ? "" : JSON.stringify(lie.body);
    outgoing.writeHead(lie.statusCode, { "content-type": "application/json" }).end(body);
    respond(lie.statusCode, body);
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  return {
    address: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    [Symbol.asyncDispose]: async () => {
      server.closeAllConnections();
      server.close();
      await once(server, "close");
    },
  };
}

function forward(
  target: string,
  incoming: IncomingMessage,
  outgoing: ServerResponse,
  respond: (statusCode: number, response: string) => void,
): void {
  const options = { method: incoming.method, headers: incoming.headers, agent: false as const };
  const onward = request(target + (incoming.url ?? ""), options, (response) => {
    const chunks: Buffer[] = [];
    response.on("data", (chunk: Buffer) => chunks.push(chunk));
    response.on("end", () => {
      const body = Buffer.concat(chunks);
      respond(response.statusCode ?? 0, body.toString("utf8"));
      outgoing.writeHead(response.statusCode ?? 502, response.headers).end(body);
    });
    response.on("error", () => outgoing.destroy());
  });
  onward.on("error", () => outgoing.destroy());
  outgoing.on("close", () => onward.destroy());
  incoming.pipe(onward);
}
