import { join, resolve } from "node:path";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { packageRoot } from "../../../src/lib/package/files.ts";
import { startNode } from "./child.ts";

/** The program as it is started in the repository. */
export const MAIN = join(packageRoot, "src", "main.ts");

/** `sealwatch serve` as a process of its own. */
export type ServedProcess = AsyncDisposable & {
  readonly address: string;
  readonly pid: number | undefined;
  /** Everything that it wrote. */
  readonly output: () => string;
  /** Sends the signal and waits for the process to exit. */
  readonly kill: (signal: "SIGTERM" | "SIGKILL") => Promise<void>;
  /** Makes it reload the configuration and the runbooks. */
  readonly hangUp: () => void;
  readonly get: (path: string, init?: RequestInit) => Promise<string>;
  /** Waits until the response at `path` contains the text, and returns that response. */
  readonly until: (path: string, text: string) => Promise<string>;
};

type ServeOptions = { readonly whole?: boolean; readonly program?: string; readonly flags?: readonly string[] };

/** Starts `sealwatch serve`, and waits for every subsystem; with `whole: false`, only until it listens. */
export async function serveProcess(
  configFile: string,
  env: Readonly<Record<string, string>>,
  { whole = true, program = MAIN, flags = [] }: ServeOptions = {},
): Promise<ServedProcess> {
  await using stack = new AsyncDisposableStack();
  const child = stack.use(startNode([resolve(packageRoot, program), "serve", "--config", configFile, ...flags], env));
  const { pid, output } = child;
  const exited = new AbortController();
  void child.ended.then((code) => exited.abort(new Error(`sealwatch serve exited with ${code}: ${output()}`)));
  const readAddress = async () => /sealwatch listens on (?<address>\S+)/u.exec(output())?.groups?.["address"];
  const address = await waitFor("sealwatch serve", readAddress, { signal: exited.signal });
  const get = async (path: string, init?: RequestInit) => await (await fetch(address + path, init)).text();
  const isWhole = async (): Promise<true> => {
    const parts = await get("/-/ready");
    if (/: (?:starting|waiting|failed) since/u.test(parts)) throw new Error(parts);
    return true;
  };
  if (whole) await waitFor("every part of it", isWhole, { timeoutMs: 150_000, signal: exited.signal });
  stack.move();
  return {
    address,
    pid,
    output,
    kill: async (signal) => {
      child.signal(signal);
      await child.ended;
    },
    hangUp: () => child.signal("SIGHUP"),
    get,
    until: async (path, text) =>
      await waitFor(`${text} on ${path}`, async () => {
        const page = await get(path);
        return page.includes(text) ? page : undefined;
      }),
    [Symbol.asyncDispose]: child[Symbol.asyncDispose],
  };
}

/** Waits for a line of the log, and returns it. The server logs asynchronously, so a line can arrive after its effect. */
export async function logged(served: ServedProcess, pattern: RegExp, timeoutMs = 100_000): Promise<string> {
  const find = async () =>
    served
      .output()
      .split("\n")
      .find((line) => pattern.test(line));
  return await waitFor(`${pattern} in the log`, find, { timeoutMs }).catch((error: unknown) => {
    throw new Error(`${String(error)}\n${served.output()}`);
  });
}
