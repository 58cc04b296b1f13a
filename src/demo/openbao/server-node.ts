import { mkdir, readFile, rm } from "node:fs/promises";
import { join } from "node:path";
import { FailureError } from "../../lib/failure.ts";
import { redact } from "../../lib/secret.ts";
import { waitFor } from "../wait-for.ts";
import { readLeader, readSealStatus, type ApiClient } from "./api-client.ts";
import type { OpenBaoNode } from "./openbao.ts";
import { startOwnedProcess, type OwnedProcess } from "./owned-process.ts";
import type { RaftLink } from "./raft-link.ts";
import { dataDirectory } from "./server-config.ts";

/** Filled in when the cluster is initialized. */
export type ClusterKeys = {
  rootToken: string;
  /** Base64. With auto-unseal these are recovery keys. */
  shares: readonly string[];
  threshold: number;
  readonly autoUnseal: boolean;
};

type NodeOptions = {
  readonly name: string;
  readonly binary: string;
  readonly directory: string;
  readonly address: string;
  readonly clusterAddress: string;
  readonly link: RaftLink | undefined;
  readonly api: ApiClient;
  readonly keys: ClusterKeys;
};

const LOG_TAIL_LINES = 15;

/**
 * A node that is still joining accepts the key shares and unseals later. If it gets the shares again too soon, it
 * unseals twice and then never steps down.
 */
const RESUBMIT_SHARES_MS = 10_000;

export function configFile(directory: string): string {
  return join(directory, "server.hcl");
}

/** Creates the node without starting it. */
export function createServerNode(parts: NodeOptions): OpenBaoNode {
  const { name, address, clusterAddress, directory, link } = parts;
  const life = createLifecycle(parts);
  const sealing = createSealing(parts, life);
  return {
    name,
    address,
    clusterAddress,
    directory,
    link,
    get pid() {
      return life.current()?.pid;
    },
    kill: async (signal) => life.current()?.kill(signal),
    exited: life.exited,
    suspend: () => mustRun(life, name).signal("SIGSTOP"),
    resume: () => mustRun(life, name).signal("SIGCONT"),
    start: life.start,
    useBinary: life.useBinary,
    removeData: async () => {
      if (life.current() !== undefined) throw refused(`remove the data of ${name}`, "it is running", "kill it first");
      await rm(dataDirectory(directory), { recursive: true });
      await mkdir(dataDirectory(directory));
    },
    ...sealing,
    log: () => readFile(logFile(directory), "utf8"),
  };
}

type Lifecycle = {
  readonly current: () => OwnedProcess | undefined;
  readonly start: () => Promise<void>;
  readonly exited: () => Promise<string>;
  readonly useBinary: (binary: string) => void;
};

function createLifecycle(parts: NodeOptions): Lifecycle {
  const { name, directory, address, api } = parts;
  let binary = parts.binary;
  let held: OwnedProcess | undefined;
  const current = (): OwnedProcess | undefined => (held?.running() === true ? held : undefined);
  const start = async (): Promise<void> => {
    if (current() !== undefined) throw refused(`start ${name}`, "it is running already", "kill it first");
    const args = ["server", `-config=${configFile(directory)}`];
    // By default `sys/host-info` lists the mounts of process 1, which differ from the server's in a mount namespace.
    const env = { HOST_PROC_MOUNTINFO: "/proc/self/mountinfo" };
    const started = await startOwnedProcess({
      name,
      command: binary,
      args,
      env,
      logFile: logFile(directory),
      directory,
    });
    held = started;
    const early = new AbortController();
    void started.exited.then(async (how) => early.abort(await earlyExitError(parts, how)));
    const probe = (): Promise<unknown> => api({ address, method: "GET", path: "sys/health", timeoutMs: 2000 });
    try {
      await waitFor(`${name} answer on ${address}`, probe, { signal: early.signal });
    } catch (error) {
      await started.kill();
      throw error;
    }
  };
  const exited = async (): Promise<string> => (await held?.exited) ?? "never started";
  return { current, start, exited, useBinary: (next) => void (binary = next) };
}

function createSealing(parts: NodeOptions, life: Lifecycle): Pick<OpenBaoNode, "seal" | "unseal" | "unsealWith"> {
  const { name, address, api, keys } = parts;
  let needsRestart = false;
  const unsealWith = async (key: string): Promise<void> => {
    const { statusCode } = await api({ address, method: "PUT", path: "sys/unseal", body: { key } });
    if (statusCode !== 200) throw refused(`unseal ${name}`, `a key share was answered ${statusCode}`, "see its log()");
  };
  /** Vault's standbys refuse `sys/seal`. A restart seals them instead, except with auto-unseal. */
  const restartSealed = async (): Promise<void> => {
    if (keys.autoUnseal) throw refused(`seal ${name}`, "Vault seals its active node only", "stop it instead");
    await mustRun(life, name).kill();
    await life.start();
  };
  const seal = async (): Promise<void> => {
    const requestSeal = async () =>
      (await api({ address, method: "PUT", path: "sys/seal", token: keys.rootToken })).statusCode;
    let statusCode = await requestSeal();
    // A standby that refused may have taken over since.
    if (statusCode === 500 && (await readLeader(api, address)).isSelf) statusCode = await requestSeal();
    if (statusCode === 500 && !(await readLeader(api, address)).isSelf) await restartSealed();
    else if (statusCode !== 204) throw refused(`seal ${name}`, `sys/seal was answered ${statusCode}`, "see its log()");
    await waitFor(`${name} sealed`, async () => ((await readSealStatus(api, address)).sealed ? true : undefined));
    needsRestart = keys.autoUnseal;
  };
  const unseal = async (): Promise<void> => {
    // A node that was sealed through the API stays sealed until it is restarted, even if its KMS works.
    if (needsRestart) {
      await mustRun(life, name).kill();
      await life.start();
    }
    needsRestart = false;
    let given = -RESUBMIT_SHARES_MS;
    await waitFor(`${name} unsealed`, async () => {
      const status = await readSealStatus(api, address);
      if (status.initialized && !status.sealed) return true;
      if (!status.initialized || keys.autoUnseal || performance.now() - given < RESUBMIT_SHARES_MS) return undefined;
      given = performance.now();
      for (const share of keys.shares.slice(0, keys.threshold)) await unsealWith(share);
      return undefined;
    });
  };
  return { seal, unseal, unsealWith };
}

function mustRun(life: Lifecycle, name: string): OwnedProcess {
  const found = life.current();
  if (found === undefined) throw refused(`send a signal to ${name}`, "it does not run", "start it first");
  return found;
}

export function logFile(directory: string): string {
  return join(directory, "server.log");
}

async function earlyExitError({ name, directory }: NodeOptions, how: string): Promise<FailureError> {
  const log = await readFile(logFile(directory), "utf8").catch(() => "");
  const tail = redact(log.trimEnd().split("\n").slice(-LOG_TAIL_LINES).join("\n"));
  return refused(`start ${name}`, `the process ended (${how})`, `its log ends with:\n${tail}`);
}

function refused(what: string, why: string, advice: string): FailureError {
  return new FailureError({ reason: "refused", retryable: false, message: `cannot ${what}: ${why}; ${advice}` });
}
