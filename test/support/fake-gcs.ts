import { randomUUID } from "node:crypto";
import { requireBinary } from "./binaries.ts";
import { startLoopbackServer } from "./loopback-server.ts";
import { temporaryDirectory } from "./temporary-directory.ts";

/** fake-gcs-server, an emulator of Cloud Storage's JSON API, in memory. It requires no login. */
export type RunningFakeGcs = AsyncDisposable & {
  /** `http://127.0.0.1:<port>`. */
  readonly endpoint: string;
  /** Gives the new bucket's name. */
  readonly createBucket: (settings?: object) => Promise<string>;
  /** Writes as another program would, with further parameters such as `contentEncoding`. */
  readonly put: (bucket: string, name: string, body: Uint8Array, more?: Record<string, string>) => Promise<void>;
  /** Calls the API below `/storage/v1/b`, and throws unless that works. */
  readonly call: (method: string, path: string) => Promise<Response>;
};

/** Starts fake-gcs-server on a free port of 127.0.0.1. */
export async function startFakeGcs(): Promise<RunningFakeGcs> {
  await using resources = new AsyncDisposableStack();
  const { address: endpoint, process } = await startLoopbackServer({
    name: "fake-gcs-server",
    command: requireBinary("fake-gcs-server"),
    directory: resources.use(await temporaryDirectory()).path,
    readyPath: "/_internal/healthcheck",
    args: (port) => ["-scheme=http", "-host=127.0.0.1", `-port=${port}`, "-backend=memory", "-log-level=error"],
  });
  resources.defer(() => process.kill());
  const send = async (path: string, init: RequestInit): Promise<Response> => {
    const response = await fetch(endpoint + path, init);
    if (!response.ok) throw new Error(`fake-gcs-server answered ${response.status}: ${await response.text()}`);
    return response;
  };
  const held = resources.move();
  return {
    endpoint,
    createBucket: async (settings) => {
      const name = `backups-${randomUUID()}`;
      await send("/storage/v1/b", { method: "POST", body: JSON.stringify({ name, ...settings }) });
      return name;
    },
    put: async (bucket, name, body, more) => {
      const query = new URLSearchParams({ uploadType: "media", name, ...more }).toString();
      await send(`/upload/storage/v1/b/${bucket}/o?${query}`, { method: "POST", body });
    },
    call: async (method, path) => await send(`/storage/v1/b/${path}`, { method }),
    [Symbol.asyncDispose]: () => held.disposeAsync(),
  };
}
