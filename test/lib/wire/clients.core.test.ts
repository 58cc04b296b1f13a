import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { copyFile, rm, writeFile } from "node:fs/promises";
import { createServer, type Server, type ServerOptions } from "node:https";
import { join } from "node:path";
import type { TLSSocket } from "node:tls";
import { promisify } from "node:util";
import { afterAll, beforeAll, describe, expect, it } from "@jest/globals";
import { createCertificateAuthority, type Certificate } from "../../../src/demo/openbao/certificates.ts";
import { silentLogger } from "../../../src/lib/logger.ts";
import { createVaultTransport } from "../../../src/vault/transport.ts";
import { describeWith } from "../../support/real.ts";
import { temporaryDirectory, type TemporaryDirectory } from "../../support/temporary-directory.ts";
import { startTunnelProxy } from "../../support/tunnel-proxy.ts";
import { json, startRawServer } from "../../vault/raw-server.ts";
import { CLIENTS, errorMessageOf } from "./clients.ts";

const pair = ({ certFile, keyFile }: Certificate) => ({ cert: readFileSync(certFile), key: readFileSync(keyFile) });

/** Ends each connection after one response, so that every request needs a new one. */
const respondOnce = json(200, {}, { connection: "close" });

async function startTlsServer(options: ServerOptions) {
  let tls!: Server;
  const server = await startRawServer(respondOnce, (listener) => (tls = createServer(options, listener)), "https");
  return { ...server, tls };
}

describeWith(["openssl"], "over TLS", () => {
  let directory: TemporaryDirectory;
  let old: { readonly caFile: string } & Certificate;
  let renewed: typeof old;
  const file = (name: string): string => join(directory.path, name);

  beforeAll(async () => {
    directory = await temporaryDirectory();
    const issue = async (name: string) => {
      const authority = await createCertificateAuthority(file(name), name);
      return { caFile: authority.caFile, ...(await authority.issue(name)) };
    };
    [old, renewed] = [await issue("old"), await issue("renewed")];
  });
  afterAll(async () => await directory[Symbol.asyncDispose]());

  it.each(["Vault", "Prometheus", "probe", "issuer"] as const)(
    "the client of %s trusts a renewed CA at its next connection, and the old one no longer",
    async (name) => {
      await using server = await startTlsServer(pair(old));
      const caFile = file(`${name}.pem`);
      await copyFile(old.caFile, caFile);
      const send = CLIENTS[name](server.address, { caFile });
      await errorMessageOf(send);
      expect(server.received).toHaveLength(1);

      await copyFile(renewed.caFile, caFile);
      await errorMessageOf(send);
      expect(server.received).toHaveLength(1);

      server.tls.setSecureContext(pair(renewed));
      await errorMessageOf(send);
      expect(server.received).toHaveLength(2);

      // The next renewal has emptied the file, and not written it yet.
      await writeFile(caFile, "");
      await errorMessageOf(send);
      expect(server.received).toHaveLength(3);
    },
  );

  it("a node is shown a renewed client certificate, and the last good one while the renewal is half written", async () => {
    await using server = await startTlsServer({ ...pair(old), requestCert: true, rejectUnauthorized: false });
    let shown: unknown;
    server.tls.on("secureConnection", (socket: TLSSocket) => (shown = socket.getPeerCertificate().subject.CN));
    const tls = { caFile: old.caFile, certFile: file("client.pem"), keyFile: file("client.key") };
    const warnings: unknown[] = [];
    const logger = { ...silentLogger, warn: (_: string, facts: unknown) => void warnings.push(facts) };
    const transport = createVaultTransport({
      node: { name: "vault-0", address: server.address },
      tls,
      tokens: {},
      logger,
    });
    const shownAfter = async (change: Promise<unknown>): Promise<unknown> => {
      await change;
      await transport.request({ method: "GET", path: "sys/leader", token: "none" });
      return shown;
    };

    await copyFile(old.certFile, tls.certFile);
    expect(await shownAfter(copyFile(old.keyFile, tls.keyFile))).toBe("old");
    expect(await shownAfter(copyFile(renewed.certFile, tls.certFile))).toBe("old");
    expect(await shownAfter(Promise.resolve())).toBe("old");
    expect(await shownAfter(rm(tls.keyFile))).toBe("old");
    expect(await shownAfter(writeFile(tls.keyFile, ""))).toBe("old");
    expect(await shownAfter(copyFile(renewed.keyFile, tls.keyFile))).toBe("renewed");
    expect(warnings).toEqual(
      ["holds the key of another certificate", "cannot be read (ENOENT)", "is empty"].map((why) => ({
        why: expect.stringContaining(`cannot use tls.keyFile: the file ${tls.keyFile} ${why}`),
      })),
    );
  });

  it("every client trusts the system's CAs", async () => {
    await using server = await startTlsServer(pair(old));
    const env = { SSL_CERT_FILE: old.caFile };
    await promisify(execFile)(process.execPath, [join(import.meta.dirname, "clients.ts"), server.address], { env });
    expect(new Set(server.received.map(({ url }) => url.split("/")[1]))).toEqual(new Set(Object.keys(CLIENTS)));
  });

  it("the server's certificate is checked inside a proxy's tunnel too", async () => {
    await using server = await startTlsServer(pair(old));
    await using proxy = await startTunnelProxy();
    const proxies = { HTTPS_PROXY: proxy.host };
    expect(await errorMessageOf(CLIENTS.issuer(server.address, { caFile: renewed.caFile, proxies }))).toContain(
      "access.oidc.caFile",
    );
    expect(server.received).toHaveLength(0);
    await errorMessageOf(CLIENTS.issuer(server.address, { caFile: old.caFile, proxies }));
    expect([proxy.tunnels.length, server.received.length]).toEqual([2, 1]);
  });
});

describe.each(["S3", "KMS", "Slack"] as const)("the client of %s", (name) => {
  it("goes through the proxy, with its password", async () => {
    await using server = await startRawServer(respondOnce);
    await using proxy = await startTunnelProxy("ops:p@ss");
    await errorMessageOf(CLIENTS[name](server.address, { proxies: { HTTP_PROXY: `http://ops:p%40ss@${proxy.host}` } }));
    expect(proxy.tunnels).toEqual([new URL(server.address).host]);
    expect(server.received).toHaveLength(1);
  });

  it("goes directly to a server in NO_PROXY", async () => {
    await using server = await startRawServer(respondOnce);
    await using proxy = await startTunnelProxy();
    await errorMessageOf(
      CLIENTS[name](server.address, { proxies: { HTTP_PROXY: proxy.host, NO_PROXY: "127.0.0.0/8" } }),
    );
    expect([proxy.tunnels.length, server.received.length]).toEqual([0, 1]);
  });

  it("names a proxy that refuses, without its password", async () => {
    await using server = await startRawServer(respondOnce);
    await using proxy = await startTunnelProxy("ops:right");
    const message = await errorMessageOf(
      CLIENTS[name](server.address, { proxies: { HTTP_PROXY: `ops:canary@${proxy.host}` } }),
    );
    expect(message).toContain(`through the proxy ${proxy.host}: it wants a user and a password that it knows (407)`);
    expect(message).not.toContain("canary");
  });
});

it("an issuer on loopback is never queried through a proxy, which could change its keys", async () => {
  await using server = await startRawServer(respondOnce);
  await using proxy = await startTunnelProxy();
  await errorMessageOf(CLIENTS.issuer(server.address, { proxies: { HTTP_PROXY: proxy.host } }));
  expect([proxy.tunnels.length, server.received.length]).toEqual([0, 1]);
});
