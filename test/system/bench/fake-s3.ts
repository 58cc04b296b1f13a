import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";

const PAGE = 1000;

export const nameOf = (at: number): string => `vault-${String(at).padStart(6, "0")}.snap`;

/** An S3 server that knows one listing, written beforehand. */
export async function startFakeS3(objects: number) {
  const pages = Array.from({ length: objects / PAGE }, (_, page) => pageXml(page * PAGE, objects));
  const server = createServer((request, response) => {
    const query = new URL(request.url ?? "/", "http://localhost").searchParams;
    const after = /\d{6}/u.exec(query.get("start-after") ?? "")?.[0];
    const page =
      after === undefined ? pages[Number(query.get("continuation-token") ?? 0)] : pageXml(Number(after), objects);
    if (query.has("list-type")) response.writeHead(200, { "content-type": "application/xml" }).end(page);
    else response.writeHead(403).end();
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  return {
    endpoint: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    [Symbol.dispose]: () => void server.close(),
  };
}

function pageXml(first: number, objects: number): string {
  const contents = Array.from({ length: Math.min(PAGE, objects - first) }, (_, at) => {
    const number = first + at;
    const time = new Date(1_700_000_000_000 + number * 60_000).toISOString();
    return `<Contents><Key>prod/${nameOf(number)}</Key><LastModified>${time}</LastModified><ETag>&quot;${String(number).padStart(32, "0")}&quot;</ETag><Size>${1_000_000 + number}</Size><StorageClass>STANDARD</StorageClass></Contents>`;
  });
  const isLast = first + PAGE >= objects;
  const next = isLast ? "" : `<NextContinuationToken>${first / PAGE + 1}</NextContinuationToken>`;
  return `<?xml version="1.0" encoding="UTF-8"?><ListBucketResult xmlns="http://s3.amazonaws.com/doc/2006-03-01/"><Name>backups</Name><Prefix>prod/</Prefix><KeyCount>${contents.length}</KeyCount><MaxKeys>${PAGE}</MaxKeys><IsTruncated>${!isLast}</IsTruncated>${next}${contents.join("")}</ListBucketResult>`;
}
