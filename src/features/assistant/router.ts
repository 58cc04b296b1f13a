import { Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { createMcpHandler } from "@modelcontextprotocol/server";
import express, { type Request as ExpressRequest, type Response as ExpressResponse, type Router } from "express";
import { FailureError } from "../../lib/failure.ts";
import { Secret } from "../../lib/secret.ts";
import { handleFailure } from "../../web/api.ts";
import type { SignIn } from "../../web/sign-in/sign-in.ts";
import { bearerOf } from "../../web/sign-in/visitor.ts";
import { createAssistantServer } from "./server.ts";
import type { AssistantContext } from "./tool.ts";

type AuthDependencies = Pick<SignIn, "sessions" | "actorOf" | "publicUrl">;

/**
 * `/mcp`. It takes only a token that was made for an assistant: one that could approve must never be stored in an
 * assistant's configuration. It keeps no state between requests, so any replica may respond.
 */
export function createAssistantRouter(
  context: AssistantContext,
  { sessions, actorOf, publicUrl }: AuthDependencies,
): Router {
  const handler = createMcpHandler(
    ({ authInfo }) => {
      const token = new Secret(authInfo?.token ?? "");
      return createAssistantServer(
        context,
        async () => await actorOf((await sessions.read("assistant", token)).identity),
      );
    },
    // Its tools never change, so there is nothing to listen for.
    { maxSubscriptions: 0 },
  );
  const router = express.Router();
  router.all("/", express.raw({ type: () => true, limit: "64kb" }), async (request, response) => {
    const token = bearerOf(request);
    if (token === undefined) {
      const message = `the request has no token; make one for your assistant at ${publicUrl}/sign-in`;
      throw new FailureError({ reason: "denied", retryable: false, message });
    }
    await sessions.read("assistant", token);
    const authInfo = { token: token.reveal(), clientId: "assistant", scopes: [] };
    await send(await handler.fetch(toWebRequest(request, `${publicUrl}/mcp`), { authInfo }), response);
  });
  router.use(handleFailure);
  return router;
}

function toWebRequest({ method, headersDistinct, body }: ExpressRequest, url: string): Request {
  const headers = Object.entries(headersDistinct).map(([name, values = []]): [string, string] => [
    name,
    values.join(", "),
  ]);
  return new Request(url, { method, headers, ...(method === "POST" && { body: body as Buffer }) });
}

async function send({ status, headers, body }: Response, response: ExpressResponse): Promise<void> {
  response.status(status).setHeaders(headers);
  if (body === null) response.end();
  // A client that hangs up is no failure of ours.
  else await pipeline(Readable.fromWeb(body), response).catch(() => undefined);
}
