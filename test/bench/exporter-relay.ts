/*
 * The least that any exporter does, for test/bench/exporter.ts: `node exporter-relay.ts URL…` answers each request with the bytes of all these
 * addresses, fetched at once and passed on unread. It prints its own address.
 */
import { once } from "node:events";
import { createServer, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { Agent } from "undici";

const agent = new Agent({ allowH2: false });
const urls = process.argv.slice(2).map((url) => new URL(url));

async function relay(response: ServerResponse): Promise<void> {
  await Promise.all(
    urls.map(async ({ origin, pathname, search }) => {
      const { body } = await agent.request({ origin, path: pathname + search, method: "GET" });
      for await (const piece of body) response.write(piece);
    }),
  );
  response.end();
}

const server = createServer((_request, response) => void relay(response));
await once(server.listen(0, "127.0.0.1"), "listening");
process.stdout.write(`http://127.0.0.1:${(server.address() as AddressInfo).port}\n`);
