import { once } from "node:events";
import { createReadStream, statfsSync } from "node:fs";
import { mkdir, open, rm, type FileHandle } from "node:fs/promises";
import { createServer } from "node:net";
import { hostname } from "node:os";
import { join } from "node:path";
import type { Clock } from "../../../lib/clock.ts";
import { errorCode, FailureError } from "../../../lib/failure.ts";
import type { Logger } from "../../../lib/logger.ts";
import { Secret } from "../../../lib/secret.ts";
import { shellWord } from "../../../lib/shell-word.ts";
import { createSocketDispatcher } from "../../../lib/wire/dispatcher.ts";
import { createVaultTransport } from "../../../vault/transport.ts";
import type { ScratchServer, SettingNames } from "../scratch-server.ts";
import { createServerLog } from "../server-log.ts";
import { SCRATCH_NODE as node, uploadSnapshot } from "../upload.ts";
import type { Machine } from "./machine.ts";
import { startRelay, type Relay } from "./relay.ts";
import { startSandbox, type SandboxOptions, type SandboxProcess } from "./sandbox.ts";
import { createScratchDirectory } from "./scratch-directory.ts";

type Options = {
  /** The user of this process; only that user and root can reach the server. */
  readonly user: string;
  readonly clock: Clock;
  readonly logger: Logger;
};

export const LOCAL_NAMES: SettingNames = {
  program: "restoreDrill.program",
  seal: "restoreDrill.sealFile",
  sealInputs: "restoreDrill's sealFile, env, files and allow",
  space: "restoreDrill.directory",
  plugins: "restoreDrill.pluginDirectory",
  auditDirectories: undefined,
};

/** A scratch server on this machine, in a sandbox. It is not started yet. */
export async function createLocalServer(machine: Machine, { user, clock, logger }: Options): Promise<ScratchServer> {
  const { path, relay, snapshot, close } = await prepare(machine, clock).catch(diskFailure("write", machine.directory));
  const socket = join(path, "server", "api.sock");
  const dispatcher = createSocketDispatcher(socket);
  const log = createServerLog(secretsOf(machine), LOCAL_NAMES, logger);
  const tokenFree = createVaultTransport({ node, tokens: {}, dispatcher });
  let running: SandboxProcess | undefined;
  let hasExited = false;
  return {
    program: machine.program,
    sealTypes: machine.sealFile?.types ?? [],
    names: LOCAL_NAMES,
    isolation: "in isolation",
    keep: async (chunk) => await snapshot.appendFile(chunk).catch(diskFailure("write", path)),
    start: async (seal) => {
      await running?.kill();
      await rm(socket, { force: true });
      log.restart();
      hasExited = false;
      running = startSandbox({ ...sandboxOf(machine, { path, relay, seal }), onLine: log.read });
      void running.exited.then(() => (hasExited = true));
    },
    connect: (tokens, namespace) =>
      tokens === undefined ? tokenFree : createVaultTransport({ node, tokens, namespace, dispatcher }),
    restore: async (rootToken, signal) => {
      const snapshotStream = createReadStream(join(path, "snapshot"));
      await uploadSnapshot(dispatcher, { snapshot: snapshotStream, rootToken, signal }, LOCAL_NAMES);
      await snapshot.truncate();
    },
    howToUnseal: `on ${hostname()}, as ${user}, run: ${unsealCommand(machine, socket)}`,
    observe: () => ({ ...log.observe(), hasExited, refused: relay.refused(), isDiskFull: isFull(machine.directory) }),
    destroy: async () => {
      await running?.kill();
      await dispatcher.destroy();
      await close().catch(diskFailure("remove", path));
    },
  };
}

type Prepared = {
  readonly path: string;
  readonly relay: Relay;
  readonly snapshot: FileHandle;
  readonly close: () => Promise<void>;
};

async function prepare({ directory, settings, env }: Machine, clock: Clock): Promise<Prepared> {
  const { path, remove } = await createScratchDirectory(directory, clock);
  // Takes what the copy's syslog devices write. A device that cannot connect would fail every request.
  const syslog = createServer((socket) => socket.on("error", () => {}).resume());
  let relay: Relay | undefined;
  let snapshot: FileHandle | undefined;
  const close = async (): Promise<void> => {
    syslog.close();
    relay?.close();
    await snapshot?.close().catch(() => {});
    await remove();
  };
  try {
    for (const name of ["relay", "server/data", "server/tmp"]) await mkdir(join(path, name), { recursive: true });
    await once(syslog.listen(join(path, "syslog.sock")), "listening");
    relay = await startRelay({ directory: join(path, "relay"), allow: settings.allow, proxies: env });
    snapshot = await open(join(path, "snapshot"), "ax", 0o600);
    return { path, relay, snapshot, close };
  } catch (error) {
    await close();
    throw error;
  }
}

/** A loopback address of the sandbox that no KMS has. */
const OWN_HOST = "127.83.87.1";
const PROXY_PORT = 3128;

type Launch = { readonly path: string; readonly relay: Relay; readonly seal: "shamir" | "auto" };

function sandboxOf(machine: Machine, { path, relay, seal }: Launch): Omit<SandboxOptions, "onLine"> {
  const { bwrap, program, sealFile, settings } = machine;
  const proxy = `http://${OWN_HOST}:${PROXY_PORT}`;
  const stanza = seal === "auto" ? (sealFile?.text.reveal() ?? "") : "";
  return {
    bwrap,
    program: program.path,
    args: ["server", "-config=/sandbox/server.hcl", "-log-format=json", "-log-level=warn"],
    env: {
      ...passedVariables(machine),
      HOME: "/tmp",
      TMPDIR: "/sandbox/server/tmp",
      HTTP_PROXY: proxy,
      HTTPS_PROXY: proxy,
    },
    readable: {
      ...Object.fromEntries(settings.files.map((file) => [file, file])),
      ...(settings.pluginDirectory !== undefined && { "/sandbox/plugins": settings.pluginDirectory }),
      "/sandbox/relay": join(path, "relay"),
      "/dev/log": join(path, "syslog.sock"),
    },
    writable: { "/sandbox/server": join(path, "server") },
    // The stanza comes first, so that the line numbers in the server's errors are those of the seal file.
    texts: { "/sandbox/server.hcl": `${stanza}\n${serverConfig(machine)}`, "/etc/hosts": "127.0.0.1 localhost\n" },
    forwards: [{ host: OWN_HOST, port: PROXY_PORT, socket: relay.proxy }, ...relay.loopback].map((forward) => ({
      ...forward,
      socket: `/sandbox/relay/${forward.socket}`,
    })),
  };
}

/** Raft needs a TCP listener, which only the sandbox can reach. The long timeouts are for a large snapshot. */
function serverConfig({ program, settings }: Machine): string {
  return `
${program.product === "vault" ? "disable_mlock = true" : ""}
${settings.pluginDirectory === undefined ? "" : 'plugin_directory = "/sandbox/plugins"'}
api_addr = "http://${OWN_HOST}:8200"
cluster_addr = "https://${OWN_HOST}:8201"
storage "raft" {
  path = "/sandbox/server/data"
  node_id = "restore-drill"
  performance_multiplier = 1
}
listener "unix" {
  address = "/sandbox/server/api.sock"
  http_read_timeout = "12h"
  max_request_duration = "12h"
}
listener "tcp" {
  address = "${OWN_HOST}:8200"
  tls_disable = true
}
`;
}

function passedVariables({ settings, env }: Machine): Readonly<Record<string, string>> {
  return Object.fromEntries(settings.env.map((name) => [name, env[name] ?? ""]));
}

function secretsOf(machine: Machine): readonly Secret[] {
  const variables = Object.values(passedVariables(machine)).map((value) => new Secret(value));
  return [...variables, ...(machine.sealFile?.secrets ?? [])];
}

/** `bao` prefers BAO_ADDR to VAULT_ADDR, and a key holder's shell may have it set to the real cluster. */
function unsealCommand({ program }: Machine, socket: string): string {
  const variable = program.product === "vault" ? "VAULT_ADDR" : "BAO_ADDR";
  return `${variable}=${shellWord(`unix://${socket}`)} ${shellWord(program.path)} operator unseal`;
}

/** A write that failed may have left a little room. */
function isFull(directory: string): boolean {
  const { bavail, bsize } = statfsSync(directory);
  return bavail * bsize < 1024 * 1024;
}

function diskFailure(verb: "write" | "remove", path: string): (error: unknown) => never {
  return (error) => {
    const advice = verb === "write" ? "make room there, or set restoreDrill.directory" : "remove it by hand";
    const message = `cannot ${verb} the scratch data in ${path} (${errorCode(error) ?? "no code"}); ${advice}`;
    throw new FailureError({ reason: "server-error", retryable: false, message }, { cause: error });
  };
}
