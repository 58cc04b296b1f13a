import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { expect, it } from "@jest/globals";
import { withEnvironment } from "../../src/config/environment.ts";
import { Config } from "../../src/config/schema.ts";
import { createCertificateAuthority } from "../../src/demo/openbao/certificates.ts";
import { createVaultTransport } from "../../src/vault/transport.ts";
import { temporaryDirectory } from "../support/temporary-directory.ts";

it("trusts VAULT_CACERT for listed nodes while VAULT_ADDR names their load balancer, unless tls.caFile is set", async () => {
  await using directory = await temporaryDirectory();
  const ca = await createCertificateAuthority(directory.path, "ca");
  await using elsewhere = await temporaryDirectory();
  const other = await createCertificateAuthority(elsewhere.path, "other");
  const { certFile, keyFile } = await ca.issue("node");
  await using server = createServer({ cert: await readFile(certFile), key: await readFile(keyFile) }, (_, response) =>
    response.end("{}"),
  );
  await once(server.listen(0, "127.0.0.1"), "listening");
  const node = { name: "a", address: `https://127.0.0.1:${(server.address() as AddressInfo).port}` };
  const request = async (VAULT_CACERT: string, tls = {}) => {
    const env = { VAULT_ADDR: "https://vault.example", VAULT_TOKEN: "t", VAULT_CACERT };
    const [cluster] = withEnvironment(Config.parse({ clusters: [{ name: "prod", nodes: [node], tls }] }), env).config
      .clusters;
    expect(cluster?.token).toBeUndefined();
    const transport = createVaultTransport({ node, tls: { ...cluster?.tls }, tokens: {} });
    return await transport
      .request({ method: "GET", path: "sys/health", token: "none" })
      .finally(() => void transport.close());
  };
  expect(await request(ca.caFile)).toMatchObject({ statusCode: 200 });
  await expect(request(ca.caFile, { caFile: other.caFile })).rejects.toThrow("set tls.caFile");
  await expect(request(`${directory.path}/missing.pem`)).rejects.toThrow("set tls.caFile");
});
