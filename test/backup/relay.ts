import { request as forward, type IncomingHttpHeaders, type IncomingMessage, type ServerResponse } from "node:http";
import { buffer } from "node:stream/consumers";
import { serveHttp, type FaultServer } from "./fault-server.ts";

export type Seen = {
  readonly method: string;
  readonly url: string;
  readonly headers: IncomingHttpHeaders;
  body: Buffer;
};

/**
 * May change the body or respond by itself. `pass` sends the request on, and `lose` does so too, but then breaks the
 * connection instead of responding.
 */
export type Interceptor = (request: Seen, response: ServerResponse) => "pass" | "lose" | "done";

/** Stands between the code under test and an emulator. Its endpoint has the emulator's path. */
export async function serveRelay(
  upstream: string,
  meddle: Interceptor = () => "pass",
): Promise<FaultServer & { readonly seen: readonly Seen[] }> {
  const { origin, pathname } = new URL(upstream);
  const seen: Seen[] = [];
  const relay = async (response: ServerResponse, incoming: IncomingMessage): Promise<void> => {
    const { method = "", url = "", headers } = incoming;
    const request = { method, url, headers, body: await buffer(incoming) };
    seen.push(request);
    const fate = meddle(request, response);
    if (fate === "done") return;
    forward(origin + url, { method, headers }, (upstreamResponse) => {
      if (fate === "lose") upstreamResponse.resume().on("end", () => response.destroy());
      else upstreamResponse.pipe(response.writeHead(upstreamResponse.statusCode ?? 502, upstreamResponse.headers));
    })
      .on("error", () => response.destroy())
      .end(request.body);
  };
  const server = await serveHttp((response, request) => void relay(response, request).catch(() => response.destroy()));
  return { ...server, endpoint: server.endpoint + pathname.replace(/\/$/u, ""), seen };
}
