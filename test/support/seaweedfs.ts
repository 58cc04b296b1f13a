import { rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { CreateBucketCommand, PutObjectCommand, S3Client } from "@aws-sdk/client-s3";
import { findFreePorts } from "../../src/demo/openbao/free-ports.ts";
import { waitFor } from "../../src/demo/wait-for.ts";
import { requireBinary } from "./binaries.ts";
import { startLoopbackServer } from "./loopback-server.ts";
import { MOTO_KEYS } from "./moto.ts";
import { portsOfWorker } from "./ports.ts";
import { temporaryDirectory } from "./temporary-directory.ts";

/** Keys that may list and read, and nothing else. `MOTO_KEYS` may do everything. */
export const READER_KEYS = { accessKeyId: "AKIACANARYREADER0000", secretAccessKey: "canary-secret-of-the-reader" };

/** An S3 server that people run in production: it checks signatures and keeps objects on a disk. */
export type RunningSeaweed = AsyncDisposable & { readonly endpoint: string; readonly client: S3Client };

const IDENTITIES = [
  { name: "admin", keys: MOTO_KEYS, actions: ["Admin", "Read", "List", "Write"] },
  { name: "reader", keys: READER_KEYS, actions: ["Read", "List"] },
].map(({ keys, ...identity }) => ({
  ...identity,
  credentials: [{ accessKey: keys.accessKeyId, secretKey: keys.secretAccessKey }],
}));

const FLAGS = [
  "-ip=127.0.0.1",
  "-ip.bind=127.0.0.1",
  "-master.telemetry=false",
  "-master.peers=none",
  "-master.volumeSizeLimitMB=64",
  "-volume.max=1000",
  "-volume.minFreeSpace=10MiB",
  "-filer.collection=shared",
  "-s3",
  "-s3.port.iceberg=0",
];

const OTHER_PORTS = [
  "master.port",
  "master.port.grpc",
  "volume.port",
  "volume.port.grpc",
  "filer.port",
  "filer.port.grpc",
  "s3.port.grpc",
];

/** Starts all parts of SeaweedFS as one process on free ports of 127.0.0.1, and waits until it stores an object. */
export async function startSeaweed(): Promise<RunningSeaweed> {
  await using resources = new AsyncDisposableStack();
  const directory = resources.use(await temporaryDirectory()).path;
  await writeFile(join(directory, "s3.json"), JSON.stringify({ identities: IDENTITIES }));
  const ports = await findFreePorts(OTHER_PORTS.length, portsOfWorker());
  resources.defer(async () => {
    // Beside each gRPC port it opens a socket whose path cannot be chosen.
    for (const [at, flag] of OTHER_PORTS.entries())
      await rm(`/tmp/seaweedfs-${flag.replace(".port.", "-")}-${ports[at]}.sock`, { force: true });
  });
  const { address: endpoint, process } = await startLoopbackServer({
    name: "seaweedfs",
    command: requireBinary("seaweedfs"),
    directory,
    readyPath: "/healthz",
    args: (port) => [
      "server",
      ...FLAGS,
      `-dir=${directory}`,
      `-s3.port=${port}`,
      `-s3.config=${directory}/s3.json`,
      `-s3.localSocket=${directory}/s3.sock`,
      `-filer.localSocket=${directory}/filer.sock`,
      ...OTHER_PORTS.map((flag, at) => `-${flag}=${ports[at]}`),
    ],
  });
  resources.defer(() => process.kill());
  const client = new S3Client({ region: "us-east-1", endpoint, forcePathStyle: true, credentials: MOTO_KEYS });
  resources.defer(() => client.destroy());
  await shareVolumes(`http://127.0.0.1:${ports[OTHER_PORTS.indexOf("filer.port")]}`);
  await client.send(new CreateBucketCommand({ Bucket: "ready" }));
  const put = new PutObjectCommand({ Bucket: "ready", Key: "a", Body: Buffer.alloc(100_000) });
  // A write that began before that setting has arrived would wait out the 15 s.
  await waitFor(
    "a volume of SeaweedFS",
    async () => await client.send(put, { abortSignal: AbortSignal.timeout(2000) }),
  );
  const owned = resources.move();
  return { endpoint, client, [Symbol.asyncDispose]: async () => await owned.disposeAsync() };
}

/** Else each bucket gets volumes of its own, and in its first 15 s the master makes them only for the first. */
async function shareVolumes(filer: string): Promise<void> {
  const body = JSON.stringify({ locations: [{ locationPrefix: "/buckets/", collection: "shared" }] });
  const response = await fetch(`${filer}/etc/seaweedfs/filer.conf`, { method: "PUT", body });
  const said = await response.text();
  if (!response.ok) throw new Error(`cannot set up SeaweedFS: it answered ${response.status}: ${said}`);
}
