import { spawn, type ChildProcess } from "node:child_process";
import process from "node:process";
import { createInterface } from "node:readline";
import type { Writable } from "node:stream";
import { errorCode } from "../../../lib/failure.ts";

/** Inside the sandbox, connections to `host:port` are handed to a Unix socket, whose other end is outside. */
export type Forward = { readonly host: string; readonly port: number; readonly socket: string };

/** The keys of the three maps are paths inside the sandbox. */
export type SandboxOptions = {
  readonly bwrap: string;
  readonly program: string;
  readonly args: readonly string[];
  /** The whole environment. */
  readonly env?: Readonly<Record<string, string>>;
  readonly readable?: Readonly<Record<string, string>>;
  readonly writable?: Readonly<Record<string, string>>;
  /** Files with these texts, which never touch a disk. */
  readonly texts?: Readonly<Record<string, string>>;
  readonly forwards?: readonly Forward[];
  /** Gets each line of the standard output and the standard error. */
  readonly onLine: (line: string) => void;
};

export type SandboxProcess = {
  /** Resolves when every process in the sandbox has exited. */
  readonly exited: Promise<void>;
  readonly kill: () => Promise<void>;
};

/** The paths that Node and the server need to start, and the CAs that Go trusts on the common distributions. */
const SYSTEM_PATHS = [
  "/lib",
  "/lib64",
  "/usr/lib",
  "/usr/lib64",
  "/usr/share/nodejs",
  "/etc/ld.so.cache",
  "/etc/ssl/certs/ca-certificates.crt",
  "/etc/pki/tls/certs/ca-bundle.crt",
  "/etc/ssl/ca-bundle.pem",
  "/etc/ssl/cert.pem",
];

/** Without the usual links in /dev, an audit device at /dev/stdout makes an ordinary file, which always works. */
const DEVICES = ["/dev/null", "/dev/random", "/dev/urandom"];

/**
 * Process 1 of the sandbox: when it exits, the kernel kills all the others. It exits with the program, and when its
 * standard input closes, which happens however sealwatch exits. It decides nothing: the relay outside does.
 */
const SUPERVISOR = `
const { once } = require("node:events");
const { connect, createServer } = require("node:net");
const { pipeline } = require("node:stream");
const { forwards, args } = JSON.parse(process.argv[1]);
const fail = (error) => { console.error("Error in the sandbox: " + error.message); process.exit(1); };
process.stdin.on("close", () => process.exit(1)).resume();
const listen = ({ host, port, socket }) =>
  once(createServer((near) => pipeline(near, connect(socket), near, () => {})).listen(port, host), "listening");
Promise.all(forwards.map(listen)).then(() => {
  const program = require("node:child_process").spawn("/sandbox/program", args, { stdio: ["ignore", 1, 2] });
  program.on("error", fail).on("exit", (code) => process.exit(code ?? 1));
}, fail);
`;

/**
 * Runs a program under bubblewrap. It has its own network, with only a loopback interface, its own process ids, and an
 * empty root in memory, where the files of audit devices then go.
 */
export function startSandbox(sandbox: SandboxOptions): SandboxProcess {
  const { bwrap, env = {}, texts = {}, onLine } = sandbox;
  const contents = Object.values(texts);
  // Variables go through the environment, because other users can read arguments.
  const child = spawn(bwrap, argumentsOf(sandbox), {
    env,
    detached: true,
    stdio: ["pipe", "pipe", "pipe", ...contents.map(() => "pipe" as const)],
  });
  for (const [at, text] of contents.entries()) (child.stdio[3 + at] as Writable).on("error", () => {}).end(text);
  for (const input of [child.stdout, child.stderr]) if (input !== null) createInterface({ input }).on("line", onLine);
  child.on("error", (error) => onLine(`bwrap: it cannot be run (${errorCode(error) ?? "no code"})`));
  const stop = (): void => {
    child.stdin?.destroy();
    killGroup(child);
  };
  // Before the listener that removes the server's directory.
  process.prependOnceListener("exit", stop);
  const exited = new Promise<void>((resolve) => child.once("close", () => resolve())).finally(() =>
    process.off("exit", stop),
  );
  return {
    exited,
    kill: async () => {
      stop();
      await exited;
    },
  };
}

/** Killing bubblewrap alone is not enough: a child that it has only just forked would wait for it for ever. */
function killGroup({ pid, exitCode, signalCode }: ChildProcess): void {
  // Once bubblewrap has exited, its id may belong to another process.
  if (pid === undefined || exitCode !== null || signalCode !== null) return;
  try {
    process.kill(-pid, "SIGKILL");
  } catch {
    // The group has exited.
  }
}

function argumentsOf({
  program,
  args,
  readable = {},
  writable = {},
  texts = {},
  forwards = [],
}: SandboxOptions): string[] {
  const binds = (option: string, paths: Readonly<Record<string, string>>): string[] =>
    Object.entries(paths).flatMap(([inside, outside]) => [option, outside, inside]);
  return [
    ["--unshare-all", "--as-pid-1", "--die-with-parent", "--new-session", "--dir", "/tmp", "--chdir", "/"],
    // The server makes the folders of an audit file with that file's mode, 0600, and could then not enter them.
    ["--cap-drop", "ALL", "--cap-add", "CAP_DAC_OVERRIDE"],
    DEVICES.flatMap((path) => ["--dev-bind", path, path]),
    SYSTEM_PATHS.flatMap((path) => ["--ro-bind-try", path, path]),
    binds("--ro-bind", { ...readable, "/sandbox/node": process.execPath, "/sandbox/program": program }),
    binds("--bind", writable),
    Object.keys(texts).flatMap((path, at) => ["--ro-bind-data", String(3 + at), path]),
    ["/sandbox/node", "--eval", SUPERVISOR, JSON.stringify({ forwards, args })],
  ].flat();
}
