/*
 * Each release has written these stores with its own code, in SQLite and in PostgreSQL. The fixtures are never edited.
 * All runs but `run-seal` are of a runbook that names `vault.survivors` or `vault.new-member`, which no longer exist.
 */
import { readFileSync } from "node:fs";
import { userInfo } from "node:os";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { brotliDecompressSync } from "node:zlib";
import { afterAll, beforeAll, describe, expect, it } from "@jest/globals";
import { Client } from "pg";
import { systemClock } from "../../../src/app/system.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { startSimulatedCluster } from "../../../src/sandbox/vault/simulated-cluster.ts";
import { call } from "../../cli/captured-io.ts";
import { firstScreens } from "../../runs/screen/first-screens.ts";
import { testServer } from "../../runs/store/postgres/test-database.ts";
import { ROLE, type RunningPostgresql } from "../../support/postgresql.ts";
import { startProgram } from "../../support/program/start-program.ts";
import { describeWith } from "../../support/real.ts";

const RELEASES = ["0.1.0", "1.0.0", "1.1.0", "1.2.0", "1.3.0"];
const ENDED = ["run-peer", "run-leader", "run-seal"];
/** They stand at a task, at a gate, in a call, and at the missing check itself. */
const OPEN = ["run-task", "run-gate", "run-call", "run-check"];
const MISSING = /vault\.(?:survivors|new-member)[^]*abort the run/u;

function dumpsOf(version: string): Record<"SQLite" | "PostgreSQL", string> {
  const packed = readFileSync(new URL(`../../fixtures/stores/${version}.json.br`, import.meta.url));
  return JSON.parse(brotliDecompressSync(packed).toString());
}

function loadSqlite(version: string, directory: string) {
  const path = join(directory, "released.db");
  using sqlite = new DatabaseSync(path);
  sqlite.exec(dumpsOf(version).SQLite);
  return { path };
}

async function loadPostgresql(version: string, server: RunningPostgresql) {
  const database = await server.createDatabase();
  const client = new Client({ ...server.administratorOf(database), ...ROLE });
  await client.connect();
  await client.query(dumpsOf(version).PostgreSQL);
  await client.end();
  const login = { user: ROLE.user, password: { env: "PASSWORD" }, tls: { mode: "disable" } };
  return { postgres: { host: server.host, port: server.port, database, ...login } };
}

async function startOn(load: (directory: string) => object | Promise<object>) {
  return await startProgram(await startSimulatedCluster({ clock: systemClock, clusterName: "prod" }), {
    runbooks: ["first-look"],
    env: { PASSWORD: ROLE.password },
    config: async ({ directory }) => ({
      store: await load(directory),
      access: { people: [{ name: "alice", role: "responder", cli: userInfo().username }] },
      slack: undefined,
    }),
  });
}

function storeContract(load: Parameters<typeof startOn>[0]): void {
  let program: Awaited<ReturnType<typeof startOn>>;
  beforeAll(async () => void (program = await startOn(load)));
  afterAll(async () => await program[Symbol.asyncDispose]());

  const sealwatch = async (...args: string[]) => await call([...args, "--config", program.configFile], program.env);
  const states = async () =>
    Object.fromEntries(JSON.parse((await sealwatch("runs", "--json")).out).map(({ id, state }) => [id, state]));
  const eventsOf = async (id: string) => (await program.app.core.store.runs.read(id)).map(({ event }) => event);

  async function expectWhole(id: string, outcome: string, shown = outcome): Promise<void> {
    expect((await states())[id]).toBe(outcome);
    for (const screen of firstScreens(await eventsOf(id))) expect(screen.toLowerCase()).toContain(shown);
    for (const path of [id, `${id}/export.md`, `${id}/export.json`])
      expect((await fetch(`${program.app.address}/runs/${path}`)).status).toBe(200);
    const file = join(program.directory, `${id}.json`);
    expect(await sealwatch("run", "export", id, "--format", "json", "--output", file)).toMatchObject({ code: 0 });
    expect(await sealwatch("run", "verify", "--file", file)).toMatchObject({ code: 0 });
    expect(await sealwatch("run", "verify", id)).toMatchObject({ code: 0 });
  }

  it("lists every run", async () => {
    expect(Object.keys(await states()).toSorted()).toEqual([...ENDED, ...OPEN].toSorted());
  });

  it.each(ENDED)("shows, exports and verifies the ended %s", async (id) => {
    await expectWhole(id, "resolved", id === "run-seal" ? "sealed" : "resolved");
    expect(await sealwatch("follow", id, "--details")).toMatchObject({ code: 0 });
    expect(await sealwatch("run", "export", id, "--postmortem")).toMatchObject({ code: 0 });
  });

  it.each(OPEN)("says once what the open %s lacks, and aborts it", async (id) => {
    const notices = async () => (await eventsOf(id)).filter((each) => each.type === "Said" && MISSING.test(each.text));
    await waitFor("the notice", async () => (await notices())[0]);
    for (const screen of firstScreens(await eventsOf(id))) expect(screen).toMatch(MISSING);

    expect(await sealwatch("abort", id, "--reason", "upgraded")).toMatchObject({ code: 0 });

    await waitFor("the run's end", async () => (await states())[id] === "aborted" || undefined);
    expect(await notices()).toHaveLength(1);
    await expectWhole(id, "aborted");
  });
}

describe.each(RELEASES)("an SQLite store of version %s", (version) => {
  storeContract((directory) => loadSqlite(version, directory));
});

describeWith(["postgresql"], "a PostgreSQL store", () => {
  const { server } = testServer();

  describe.each(RELEASES)("of version %s", (version) => {
    storeContract(async () => await loadPostgresql(version, server()));
  });
});
