import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { stringify } from "yaml";
import { createCleanup, type Cleanup } from "../../../../src/app/app.ts";
import { systemClock, systemTimers } from "../../../../src/app/system.ts";
import { startSlackStandIn, type SlackStandIn } from "../../../../src/demo/slack/stand-in.ts";
import { waitFor } from "../../../../src/demo/wait-for.ts";
import { Secret } from "../../../../src/lib/secret.ts";
import { openPostgresStore } from "../../../../src/runs/store/postgres/open.ts";
import type { Store } from "../../../../src/runs/store/store.ts";
import { startSimulatedCluster, type SimulatedCluster } from "../../../../src/sandbox/vault/simulated-cluster.ts";
import { ROLE, startPostgresql } from "../../../support/postgresql.ts";
import { temporaryDirectory } from "../../../support/temporary-directory.ts";
import { serveProcess, type ServedProcess } from "../served-process.ts";
import { RUNBOOK_TEXT } from "./rolling-runbook.ts";

/** The people of a rolling restart: alice starts, bob and carol approve. */
export const MEMBERS = { alice: "U0ALICE", bob: "U0BOB", carol: "U0CAROL" } as const;

/** Who acts. */
export type Who = keyof typeof MEMBERS;

/** The clusters, each with one run at a time. */
export const CLUSTERS = ["left", "right"] as const;

const CHANNEL = "C0VAULT";
const CONNECTIONS = 2;

/** Two replicas of sealwatch as processes of their own on one PostgreSQL, with a Slack and two clusters around them. */
export type RollingFixture = AsyncDisposable & {
  readonly slack: SlackStandIn;
  /** What the replicas keep, read beside them. */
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
  const cleanup = createCleanup();
  try {
    return await buildFixture(cleanup);
  } catch (error) {
    await cleanup.run();
    throw error;
  }
}

async function buildFixture(cleanup: Cleanup): Promise<RollingFixture> {
  const owned = <T extends AsyncDisposable>(thing: T): T => {
    cleanup.add(async () => await thing[Symbol.asyncDispose]());
    return thing;
  };
  const { path: directory } = owned(await temporaryDirectory());
  const server = owned(await startPostgresql());
  const slot = { host: server.host, port: server.port, database: await server.createDatabase(), user: ROLE.user };
  const clusters = new Map<string, SimulatedCluster>();
  for (const name of CLUSTERS) clusters.set(name, owned(await startSimulatedCluster({ clock: systemClock })));
  const env = { SLACK_BOT: "xoxb-bot-token-of-tests", SLACK_APP: "xapp-app-token-of-tests", POSTGRES: ROLE.password };
  const tokens = Object.fromEntries([...clusters].map(([name, { rootToken }]) => [name.toUpperCase(), rootToken]));
  const slack = owned(await startSlack(env));
  const file = await writeConfig({ directory, slack, clusters, place: slot });
  const replicas = createReplicas(async () => await serveProcess(file, { ...env, ...tokens }), slack);
  cleanup.add(replicas.end);
  await replicas.begin();
  const readPassword = async () => new Secret(ROLE.password);
  const store = await openPostgresStore({ ...slot, readPassword, tls: { mode: "disable" }, timers: systemTimers });
  cleanup.add(store.close);
  const { replace, took, isEnding, output } = replicas;
  return { slack, store, clusters, replace, took, isEnding, output, [Symbol.asyncDispose]: cleanup.run };
}

async function startSlack(env: { readonly SLACK_BOT: string; readonly SLACK_APP: string }): Promise<SlackStandIn> {
  return await startSlackStandIn({
    users: Object.entries(MEMBERS).map(([name, id]) => ({ id, name })),
    channel: { id: CHANNEL, name: "vault" },
    botToken: env.SLACK_BOT,
    appToken: env.SLACK_APP,
    clock: systemClock,
  });
}

function createReplicas(start: () => Promise<ServedProcess>, slack: SlackStandIn) {
  const exited: ServedProcess[] = [];
  const living: ServedProcess[] = [];
  const took: { at: number; end: number; begin: number }[] = [];
  let isEnding = false;
  /** A new replica is ready with its first connection; the second comes some seconds later. */
  const connected = async (count: number): Promise<void> =>
    void (await waitFor(`${count} connections`, async () => (slack.connections() >= count ? true : undefined)));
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
    end: async () => void (await Promise.all(living.map(async ({ kill }) => await kill("SIGKILL")))),
  };
}

type Written = {
  readonly directory: string;
  readonly slack: SlackStandIn;
  readonly clusters: ReadonlyMap<string, SimulatedCluster>;
  readonly place: { readonly host: string; readonly port: number; readonly database: string; readonly user: string };
};

async function writeConfig({ directory, slack, clusters, place: slot }: Written): Promise<string> {
  const runbooks = join(directory, "runbooks");
  await mkdir(runbooks);
  await writeFile(join(runbooks, "rolling.yaml"), RUNBOOK_TEXT);
  const config = {
    listen: "127.0.0.1:0",
    externalUrl: "http://sealwatch.example",
    store: { postgres: { ...slot, password: { env: "POSTGRES" }, tls: { mode: "disable" } } },
    runbooks: { directory: runbooks },
    clusters: [...clusters].map(([name, { nodes }]) => ({
      name,
      nodes: nodes.map(({ name: node, address }) => ({ name: node, address })),
      token: { env: name.toUpperCase() },
    })),
    slack: {
      appToken: { env: "SLACK_APP" },
      botToken: { env: "SLACK_BOT" },
      channel: CHANNEL,
      connections: CONNECTIONS,
      apiUrl: slack.apiUrl,
    },
    access: {
      people: [
        { name: "alice", role: "responder", slack: MEMBERS.alice },
        { name: "bob", role: "approver", slack: MEMBERS.bob },
        { name: "carol", role: "approver", slack: MEMBERS.carol },
      ],
    },
  };
  const file = join(directory, "sealwatch.yaml");
  await writeFile(file, stringify(config));
  return file;
}
