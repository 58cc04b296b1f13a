import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { stringify } from "yaml";
import { startNode } from "../../support/program/child.ts";
import { MAIN } from "../../support/program/serve-process.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";

export const MIB = 1024 * 1024;
export const ENV = {
  NODE_OPTIONS: "--max-old-space-size=256",
  TOKEN: "token-of-the-test",
  KEY: btoa("key-of-the-test"),
};
export const TOKEN = { env: "TOKEN" };

export const fill = (piece: string, bytes: number) => piece.repeat(Math.floor(bytes / piece.length));
export const keys = (count: number) =>
  `{${Array.from({ length: count }, (_, at) => `"${at.toString(36)}":0`).join(",")}}`;

/** Values of at most `bytes` that cost the most to parse or to check. */
export function costlyValues(bytes: number): readonly string[] {
  return [
    `[${fill("{},", Math.min(bytes, 1_490_000))}{}]`,
    `[${fill("{},", bytes)}{}]`,
    `[${fill("0,", Math.min(bytes, 5_900_000))}0]`,
    fill("[", bytes / 2) + fill("]", bytes / 2),
    keys(99_000),
    keys(Math.floor(bytes / 10)),
    `"${fill("eyJ-", bytes)}"`,
  ];
}

export async function run(...args: readonly string[]) {
  await using child = startNode([MAIN, ...args], ENV);
  return { code: await child.ended, output: child.output().slice(0, 20_000) };
}

export async function serve(bodyOf: (path: string) => string) {
  const server = createServer(({ url = "" }, response) => {
    const body = bodyOf(url);
    const type = body.startsWith("<") ? "application/xml" : "application/json";
    response.writeHead(200, { "content-type": type, "x-ms-request-id": "1" }).end(body);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  return Object.assign(server, { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}` });
}

export async function configured(more: object, address = "http://127.0.0.1:1", cluster: object = {}) {
  const directory = await temporaryDirectory();
  const file = `${directory.path}/sealwatch.yaml`;
  const clusters = [{ name: "prod", nodes: [{ name: "a", address }], token: TOKEN, ...cluster }];
  await writeFile(file, stringify({ listen: "127.0.0.1:0", store: { path: "runs.db" }, clusters, ...more }));
  return { ...directory, file };
}
