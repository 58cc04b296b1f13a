import { once } from "node:events";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { describe, expect, it } from "@jest/globals";
import { openVerifier } from "../../src/app/backup-proofs.ts";
import { openDestinationClient } from "../../src/app/backups.ts";
import { findLastGood } from "../../src/backup/last-good.ts";
import { Backup } from "../../src/config/sections/backup/backup.ts";
import { describeVerification } from "../../src/diagnosis/views/describe-backup.ts";

const { signal } = new AbortController();

async function addressOf(server: Server): Promise<string> {
  await once(server.listen(0, "127.0.0.1"), "listening");
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

function bucketAt(endpoint: string, env = {}) {
  const keys = { accessKeyId: { env: "KEY" }, secretAccessKey: { env: "KEY" } };
  const backup = Backup.parse({ name: "s3", s3: { bucket: "backups", endpoint, forcePathStyle: true, ...keys } });
  return { backup, place: openDestinationClient(backup, { env: { KEY: "made-up", ...env } }) };
}

const LISTING = `<ListBucketResult><IsTruncated>false</IsTruncated><Contents>
  <Key>a.snap</Key><LastModified>2026-01-01T00:00:00Z</LastModified><Size>5000</Size></Contents></ListBucketResult>`;

describe("a bucket", () => {
  it("calls an archived snapshot archived, and counts it", async () => {
    await using server = createServer(({ url = "" }, response) =>
      url.includes("a.snap")
        ? response.writeHead(403).end("<Error><Code>InvalidObjectState</Code></Error>")
        : response.end(LISTING),
    );
    const { backup, place: destination } = bucketAt(await addressOf(server));
    const [listing, verifier] = [await destination.list(signal), openVerifier("prod", backup, destination)];
    await verifier?.verify(listing);

    for (const each of [listing, verifier?.evaluate(listing) ?? listing]) {
      expect(each).toMatchObject({ objects: 1, doubt: "archived" });
      expect(describeVerification(each, undefined)).toBe("unverified: it is archived");
    }
    expect((await findLastGood([destination], { signal })).unread.join()).toMatch(/is archived; .*restore-object/u);
  });

  it.each(["502 Bad Gateway", "200 OK"])("names NO_PROXY if the proxy says %s and hangs up", async (status) => {
    await using proxy = createServer().on("connect", (_request, socket) =>
      socket.resume().end(`HTTP/1.1 ${status}\r\n\r\n`),
    );
    const { place: destination } = bucketAt("http://minio.invalid:9000", { HTTP_PROXY: await addressOf(proxy) });
    await expect(destination.list(signal)).rejects.toThrow(/through the proxy 127.0.0.1:.*NO_PROXY/u);
  });
});
