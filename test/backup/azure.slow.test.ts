import { buffer } from "node:stream/consumers";
import { ContainerSASPermissions, type ContainerClient } from "@azure/storage-blob";
import { afterAll, beforeAll, describe, expect, it } from "@jest/globals";
import { createBucketDestination } from "../../src/backup/destinations/bucket.ts";
import { NoSuchObject } from "../../src/cloud/object-failures.ts";
import { waitFor } from "../../src/demo/wait-for.ts";
import { backupStorageContract, type StorageFixture } from "../support/contracts/backup-storage.contract.ts";
import { AZURITE_ACCOUNT, AZURITE_KEY, startAzurite, type RunningAzurite } from "../support/azurite.ts";
import { describeWith } from "../support/real.ts";
import { cloudFaults, failureOf } from "./cloud-faults.ts";
import { azureAt, keysOf, never, noise, PART_BYTES, secret } from "./cloud-destinations.ts";
import { inPieces } from "./make-snapshot.ts";
import { serveRelay } from "./relay.ts";

describeWith(["azurite"], "a container of Azure Blob Storage", () => {
  let azurite: RunningAzurite;
  beforeAll(async () => {
    azurite = await startAzurite();
  });
  afterAll(async () => await azurite[Symbol.asyncDispose]());

  const put = async (container: ContainerClient, name: string, bytes: Buffer, options = {}) => {
    await container.getBlockBlobClient(name).upload(bytes, bytes.length, options);
  };

  backupStorageContract(
    async (suffix): Promise<StorageFixture> => {
      const container = await azurite.createContainer();
      return {
        destination: createBucketDestination({ name: "azure", suffix, storage: azureAt(azurite.endpoint, container) }),
        put: async (name, bytes = 2000) => await put(container, name, noise(bytes, name)),
        // Azure lists whole seconds.
        tick: async () => {
          const second = Math.floor(Date.now() / 1000);
          await waitFor("the next second", async () => Math.floor(Date.now() / 1000) > second || undefined);
        },
        copy: async (from, to) => await put(container, to, await container.getBlobClient(from).downloadToBuffer()),
        remove: async () => {
          await container.delete();
        },
        [Symbol.asyncDispose]: async () => {
          await container.deleteIfExists();
        },
      };
    },
    { largeBytes: 2 * PART_BYTES + 1000 },
  );

  cloudFaults(async () => {
    const { containerName } = await azurite.createContainer();
    const login = { account: AZURITE_ACCOUNT, accountKey: { env: "AZURITE_KEY" } };
    const headers = { "content-type": "application/xml", "x-ms-request-id": "1" };
    return {
      endpoint: azurite.endpoint,
      bucket: containerName,
      at: (endpoint, more) => azureAt(endpoint, { containerName }, more),
      entry: (endpoint) => ({
        backup: { name: "azure", azure: { endpoint, container: containerName, ...login } },
        env: { AZURITE_KEY },
      }),
      refuse: (response, status, said) =>
        response.writeHead(status, headers).end(`<Error><Message>${said}</Message></Error>`),
      page: (response, next) =>
        response
          .writeHead(200, headers)
          .end(`<EnumerationResults ContainerName="c"><Blobs/><NextMarker>${next}</NextMarker></EnumerationResults>`),
      right: "Storage Blob Data Contributor",
    };
  });

  it("commits nothing of bytes that changed on their way", async () => {
    const container = await azurite.createContainer();
    await using relay = await serveRelay(azurite.endpoint, ({ body }) => {
      if (body.length === 2000) body.fill(0, 0, 4);
      return "pass";
    });

    const failure = await failureOf(
      azureAt(relay.endpoint, container).write("a.snap", inPieces(noise(2000), 500), never),
    );

    expect(failure.message).toContain("the bytes changed on their way");
    expect(await keysOf(azureAt(azurite.endpoint, container))).toEqual([]);
  });

  it("knows its own blob when the response to the commit was lost", async () => {
    const container = await azurite.createContainer();
    let commits = 0;
    await using relay = await serveRelay(azurite.endpoint, ({ url }) =>
      url.includes("comp=blocklist") && (commits += 1) === 1 ? "lose" : "pass",
    );

    await azureAt(relay.endpoint, container).write("a.snap", inPieces(noise(2000), 500), never);

    expect([commits, await container.getBlobClient("a.snap").downloadToBuffer()]).toEqual([2, noise(2000)]);
  });

  // azurite has no encryption scopes.
  it("names the encryption scope in every request that writes", async () => {
    await using relay = await serveRelay(azurite.endpoint, ({ method }, response) => {
      if (method !== "PUT") return "pass";
      response.writeHead(201, { "x-ms-request-id": "1" }).end();
      return "done";
    });
    const container = await azurite.createContainer();
    await put(container, "a.snap", noise(2000));
    const storage = azureAt(relay.endpoint, container, { encryptionScope: "vault" });

    await storage.write("b.snap", inPieces(noise(2000), 500), never);
    await storage.point("latest.snap", "a.snap", never);

    const writes = relay.seen.filter(({ method }) => method === "PUT");
    expect(writes.map(({ headers }) => headers["x-ms-encryption-scope"])).toEqual(["vault", "vault", "vault", "vault"]);
  });

  it("lists and writes only under its prefix", async () => {
    const container = await azurite.createContainer();
    const storage = azureAt(azurite.endpoint, container, { prefix: "prod/" });
    await put(container, "test/a.snap", noise(10));

    await storage.write(storage.keyOf("a.snap"), inPieces(noise(10), 10), never);

    expect(await keysOf(storage)).toEqual(["prod/a.snap"]);
  });

  it("copies a blob of several blocks, and gives the copy the same MD5", async () => {
    const storage = azureAt(azurite.endpoint, await azurite.createContainer());
    const bytes = noise(2 * PART_BYTES + 5);
    await storage.write("a.snap", inPieces(bytes, 70_001), never);

    await storage.point("latest.snap", "a.snap", never);

    expect((await buffer(storage.read("latest.snap", never))).equals(bytes)).toBe(true);
    const [[first, second] = []] = await Array.fromAsync(storage.pages(never));
    expect(first?.content).toMatch(/^.{22}==$/u);
    expect(second?.content).toBe(first?.content);
  });

  it("does not take a missing container for a missing blob", async () => {
    const storage = azureAt(azurite.endpoint, { containerName: "missing" });

    await expect(buffer(storage.read("a.snap", never))).rejects.not.toBeInstanceOf(NoSuchObject);
    await expect(storage.remove("a.snap", never)).rejects.toThrow("there is no such container");
  });

  it("reads a blob with Content-Encoding: gzip as it is stored", async () => {
    const container = await azurite.createContainer();
    await put(container, "a.snap", noise(2000), { blobHTTPHeaders: { blobContentEncoding: "gzip" } });

    expect(await buffer(azureAt(azurite.endpoint, container).read("a.snap", never))).toEqual(noise(2000));
  });

  it("counts an archived blob, says that it cannot be read, and what to do", async () => {
    const container = await azurite.createContainer();
    await put(container, "a.snap", noise(2000));
    await container.getBlobClient("a.snap").setAccessTier("Archive");
    const storage = azureAt(azurite.endpoint, container);

    const listing = await createBucketDestination({ name: "azure", suffix: ".snap", storage }).list(never.signal);

    expect(listing).toMatchObject({ objects: 1, doubt: "archived" });
    await expect(buffer(storage.read("a.snap", never))).rejects.toThrow("in the archive tier; rehydrate it first");
  });

  it("lists a blob once however many snapshots it has, and removes it with them", async () => {
    const container = await azurite.createContainer();
    await put(container, "a.snap", noise(2000));
    await container.getBlobClient("a.snap").createSnapshot();
    const storage = azureAt(azurite.endpoint, container);
    expect(await keysOf(storage)).toEqual(["a.snap"]);

    await storage.remove("a.snap", never);

    expect(await keysOf(storage)).toEqual([]);
  });

  // azurite has no hierarchical namespace. This is how Azure documents a folder of one in a listing.
  it("leaves out the folders of a hierarchical namespace", async () => {
    const container = await azurite.createContainer();
    await put(container, "old.snap", Buffer.alloc(0), { metadata: { hdi_isfolder: "true" } });
    await put(container, "old.snap/a.snap", noise(2000));

    expect(await keysOf(azureAt(azurite.endpoint, container))).toEqual(["old.snap/a.snap"]);
  });

  describe("logins", () => {
    const sasUrl = async (container: ContainerClient, permissions: string, expiresOn = Date.now() + 3_600_000) =>
      await container.generateSasUrl({
        permissions: ContainerSASPermissions.parse(permissions),
        expiresOn: new Date(expiresOn),
      });
    const withSas = (container: ContainerClient, sas: string) =>
      azureAt(azurite.endpoint, container, { readAccountKey: undefined, readSasToken: secret(sas) });

    it.each([
      ["a whole URL", (url: string) => url],
      ["a query", (url: string) => new URL(url).search],
      ["the bare token", (url: string) => new URL(url).search.slice(1)],
    ])("does everything with a SAS token that is written as %s", async (_form, write) => {
      const container = await azurite.createContainer();
      const storage = withSas(container, write(await sasUrl(container, "rwdl")));

      await storage.write("a.snap", inPieces(noise(2000), 500), never);
      await storage.point("latest.snap", "a.snap", never);
      await storage.remove("a.snap", never);

      expect(await keysOf(storage)).toEqual(["latest.snap"]);
      expect(await buffer(storage.read("latest.snap", never))).toEqual(noise(2000));
    });

    it("names the permission that a SAS token lacks, and not its signature", async () => {
      const container = await azurite.createContainer();
      const storage = withSas(container, await sasUrl(container, "rl"));
      const location = `azure://sealwatchtest/${container.containerName}/ at ${new URL(azurite.endpoint).host}`;

      await expect(storage.write("a.snap", inPieces(noise(10), 10), never)).rejects.toMatchObject({
        reason: "denied",
        message: `cannot write a.snap in ${location}: these credentials may not do that; give them the role Storage Blob Data Contributor, or the SAS permissions r and w`,
      });
    });

    it("is denied with an expired SAS token", async () => {
      const container = await azurite.createContainer();

      const listing = keysOf(withSas(container, await sasUrl(container, "rl", Date.now() - 60_000)));

      await expect(listing).rejects.toMatchObject({ reason: "denied", message: expect.stringMatching(/credentials/u) });
    });

    it("reads the account key for each call", async () => {
      const container = await azurite.createContainer();
      const keys = [secret("d3Jvbmc="), secret(AZURITE_KEY)];
      const storage = azureAt(azurite.endpoint, container, {
        readAccountKey: async () => await (keys.shift() ?? secret(""))(),
      });

      await expect(keysOf(storage)).rejects.toMatchObject({ reason: "denied" });
      expect(await keysOf(storage)).toEqual([]);
    });

    it("says so if a connection string stands where the key or the SAS token should", async () => {
      const container = await azurite.createContainer();
      const asKey = azureAt(azurite.endpoint, container, { readAccountKey: secret("AccountName=a;AccountKey=Yg==") });

      await expect(keysOf(asKey)).rejects.toThrow(
        /azure.accountKey is not base64; give the key alone, not a connection string$/u,
      );
      await expect(keysOf(withSas(container, "BlobEndpoint=x;SharedAccessSignature=sv=1&sig=b"))).rejects.toThrow(
        "azure.sasToken is not a SAS token",
      );
    });
  });
});
