/* `node visit.ts FILE` makes the requests of a JSON file, and prints the responses. It runs in another network namespace. */
import { readFile } from "node:fs/promises";
import { request } from "undici";
import { waitFor } from "../../../src/demo/wait-for.ts";

export type Visit = { readonly method: string; readonly url: string; readonly headers: Record<string, string> };
export type Visited = Visit & { readonly status: number; readonly text: string };

const visits = JSON.parse(await readFile(process.argv[2] ?? "", "utf8")) as readonly Visit[];
const visited = await Array.fromAsync(
  visits,
  async (visit) =>
    await waitFor(`a response within the rate limit from ${visit.url}`, async (): Promise<Visited | undefined> => {
      const { statusCode: status, headers, body } = await request(visit.url, visit);
      const text = `${JSON.stringify(headers)}\n${await body.text()}`;
      return status === 429 ? undefined : { ...visit, status, text };
    }),
);
process.stdout.write(JSON.stringify(visited));
