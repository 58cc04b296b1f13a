/* The server is in this process, so that it can block the event loop at an exact point of a call. */
import { once } from "node:events";
import { readFile, writeFile } from "node:fs/promises";
import type { ServerResponse } from "node:http";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "@jest/globals";
import { monotonicClock } from "../../../src/app/system.ts";
import { createCertificateAuthority } from "../../../src/demo/openbao/certificates.ts";
import { createRequests } from "../../../src/kubernetes/request.ts";
import { Secret } from "../../../src/lib/secret.ts";
import type { VaultRequest } from "../../../src/vault/call.ts";
import { withStalledReads } from "../../../src/vault/stalled-reads.ts";
import { createVaultTransport } from "../../../src/vault/transport.ts";
import { describeWith } from "../../support/real.ts";
import { temporaryDirectory, type TemporaryDirectory } from "../../support/temporary-directory.ts";

const LIMIT_MS = 1000;

/** Blocks the event loop for longer than every time limit of the call. */
function stall(): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, LIMIT_MS + 50);
}

const READ = { method: "GET", path: "sys/health", token: "none", timeoutMs: LIMIT_MS } as const;
const CHANGE = { ...READ, method: "PUT", path: "sys/step-down" } as const;

type Behaviour = {
  readonly onConnection?: () => void;
  readonly respond?: (response: ServerResponse, count: number) => void;
};

describeWith(["openssl"], "a call during which sealwatch stalls (P20)", () => {
  let directory: TemporaryDirectory;
  let tls: { readonly caFile: string; readonly cert: Buffer; readonly key: Buffer };

  beforeAll(async () => {
    directory = await temporaryDirectory();
    const { caFile, issue } = await createCertificateAuthority(directory.path, "stalls");
    const { certFile, keyFile } = await issue("vault-0");
    tls = { caFile, cert: await readFile(certFile), key: await readFile(keyFile) };
  });
  afterAll(async () => await directory[Symbol.asyncDispose]());

  async function start({ onConnection = () => {}, respond = (response) => response.end("{}") }: Behaviour) {
    let requests = 0;
    const server = createServer(tls, (_request, response) =>
      respond(response.setHeader("Content-Type", "application/json"), ++requests),
    );
    await once(server.on("connection", onConnection).listen(0, "127.0.0.1"), "listening");
    const address = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
    const options = { tls: { caFile: tls.caFile }, tokens: {}, timeouts: { connectMs: LIMIT_MS } };
    const vault = withStalledReads(
      createVaultTransport({ node: { name: "vault-0", address }, ...options }),
      monotonicClock,
    );
    return {
      address,
      vault,
      requests: () => requests,
      [Symbol.asyncDispose]: async () => {
        await vault.close();
        server.close().closeAllConnections();
      },
    };
  }

  it.each([READ, CHANGE])("gets the answer to its one $method, after a stall at every stage", async (request) => {
    await using node = await start({
      onConnection: stall,
      respond: (response) => {
        stall();
        response.write("{", () => {
          stall();
          response.end("}", stall);
        });
      },
    });

    expect(await node.vault.request(request)).toMatchObject({ statusCode: 200, body: {} });
    expect(node.requests()).toBe(1);
  });

  it("times out if the node hangs, and does not send the change again", async () => {
    await using node = await start({ respond: stall });

    await expect(node.vault.request(CHANGE)).rejects.toMatchObject({ reason: "timeout", retryable: false });
    expect(node.requests()).toBe(1);
  });

  it("does not count the stall as the time of the listener's handshake", async () => {
    await using node = await start({ onConnection: stall });

    const { connectMs = Infinity, tlsMs = Infinity } = await node.vault.probeListener({ timeoutMs: LIMIT_MS });

    expect(connectMs + tlsMs).toBeLessThan(LIMIT_MS);
  });

  const closeInStall = (response: ServerResponse, count: number): void => {
    if (count > 1) return void response.end("{}");
    response.destroy();
    stall();
  };

  it("reads again if its connection was closed meanwhile", async () => {
    await using node = await start({ respond: closeInStall });

    expect(await node.vault.request(READ)).toMatchObject({ statusCode: 200 });
    expect(node.requests()).toBe(2);
  });

  it.each<VaultRequest>([CHANGE, { ...READ, path: "database/creds/app", token: new Secret("an action's token") }])(
    "does not send $method $path again if its connection was closed meanwhile",
    async (request) => {
      await using node = await start({ respond: closeInStall });

      await expect(node.vault.request(request)).rejects.toMatchObject({ reason: "unreachable" });
      expect(node.requests()).toBe(1);
    },
  );

  it.each([
    { what: "answers", respond: (response: ServerResponse) => void response.end("{}", stall), outcome: "done" },
    { what: "closes the connection", respond: closeInStall, outcome: "failed" },
  ])("sends a change to Kubernetes once if the API server $what", async ({ respond, outcome }) => {
    await using api = await start({ onConnection: stall, respond });
    const kubeconfigFile = join(directory.path, "kubeconfig");
    const kubeconfig = {
      "current-context": "test",
      contexts: [{ name: "test", context: { cluster: "test", user: "test" } }],
      clusters: [{ name: "test", cluster: { server: api.address, "certificate-authority": tls.caFile } }],
      users: [{ name: "test", user: { token: "a token" } }],
    };
    await writeFile(kubeconfigFile, JSON.stringify(kubeconfig));

    const changing = createRequests({ kubeconfigFile, env: {} }).change(
      {
        task: "delete the pod vault-0",
        grant: { on: "namespace", verb: "delete", apiGroup: "", resource: "pods", namespace: "vault" },
        send: async (client, configuration) =>
          await new client.CoreV1Api(configuration).deleteNamespacedPod({ name: "vault-0", namespace: "vault" }),
      },
      { signal: new AbortController().signal, timeoutMs: LIMIT_MS },
    );

    expect(
      await changing.then(
        () => "done",
        () => "failed",
      ),
    ).toBe(outcome);
    expect(api.requests()).toBe(1);
  });
});
