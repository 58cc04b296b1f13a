import { execFile } from "node:child_process";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { PutObjectCommand } from "@aws-sdk/client-s3";
import { BlobSASPermissions } from "@azure/storage-blob";
import { describe, expect, it } from "@jest/globals";
import { openBucketUrl } from "../../../src/cli/snapshot/destination-source.ts";
import { withAzureScheme } from "../../../src/config/backup-location.ts";
import { Backup } from "../../../src/config/sections/backup/backup.ts";
import { makeSnapshot } from "../../backup/make-snapshot.ts";
import { AZURITE_ACCOUNT, AZURITE_KEY, startAzurite } from "../../support/azurite.ts";
import { startFakeGcs } from "../../support/fake-gcs.ts";
import { MOTO_KEYS, startMoto } from "../../support/moto.ts";
import { describeWith } from "../../support/real.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { call, captureIo } from "../captured-io.ts";

const MAIN = fileURLToPath(new URL("../../../src/main.ts", import.meta.url));
const whole = makeSnapshot({ index: 7 });
const idle = { io: captureIo().io, env: {}, signal: AbortSignal.abort(), done: () => {} };

/** Inspects with a configuration that has these destinations, as `d0`, `d1` … of the cluster `prod`. */
async function inspect(
  destinations: readonly object[],
  env: Record<string, string>,
  source: string,
  ...args: string[]
) {
  await using directory = await temporaryDirectory();
  const backups = destinations.map((destination, at) => ({ name: `d${at}`, ...destination }));
  if (source.includes("://")) {
    // This connects to nothing. Without a fitting destination, the SDK's default login would leave this machine.
    const { io, err } = captureIo();
    openBucketUrl({ ...idle, io }, [{ name: "prod", backups: backups.map((each) => Backup.parse(each)) }], source);
    expect(err).toEqual([expect.stringContaining("with the settings of the destination")]);
  }
  const clusters = [{ name: "prod", nodes: [{ name: "a", address: "https://a.example:8200" }], backups }];
  const config = join(directory.path, "sealwatch.yaml");
  await writeFile(config, JSON.stringify({ clusters }));
  return await call(["snapshot", "inspect", "--config", config, source, ...args], env);
}

const wholeAt = (url: string) => ({ code: 0, out: expect.stringContaining(`${url} is an intact snapshot`) });

describeWith(["moto"], "snapshot inspect of an object in S3", () => {
  it("uses the destination whose prefix fits, or without a configuration the SDK's own settings", async () => {
    await using moto = await startMoto();
    await moto.createBucket("backups");
    await moto.client.send(new PutObjectCommand({ Bucket: "backups", Key: "prod/a b%20.snap", Body: whole }));
    const url = "s3://backups/prod/a b%20.snap";
    const keys = { accessKeyId: { env: "AWS_ACCESS_KEY_ID" }, secretAccessKey: { env: "AWS_SECRET_ACCESS_KEY" } };
    const env = { AWS_ACCESS_KEY_ID: MOTO_KEYS.accessKeyId, AWS_SECRET_ACCESS_KEY: MOTO_KEYS.secretAccessKey };
    const destinations = ["test/", "prod/"].map((prefix) => ({
      s3: { bucket: "backups", prefix, endpoint: moto.endpoint, forcePathStyle: true, ...keys },
    }));

    expect(await inspect(destinations, env, url)).toEqual({
      ...wholeAt(url),
      err: expect.stringContaining("d1 of prod"),
    });
    expect(await inspect(destinations, env, "--from=d1")).toMatchObject(wholeAt(url));
    expect(await inspect(destinations, env, "--from=d1", "a b%20.snap")).toMatchObject(wholeAt(url));
    expect(await inspect(destinations, env, "s3://backups/gone.snap")).toMatchObject({
      code: 2,
      err: expect.stringContaining("gone.snap"),
    });

    await using empty = await temporaryDirectory();
    const { stdout } = await promisify(execFile)(process.execPath, [MAIN, "snapshot", "inspect", url], {
      cwd: empty.path,
      env: { ...env, HOME: empty.path, AWS_ENDPOINT_URL: moto.endpoint, AWS_EC2_METADATA_DISABLED: "true" },
    });
    expect(stdout).toContain(`${url} is an intact snapshot`);
  });
});

describeWith(["fake-gcs-server"], "snapshot inspect of an object in Google Cloud Storage", () => {
  it("uses the destination in that bucket", async () => {
    await using server = await startFakeGcs();
    const bucket = await server.createBucket();
    await server.put(bucket, "prod/a.snap", whole);
    const destinations = [
      { gcs: { bucket, prefix: "prod/", endpoint: server.endpoint, accessToken: { env: "TOKEN" } } },
    ];
    const url = `gs://${bucket}/prod/a.snap`;
    for (const source of [url, "--from=d0"])
      expect(await inspect(destinations, { TOKEN: "token" }, source)).toMatchObject(wholeAt(url));
  });
});

describeWith(["azurite"], "snapshot inspect of a blob in Azure", () => {
  it("uses the destination in that container, or the signature in the URL", async () => {
    await using server = await startAzurite();
    const client = await server.createContainer();
    const blob = client.getBlockBlobClient("a b.snap");
    await blob.uploadData(whole);
    const { containerName: container } = client;
    const azure = { account: AZURITE_ACCOUNT, container, endpoint: server.endpoint, accountKey: { env: "KEY" } };
    const url = `azure://${AZURITE_ACCOUNT}/${container}/a b.snap`;
    for (const source of [url, "--from=d0"])
      expect(await inspect([{ azure }], { KEY: AZURITE_KEY }, source)).toMatchObject(wholeAt(url));

    const expiresOn = new Date(Date.now() + 3_600_000);
    const signed = await blob.generateSasUrl({ permissions: BlobSASPermissions.parse("r"), expiresOn });
    expect(await call(["snapshot", "inspect", signed])).toMatchObject(wholeAt(blob.url));
  });
});

describe("a bucket that no destination names", () => {
  it.each(["s3://backups/a/b.snap", "gs://backups/a/b.snap", "azure://account/backups/a/b.snap"])(
    "becomes a destination of its own: %s",
    (url) => {
      expect(openBucketUrl(idle, [], url).name).toBe(url);
    },
  );

  it("must have a valid name", () => {
    expect(() => openBucketUrl(idle, [], "gs://My Bucket/a.snap")).toThrow("gs://My Bucket/ is not a valid name");
  });
});

describe("the HTTPS URL of a blob", () => {
  it("is read with a login only if it is Azure's own and has no signature", () => {
    const blob = "https://account.blob.core.windows.net/backups/a%20b.snap";
    expect(withAzureScheme(blob)).toBe("azure://account/backups/a b.snap");
    for (const other of [`${blob}?sig=a`, "https://account.blob.core.windows.net.example/backups/a.snap"])
      expect(withAzureScheme(other)).toBe(other);
  });
});
