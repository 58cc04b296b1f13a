import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { connect } from "node:net";
import { findFreePorts, isFreePort } from "../../src/demo/openbao/free-ports.ts";
import { startOwnedProcess } from "../../src/demo/openbao/owned-process.ts";
import type { OwnedProcess } from "../../src/demo/openbao/owned-process.ts";
import { waitFor } from "../../src/demo/wait-for.ts";
import { portsOfWorker } from "./ports.ts";

/** A server program that serves HTTP on one port. */
export type LoopbackOptions = {
  readonly name: string;
  readonly command: string;
  readonly args: (port: number) => readonly string[];
  readonly directory: string;
  /** Returns 200 when the server is ready. Without it, the server is ready when it listens. */
  readonly readyPath?: string;
  /** Default: a minute. */
  readonly readyWithinMs?: number;
};

/** A server that is ready, at `http://127.0.0.1:<port>`. */
export type LoopbackServer = {
  readonly address: string;
  readonly process: OwnedProcess;
  /** Starts another process on the same port, after this one has exited. */
  readonly startAgain: () => Promise<LoopbackServer>;
};

const ATTEMPTS = 3;

/** Starts a server on a free port of 127.0.0.1 and waits until it is ready; tries another port when that one was taken. */
export async function startLoopbackServer(options: LoopbackOptions): Promise<LoopbackServer> {
  for (let attempt = 1; ; attempt++) {
    const [port = 0] = await findFreePorts(1, portsOfWorker());
    try {
      return await start(options, port);
    } catch (error) {
      if (attempt === ATTEMPTS || (await isFreePort(port))) throw error;
    }
  }
}

async function start(options: LoopbackOptions, port: number): Promise<LoopbackServer> {
  const { name, command, directory, readyPath, readyWithinMs = 60_000 } = options;
  const address = `http://127.0.0.1:${port}`;
  const logFile = `${directory}/${name}.log`;
  const running = await startOwnedProcess({ name, command, args: options.args(port), logFile, directory });
  const early = new AbortController();
  void running.exited.then(async (how) => {
    // This also runs at a normal stop, when the directory may be gone already.
    const log = await readFile(logFile, "utf8").catch(() => "");
    return early.abort(new Error(`cannot start ${name}: it ended (${how}); its log:\n${log}`));
  });
  try {
    await waitFor(`${name} ready`, () => (readyPath === undefined ? listens(port) : isReady(address + readyPath)), {
      signal: early.signal,
      timeoutMs: readyWithinMs,
    });
    return { address, process: running, startAgain: async () => await start(options, port) };
  } catch (error) {
    await running.kill();
    throw error;
  }
}

async function isReady(url: string): Promise<true | undefined> {
  const response = await fetch(url, { signal: AbortSignal.timeout(2000) });
  await response.body?.cancel();
  return response.status === 200 ? true : undefined;
}

async function listens(port: number): Promise<true> {
  const socket = connect(port, "127.0.0.1");
  await once(socket, "connect");
  socket.destroy();
  return true;
}
