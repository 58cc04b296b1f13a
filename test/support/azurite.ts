import { randomUUID } from "node:crypto";
import { readFile } from "node:fs/promises";
import { BlobServiceClient, StorageSharedKeyCredential, type ContainerClient } from "@azure/storage-blob";
import type { Certificate } from "../../src/demo/openbao/certificates.ts";
import { requireBinary } from "./binaries.ts";
import { startLoopbackServer } from "./loopback-server.ts";
import { temporaryDirectory } from "./temporary-directory.ts";

export const AZURITE_ACCOUNT = "sealwatchtest";
export const AZURITE_KEY = Buffer.from("canary-account-key-of-the-tests").toString("base64");

/** Microsoft's emulator of Blob Storage, in memory. It checks signatures and their permissions. */
export type RunningAzurite = AsyncDisposable & {
  /** `http://127.0.0.1:<port>/<account>`. */
  readonly endpoint: string;
  readonly createContainer: () => Promise<ContainerClient>;
};

/** Starts azurite on a free port of 127.0.0.1. With TLS it takes tokens too, and checks all but their signature. */
export async function startAzurite(tls?: Certificate & { readonly caFile: string }): Promise<RunningAzurite> {
  await using resources = new AsyncDisposableStack();
  const { address, process: running } = await startLoopbackServer({
    name: "azurite",
    command: "env",
    directory: resources.use(await temporaryDirectory()).path,
    args: (port) => [
      `AZURITE_ACCOUNTS=${AZURITE_ACCOUNT}:${AZURITE_KEY}`,
      process.execPath,
      requireBinary("azurite"),
      "--blobHost=127.0.0.1",
      `--blobPort=${port}`,
      "--disableTelemetry",
      "--inMemoryPersistence",
      "--skipApiVersionCheck",
      "--silent",
      ...(tls === undefined ? [] : ["--oauth=basic", `--cert=${tls.certFile}`, `--key=${tls.keyFile}`]),
    ],
  });
  resources.defer(() => running.kill());
  const endpoint = `${tls === undefined ? address : address.replace("http:", "https:")}/${AZURITE_ACCOUNT}`;
  const trust: object = tls === undefined ? {} : { tlsOptions: { ca: await readFile(tls.caFile, "utf8") } };
  const service = new BlobServiceClient(endpoint, new StorageSharedKeyCredential(AZURITE_ACCOUNT, AZURITE_KEY), trust);
  const held = resources.move();
  return {
    endpoint,
    createContainer: async () => (await service.createContainer(`backups-${randomUUID()}`)).containerClient,
    [Symbol.asyncDispose]: () => held.disposeAsync(),
  };
}
