import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import { get, type RequestOptions } from "node:https";
import { createInterface } from "node:readline";
import { Duplex } from "node:stream";
import type { KubeConfig } from "@kubernetes/client-node";
import { WebSocket } from "ws";
import { z } from "zod";
import type { FailureError } from "../../../lib/failure.ts";
import { kubernetesFailure } from "../../../kubernetes/client.ts";
import { timeoutSignal } from "../../../lib/running-time.ts";
import { CONTAINER } from "./manifests.ts";

/** `code` is undefined if the command could not be run. */
type ExecResult = { readonly code: number | undefined; readonly out: string; readonly err: string };

/** The streams that the API server carries between sealwatch and a Pod's container. Methods throw `FailureError`. */
export type PodStreams = {
  /** The API server's audit log shows the command, so it must hold no secret. */
  readonly exec: (pod: string, command: readonly string[], signal: AbortSignal) => Promise<ExecResult>;
  /** One connection to a port of the Pod's loopback interface. */
  readonly forward: (pod: string, port: number) => Promise<Duplex>;
  /**
   * The log from the second `since` on. Each line begins with its time and a space. The log ends with the container or
   * the connection.
   */
  readonly followLog: (pod: string, since: string | undefined, signal: AbortSignal) => AsyncIterable<string>;
};

const HANDSHAKE_MS = 30_000;
const EXEC_MS = 60_000;

/** Each message begins with the number of its channel. */
const PROTOCOL = "v4.channel.k8s.io";

/**
 * The client library has classes for all three streams. They are not used, because they buffer a whole upload in
 * memory, cannot be aborted while they connect, and give the status of a refused WebSocket only as text.
 */
export function createPodStreams(config: KubeConfig, namespace: string): PodStreams {
  const prepare = async (pod: string, subresource: string, query: [string, string][]) => {
    const options: RequestOptions = {};
    await config.applyToHTTPSOptions(options);
    const path = `/api/v1/namespaces/${namespace}/pods/${pod}/${subresource}?${new URLSearchParams(query).toString()}`;
    const url = `${config.getCurrentCluster()?.server.replace(/\/$/u, "")}${path}`;
    return { url, options: { ...options, rejectUnauthorized: true } };
  };
  const failure = (subresource: string, error: unknown): FailureError => {
    const verbs = subresource === "log" ? "`get`" : "`get` and `create`";
    const needs = `${verbs} of \`pods/${subresource}\` in namespace ${namespace}`;
    return kubernetesFailure({ task: `use pods/${subresource} of the scratch Pod`, needs }, error);
  };
  return {
    exec: async (pod, command, signal) => {
      const commandParams = command.map((argument): [string, string] => ["command", argument]);
      try {
        const streams = Object.entries({ container: CONTAINER, stdout: "true", stderr: "true" });
        const socket = connect(await prepare(pod, "exec", [...streams, ...commandParams]));
        return await collect(socket, AbortSignal.any([signal, timeoutSignal(EXEC_MS)]));
      } catch (error) {
        throw failure("exec", error);
      }
    },
    forward: async (pod, port) => {
      try {
        const socket = connect(await prepare(pod, "portforward", [["ports", String(port)]]));
        const stream = asStream(socket);
        await once(socket, "open");
        return stream;
      } catch (error) {
        throw failure("portforward", error);
      }
    },
    async *followLog(pod, since, signal) {
      const query = { container: CONTAINER, follow: "true", timestamps: "true", ...(since && { sinceTime: since }) };
      try {
        const { url, options } = await prepare(pod, "log", Object.entries(query));
        const request = get(url, { ...options, signal }).on("error", () => {});
        const [response] = (await once(request, "response")) as [IncomingMessage];
        if (response.statusCode !== 200) throw refusedWith(response.resume());
        yield* createInterface({ input: response });
      } catch (error) {
        throw failure("log", error);
      }
    },
  };
}

function refusedWith({ statusCode }: IncomingMessage): Error {
  return Object.assign(new Error(`answered ${statusCode}`), { statusCode });
}

function connect({ url, options }: { readonly url: string; readonly options: RequestOptions }): WebSocket {
  const socket = new WebSocket(url, PROTOCOL, { ...(options as object), handshakeTimeout: HANDSHAKE_MS });
  socket.on("error", () => {});
  socket.on("unexpected-response", (_request, response) => {
    socket.emit("error", refusedWith(response));
    socket.terminate();
  });
  return socket;
}

const Status = z.object({
  status: z.string(),
  message: z.string().default(""),
  details: z
    .object({ causes: z.array(z.object({ reason: z.string(), message: z.string() })) })
    .optional()
    .catch(undefined),
});

/** The channels of `exec` are input, output, errors and status. */
async function collect(socket: WebSocket, signal: AbortSignal): Promise<ExecResult> {
  const channels: Buffer[][] = [[], [], [], []];
  socket.on("message", (message: Buffer) => channels[message[0] ?? 0]?.push(message.subarray(1)));
  try {
    await once(socket, "close", { signal });
  } catch (error) {
    socket.terminate();
    throw signal.aborted ? signal.reason : error;
  }
  const [, out = "", err = "", ending = ""] = channels.map((chunks) => Buffer.concat(chunks).toString());
  const { status, message, details } = Status.parse(JSON.parse(ending));
  if (status === "Success") return { code: 0, out, err };
  const code = details?.causes.find(({ reason }) => reason === "ExitCode")?.message;
  return code === undefined ? { code, out, err: message } : { code: Number(code), out, err };
}

/** The channels of `portforward` are data and errors. The first two bytes on each channel repeat the port. */
function asStream(socket: WebSocket): Duplex {
  const stream = new Duplex({
    read: () => socket.resume(),
    write: (chunk: Buffer, _encoding, done) => socket.send(Buffer.concat([Buffer.of(0), chunk]), done),
    destroy: (error, done) => {
      socket.terminate();
      done(error);
    },
  });
  let isFirst = true;
  socket.on("message", (message: Buffer) => {
    if (message[0] !== 0) return;
    const data = message.subarray(isFirst ? 3 : 1);
    isFirst = false;
    if (data.length > 0 && !stream.push(data)) socket.pause();
  });
  // An error, such as that nothing listens yet, closes the socket too.
  socket.on("close", () => stream.push(null));
  return stream;
}
