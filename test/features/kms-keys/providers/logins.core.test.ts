import { generateKeyPairSync } from "node:crypto";
import { once } from "node:events";
import { readFile, writeFile } from "node:fs/promises";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { expect, it } from "@jest/globals";
import { createCertificateAuthority } from "../../../../src/demo/openbao/certificates.ts";
import { startNode } from "../../../support/program/child.ts";
import { describeWith } from "../../../support/real.ts";
import { temporaryDirectory } from "../../../support/temporary-directory.ts";
import { startTunnelProxy } from "../../../support/tunnel-proxy.ts";
import { handleAsClouds, GCP_KEY, TENANT, VAULT_HOST } from "./key-vault.ts";

/* Node reads its CAs at the start, and the SDKs read the environment. The process can reach loopback only. */
const PROGRAM = `
  import { Socket } from "node:net";
  const { connect } = Socket.prototype;
  Socket.prototype.connect = function (...all) {
    const { host } = all.flat()[0];
    if (host !== "127.0.0.1") throw new Error("a test tried to reach " + host);
    return connect.apply(this, all);
  };
  const { createKeyServices } = await import("./src/features/kms-keys/open-keys.ts");
  const { Cluster } = await import("./src/config/sections/cluster.ts");
  const cluster = Cluster.parse(JSON.parse(process.env.CLUSTER));
  for (const { says } of await createKeyServices({ clusters: [cluster] }, process).request(cluster.name, new AbortController())) console.log(says);
`;

describeWith(["openssl"], "the logins to Google's and Azure's KMS, on stand-ins", () => {
  it("give a token for the KMS, over TLS and through a proxy, or say that the login failed", async () => {
    await using directory = await temporaryDirectory();
    const { caFile, issue } = await createCertificateAuthority(directory.path, "clouds");
    const { certFile, keyFile } = await issue(VAULT_HOST);
    const tls = { cert: await readFile(certFile), key: await readFile(keyFile) };
    await using server = createServer(tls, (request, response) => void handleAsClouds(request, response));
    await once(server.listen(0, "127.0.0.1"), "listening");
    await using proxy = await startTunnelProxy();
    const { port } = server.address() as AddressInfo;
    const endpoint = `https://127.0.0.1:${port}`;
    const { privateKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });
    const google = async (name: string) => {
      const credentialsFile = join(directory.path, name);
      const key = { client_email: "a@acme.example", private_key: privateKey.export({ type: "pkcs8", format: "pem" }) };
      await writeFile(
        credentialsFile,
        JSON.stringify({ type: "service_account", ...key, token_uri: `${endpoint}/google/${name}` }),
      );
      return { name, gcp: { keyName: GCP_KEY, endpoint, credentialsFile } };
    };
    const azure = (name: string) => {
      const login = { tenantId: TENANT, clientId: TENANT, clientSecret: { env: name } };
      return {
        name,
        roundTrip: true,
        azure: { vaultUrl: `https://${VAULT_HOST}:${port}`, keyName: "unseal", ...login },
      };
    };
    const kmsKeys = [await google("token"), await google("away"), azure("RIGHT"), azure("WRONG")];

    await using child = startNode(["--input-type=module", "--eval", PROGRAM], {
      CLUSTER: JSON.stringify({ name: "prod", kmsKeys }),
      RIGHT: "canary-right",
      WRONG: "canary-wrong",
      NODE_EXTRA_CA_CERTS: caFile,
      AZURE_AUTHORITY_HOST: endpoint,
      HTTPS_PROXY: `http://${proxy.host}`,
      NO_PROXY: "127.0.0.1",
    });

    expect([await child.ended, child.output()]).toEqual([0, expect.not.stringContaining("canary")]);
    expect(child.output().trim().split("\n")).toEqual([
      expect.stringContaining("Key token (Google Cloud KMS) is enabled."),
      expect.stringMatching(/sealwatch cannot reach its service.*the login service said 503/u),
      expect.stringMatching(/^Key RIGHT \(Azure Key Vault\) is enabled.*It encrypted and decrypted/u),
      expect.stringMatching(/sealwatch is denied.*Entra ID refused the login \(AADSTS7000215\)/u),
    ]);
  });
});
