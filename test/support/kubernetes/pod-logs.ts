import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { createCertificateAuthority } from "../../../src/demo/openbao/certificates.ts";
import { temporaryDirectory } from "../temporary-directory.ts";
import type { Attempt } from "./container.ts";
import type { Kubelet } from "./kubelet.ts";

type LogResponse = { readonly status: number; readonly body: string | Buffer };
type Line = { readonly at: number; readonly text: string };

/** The kubelets' endpoint, from which the API server fetches `pods/log`. */
export async function serveLogs(kubelets: readonly Kubelet[]): Promise<AsyncDisposable & { readonly port: number }> {
  await using directory = await temporaryDirectory();
  const { certFile, keyFile } = await (await createCertificateAuthority(directory.path, "kubelet")).issue("kubelet");
  const server = createServer({ cert: await readFile(certFile), key: await readFile(keyFile) }, (request, response) => {
    const url = new URL(request.url ?? "", "https://kubelet");
    const pod = /^\/containerLogs\/[^/]+\/(?<pod>[^/]+)\/[^/]+$/u.exec(url.pathname)?.groups?.["pod"];
    const kubelet = kubelets.find(({ node }) => node.name === pod);
    if (kubelet === undefined) response.writeHead(404).end(`no such pod or path: ${url.pathname}`);
    else if (kubelet.faults.isSilent) response.destroy();
    else
      handleLogRequest(kubelet, url.searchParams).then(
        ({ status, body }) => response.writeHead(status, { "content-type": "text/plain" }).end(body),
        () => response.destroy(),
      );
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  return {
    port: (server.address() as AddressInfo).port,
    [Symbol.asyncDispose]: async () => {
      server.closeAllConnections();
      await server[Symbol.asyncDispose]();
    },
  };
}

async function handleLogRequest({ node, attempts }: Kubelet, query: URLSearchParams): Promise<LogResponse> {
  const previous = query.get("previous") === "true";
  const attempt = attempts().findLast(({ exit }) => !previous || exit !== undefined);
  if (attempt === undefined) {
    const why = previous ? "previous terminated container not found" : "container is waiting to start";
    return { status: 400, body: `${why} in pod "${node.name}"` };
  }
  const since =
    Date.parse(query.get("sinceTime") ?? "") || Date.now() - Number(query.get("sinceSeconds") ?? Infinity) * 1000;
  const all = linesOf(await node.log(), attempt);
  const text = all
    .slice(Math.max(0, all.length - Number(query.get("tailLines") ?? Infinity)))
    .filter(({ at }) => at >= since)
    .map((line) =>
      query.get("timestamps") === "true" ? `${kubeletTime(line.at, all.indexOf(line))} ${line.text}` : line.text,
    )
    .join("");
  return { status: 200, body: Buffer.from(text).subarray(0, Number(query.get("limitBytes") ?? Infinity)) };
}

/** In nanoseconds, which no two lines share. */
function kubeletTime(at: number, index: number): string {
  return new Date(at).toISOString().replace("Z", `${String(index).padStart(6, "0")}Z`);
}

/** A line without a time of its own counts as written with the one before it. */
function linesOf(log: string, { startedAt, logFrom, exit }: Attempt): readonly Line[] {
  let at = startedAt.getTime();
  return (log.slice(logFrom, exit?.logTo).match(/[^\n]*\n/gu) ?? []).map((text) => {
    const stamp = /^\d{4}-\d\d-\d\dT\S+/u.exec(text)?.[0] ?? /"time":"([^"]+)","type"/u.exec(text)?.[1];
    if (stamp !== undefined) at = Math.max(at, Date.parse(stamp));
    return { at, text };
  });
}
