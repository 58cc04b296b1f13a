import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { systemClock, systemTimers } from "../../../../src/app/system.ts";
import type { SlackStandIn } from "../../../support/slack/stand-in.ts";
import { waitFor } from "../../../../src/demo/wait-for.ts";
import { Secret } from "../../../../src/lib/secret.ts";
import { openPostgresStore } from "../../../../src/runs/store/postgres/open.ts";
import type { Store } from "../../../../src/runs/store/store.ts";
import { startSimulatedCluster, type SimulatedCluster } from "../../../../src/sandbox/vault/simulated-cluster.ts";
import { ROLE, startPostgresql } from "../../../support/postgresql.ts";
import { serveProcess, type ServedProcess } from "../../../support/program/serve-process.ts";
import { install, slackConfig } from "../../../support/program/install.ts";
import { RUNBOOK_TEXT } from "./rolling-runbook.ts";

/** The people of a rolling restart: alice starts, bob and carol approve. */
export const MEMBERS = { alice: "U0ALICE", bob: "U0BOB", carol: "U0CAROL" } as const;

/** Who acts. */
export type Who = keyof typeof MEMBERS;

/** The clusters, each with one run at a time. */
export const CLUSTERS = ["left", "right"] as const;

const CONNECTIONS = 2;

/** Two replicas of sealwatch as processes of their own on one PostgreSQL, with a Slack and two clusters around them. */
export type RollingFixture = AsyncDisposable & {
  readonly slack: SlackStandIn;
  /** The test's own connection to the replicas' store. */
  readonly store: Store;
  readonly clusters: ReadonlyMap<string, SimulatedCluster>;
  /** Stops a replica with SIGTERM and starts a replacement; resolves when that has connected to Slack. */
  readonly replace: (slot: 0 | 1) => Promise<void>;
  /** When each replica got SIGTERM, how many milliseconds it took to exit, and how many its successor took to start. */
  readonly took: readonly { readonly at: number; readonly end: number; readonly begin: number }[];
  /** True from a replica's SIGTERM until its process has exited. */
  readonly isEnding: () => boolean;
  /** The output of all replicas, including those that exited. */
  readonly output: () => string;
};

/** Starts everything; ready when both replicas are connected to Slack. */
export async function startRollingFixture(): Promise<RollingFixture> {
  await using stack = new AsyncDisposableStack();
  const server = stack.use(await startPostgresql());
  const database = { host: server.host, port: server.port, database: await server.createDatabase(), user: ROLE.user };
  const right = stack.use(await startSimulatedCluster({ clock: systemClock }));
  const left = await startSimulatedCluster({ clock: systemClock });
  const clusters = new Map(Object.entries({ left, right }));
  const { slack, configFile, env } = stack.use(
    await install(left, {
      runbooks: [],
      env: { POSTGRES: ROLE.password, LEFT: left.rootToken, RIGHT: right.rootToken },
      config: async (resources) => {
        await writeFile(join(resources.directory, "runbooks", "rolling.yaml"), RUNBOOK_TEXT);
        return {
          externalUrl: "http://sealwatch.example",
          store: { postgres: { ...database, password: { env: "POSTGRES" }, tls: { mode: "disable" } } },
          clusters: [...clusters].map(([name, { nodes }]) => ({
            name,
            nodes: nodes.map(({ name: node, address }) => ({ name: node, address })),
            token: { env: name.toUpperCase() },
          })),
          slack: { ...slackConfig(resources.slack), connections: CONNECTIONS },
        };
      },
    }),
  );
  const replicas = createReplicas(async () => await serveProcess(configFile, env), slack);
  stack.defer(replicas.end);
  await replicas.begin();
  const readPassword = async () => new Secret(ROLE.password);
  const store = await openPostgresStore({ ...database, readPassword, tls: { mode: "disable" }, timers: systemTimers });
  stack.defer(store.close);
  const { replace, took, isEnding, output } = replicas;
  const owned = stack.move();
  const dispose = async (): Promise<void> => await owned.disposeAsync();
  return { slack, store, clusters, replace, took, isEnding, output, [Symbol.asyncDispose]: dispose };
}

function createReplicas(start: () => Promise<ServedProcess>, slack: SlackStandIn) {
  const exited: ServedProcess[] = [];
  const living: ServedProcess[] = [];
  const took: { at: number; end: number; begin: number }[] = [];
  let isEnding = false;
  /** A new replica is ready with its first connection; the second comes some seconds later. */
  const connected = async (count: number): Promise<void> => {
    await waitFor(`${count} connections`, async () => (slack.connections() >= count ? true : undefined));
  };
  return {
    begin: async (): Promise<void> => {
      living.push(...(await Promise.all([start(), start()])));
      await connected(2 * CONNECTIONS);
    },
    replace: async (slot: 0 | 1): Promise<void> => {
      const [old] = living.slice(slot);
      if (old === undefined) throw new Error(`there is no replica ${slot}`);
      const at = Date.now();
      const signalledAt = performance.now();
      isEnding = true;
      await old.kill("SIGTERM");
      isEnding = false;
      const gone = performance.now();
      exited.push(old);
      const others = slack.connections();
      living[slot] = await start();
      await connected(others + 1);
      took.push({ at, end: Math.round(gone - signalledAt), begin: Math.round(performance.now() - gone) });
    },
    took,
    isEnding: () => isEnding,
    output: () => [...exited, ...living].map((replica) => replica.output()).join("\n"),
    end: async () => {
      await Promise.all(living.map(async ({ kill }) => await kill("SIGKILL")));
    },
  };
}
