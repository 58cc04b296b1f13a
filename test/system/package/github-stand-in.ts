/* The part of GitHub's API that `gh` uses to list and create releases. */
import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import { createServer, type ServerOptions } from "node:https";
import type { AddressInfo } from "node:net";
import { buffer } from "node:stream/consumers";

type Release = { tag_name: string; draft: boolean; body: string; readonly assets: Map<string, Buffer> };
type Reply = readonly [status: number, body: unknown];

export type GitHubStandIn = AsyncDisposable & {
  readonly url: string;
  readonly releases: readonly Release[];
  /** Requests whose "METHOD PATH" matches are refused, until this is called with undefined. */
  readonly refuse: (requests: RegExp | undefined) => void;
};

export async function startGitHub(tls: ServerOptions, repository: string, token: string): Promise<GitHubStandIn> {
  const releases: Release[] = [];
  let refused: RegExp | undefined;
  const server = createServer(tls, (request, response) => {
    void buffer(request).then((received) => {
      const [status, body] = reply(request, received);
      return response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(body));
    });
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const url = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const base = `/api/v3/repos/${repository}/releases`;

  const view = (release: Release): object => {
    const address = `${url}${base}/${releases.indexOf(release)}`;
    return { ...release, assets: [], url: address, html_url: address, upload_url: `${address}/assets{?name,label}` };
  };

  function reply(request: IncomingMessage, received: Buffer): Reply {
    const { pathname, searchParams } = new URL(request.url ?? "", url);
    if (request.headers.authorization !== `token ${token}`) return [401, { message: "Bad credentials" }];
    if (refused?.test(`${request.method} ${pathname}`) === true) return [403, { message: "Refused by the test" }];
    if (pathname === "/api/graphql") return [200, { data: { repository: { ref: { id: "the-tag" } } } }];

    const release = releases[Number.parseInt(pathname.slice(base.length + 1), 10)];
    const route = `${request.method} ${pathname.replace(base, "releases").replace(/\/\d+/u, "/ID")}`;
    if (route === "GET releases") return [200, releases.map(view)];
    if (route === "POST releases") {
      const created: Release = { ...JSON.parse(received.toString()), assets: new Map() };
      releases.push(created);
      return [201, view(created)];
    }
    if (release !== undefined && route === "POST releases/ID/assets") {
      release.assets.set(searchParams.get("name") ?? "", received);
      return [201, {}];
    }
    if (release !== undefined && route === "PATCH releases/ID")
      return [200, view(Object.assign(release, JSON.parse(received.toString()) as object))];
    return [404, { message: "Not Found" }];
  }

  return {
    url,
    releases,
    refuse: (requests) => void (refused = requests),
    [Symbol.asyncDispose]: async () => {
      server.closeAllConnections();
      await server[Symbol.asyncDispose]();
    },
  };
}
