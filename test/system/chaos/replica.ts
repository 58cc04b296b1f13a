import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { OpenBaoCluster } from "../../../src/demo/openbao/openbao.ts";
import { serveProcess, type ServedProcess } from "../../support/program/serve-process.ts";
import { CHANGES, configurationText, type Wiring } from "./configuration.ts";
import { startRelay, type Relay, type Tap } from "./relay.ts";

/**
 * The built program, as users run it. With the sources, Node would first strip each module's types, and serve no scrape
 * meanwhile.
 */
const BUILT = "dist/sealwatch.cjs";

/** `sealwatch serve` as a process, with its own network to the database and to the nodes. */
export type Replica = AsyncDisposable & {
  readonly address: string;
  readonly configFile: string;
  readonly toDatabase: Relay;
  readonly toNodes: readonly Relay[];
  readonly start: () => Promise<void>;
  readonly kill: (signal: "SIGTERM" | "SIGKILL") => Promise<void>;
  readonly signal: (signal: "SIGSTOP" | "SIGCONT" | "SIGHUP") => void;
  readonly shiftClock: (milliseconds: number) => Promise<void>;
  /** Runs `act` when the replica next sends a change to a node; the request goes on if it resolves to true. */
  readonly atNextChange: (act: (() => Promise<boolean>) | undefined) => void;
  /**
   * The `performance.now()` since which the replica has run without interruption. Undefined while it is dead or frozen.
   */
  readonly runningSince: () => number | undefined;
  /** What all of its processes wrote. */
  readonly output: () => string;
};

type Options = Omit<Wiring, "nodes"> & {
  readonly directory: string;
  readonly cluster: OpenBaoCluster;
  readonly env: Readonly<Record<string, string>>;
};

/** Writes its configuration; `start` starts it. */
export async function createReplica(options: Options): Promise<Replica> {
  const { directory, cluster, port, database } = options;
  const relays = new AsyncDisposableStack();
  let atChange: (() => Promise<boolean>) | undefined;
  const tap: Tap = (bytes) => {
    const path = /^(?:PUT|POST|DELETE) \/v1\/(?<path>\S+)/u.exec(bytes.toString("latin1", 0, 200))?.groups?.["path"];
    return path !== undefined && CHANGES.test(path) ? atChange?.() : undefined;
  };
  const toDatabase = relays.use(await startRelay([database.port]));
  const toNodes: Relay[] = [];
  for (const { address } of cluster.nodes)
    toNodes.push(relays.use(await startRelay([Number(new URL(address).port)], tap)));
  const nodes = cluster.nodes.map(({ name }, index) => ({ name, address: `http://127.0.0.1:${toNodes[index]?.port}` }));
  const configFile = join(directory, `replica-${port}.yaml`);
  await writeFile(
    configFile,
    configurationText({ ...options, nodes, database: { ...database, port: toDatabase.port } }),
  );
  const control = controlProcess(configFile, options.env);
  relays.defer(async () => await control.kill("SIGKILL"));
  return {
    ...control,
    address: `http://127.0.0.1:${port}`,
    configFile,
    toDatabase,
    toNodes,
    atNextChange: (act) => void (atChange = act),
    [Symbol.asyncDispose]: async () => await relays.disposeAsync(),
  };
}

function controlProcess(configFile: string, env: Options["env"]) {
  const shiftFile = `${configFile}.clock`;
  const clock = { NODE_OPTIONS: `--import ${import.meta.resolve("./shifted-clock.ts")}`, CLOCK_SHIFT_FILE: shiftFile };
  const processes: ServedProcess[] = [];
  let runningSince: number | undefined;
  const send = (signal: NodeJS.Signals): void => {
    const pid = processes.at(-1)?.pid;
    if (pid !== undefined) process.kill(pid, signal);
  };
  return {
    start: async () => {
      processes.push(await serveProcess(configFile, { ...env, ...clock }, { whole: false, program: BUILT }));
      runningSince = performance.now();
    },
    kill: async (signal) => {
      runningSince = undefined;
      await processes.at(-1)?.kill(signal);
    },
    signal: (signal) => {
      if (signal !== "SIGHUP") runningSince = signal === "SIGSTOP" ? undefined : performance.now();
      send(signal);
    },
    shiftClock: async (milliseconds) => {
      await writeFile(shiftFile, String(milliseconds));
      send("SIGUSR2");
    },
    runningSince: () => runningSince,
    output: () => processes.map((each) => each.output()).join("\n"),
  } satisfies Partial<Replica>;
}
