import type { IncomingMessage, ServerResponse } from "node:http";
import { handlePage } from "./page/handle-page.ts";
import type { PeopleContext } from "./people/target.ts";
import { readBody } from "./read-body.ts";
import { handleWebApi, type WebApi } from "./web-api.ts";
import type { Workspace } from "./workspace.ts";

type RouterDependencies = { readonly api: WebApi; readonly people: PeopleContext };

export async function route(
  { api, people }: RouterDependencies,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const path = new URL(request.url ?? "/", "http://stand-in").pathname;
  const isPost = request.method === "POST";
  try {
    if (path.startsWith("/api/") && isPost) return await handleWebApi(api, request, response);
    if (path.startsWith("/response/") && isPost) return await handleResponseUrl(people, path, request, response);
    if (path.startsWith("/upload/") && isPost) return await takeUpload(people.workspace, request, response);
    await handlePage(people, request, response);
  } catch (error) {
    if (response.headersSent) return void response.destroy();
    response
      .writeHead(400, { "content-type": "text/plain; charset=utf-8" })
      .end(error instanceof Error ? error.message : String(error));
  }
}

async function handleResponseUrl(
  people: PeopleContext,
  path: string,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const body: unknown = JSON.parse((await readBody(request)).toString("utf8"));
  people.workspace.payloads.push({ via: "response_url", body });
  const result = people.responseUrls.receive(path.replace("/response/", ""), body);
  response.writeHead(result.status, { "content-type": "text/plain; charset=utf-8" }).end(result.body);
}

/** Receives a file at `POST /upload/<id>`: as raw bytes, or as the only file of a form, which is what the SDK sends. */
async function takeUpload(workspace: Workspace, request: IncomingMessage, response: ServerResponse): Promise<void> {
  const id = (request.url ?? "").replace("/upload/", "");
  const bytes = await bytesOf(await readBody(request), request.headers["content-type"] ?? "");
  const upload = workspace.uploads.get(id);
  if (upload === undefined) return respond(response, 404, "file_not_found");
  if (bytes.length !== upload.length)
    return respond(response, 400, `expected ${upload.length} bytes, got ${bytes.length}`);
  workspace.uploads.set(id, { ...upload, bytes });
  respond(response, 200, `OK - ${bytes.length}`);
}

async function bytesOf(body: Buffer, contentType: string): Promise<Uint8Array> {
  if (!contentType.startsWith("multipart/form-data")) return body;
  const form = await new Response(new Uint8Array(body), { headers: { "content-type": contentType } }).formData();
  const [first] = [...form.values()].filter((value) => typeof value !== "string");
  return new Uint8Array((await first?.arrayBuffer()) ?? new ArrayBuffer(0));
}

function respond(response: ServerResponse, status: number, text: string): void {
  response.writeHead(status, { "content-type": "text/plain; charset=utf-8" }).end(text);
}
