import { execFile } from "node:child_process";
import { chmod, mkdir, open, readdir, rm, stat, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, it, jest } from "@jest/globals";
import { openStore } from "../../../src/app/open-store.ts";
import { systemClock } from "../../../src/app/system.ts";
import type { ReportRow } from "../../../src/cli/subcommands/doctor.ts";
import { Store } from "../../../src/config/sections/store.ts";
import { silentLogger } from "../../../src/lib/logger.ts";
import { startSimulatedCluster } from "../../../src/sandbox/vault/simulated-cluster.ts";
import { ROLE, startPostgresql } from "../../support/postgresql.ts";
import { describeWith } from "../../support/real.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { call } from "../captured-io.ts";

jest.setTimeout(180_000);

const run = promisify(execFile);
const env = { PASSWORD: ROLE.password };

/** A small volume, and `doctor` beside a healthy simulated cluster. */
async function start() {
  await using stack = new AsyncDisposableStack();
  const { path } = stack.use(await temporaryDirectory());
  const disk = join(path, "disk");
  await chmod(path, 0o755);
  await mkdir(disk);
  await run("mount", ["-t", "tmpfs", "-o", "size=8m", "tmpfs", disk]);
  stack.defer(async () => {
    await run("umount", ["--lazy", disk]);
  });
  const { nodes } = stack.use(await startSimulatedCluster({ clock: systemClock, nodes: 1 }));
  const clusters = [{ name: "prod", nodes: nodes.map(({ name, address }) => ({ name, address })) }];
  const held = stack.move();
  return {
    disk,
    fill: async () => await expect(writeFile(join(disk, "filler"), Buffer.alloc(9 << 20))).rejects.toThrow("ENOSPC"),
    free: async () => await rm(join(disk, "filler")),
    doctor: async (store: object) => {
      const file = join(path, "sealwatch.yaml");
      await writeFile(file, JSON.stringify({ clusters, store }));
      const { code, out } = await call(["doctor", "--json", "--config", file], env);
      const { level, seen } = (JSON.parse(out) as ReportRow[]).find(({ rule }) => rule === "store") ?? {};
      return { code, level, seen };
    },
    [Symbol.asyncDispose]: async () => await held.disposeAsync(),
  };
}

const openAsServer = async (store: object) => await openStore(Store.parse(store), { env, logger: silentLogger });
const OK = { code: 0, level: "ok" };
const failsWith = (text: string) => ({ code: 1, level: "problem", seen: expect.stringContaining(text) });

describeWith(["postgresql"], "doctor's rule store", () => {
  it("fails on a full disk, before the store exists, beside its server, and after that has stopped", async () => {
    await using fixture = await start();
    const store = { path: join(fixture.disk, "sealwatch.db") };
    const expectProblemOnlyWhileFull = async (): Promise<void> => {
      const files = await readdir(fixture.disk);
      await fixture.fill();
      expect(await fixture.doctor(store)).toEqual(failsWith("ENOSPC"));
      await fixture.free();
      expect(await fixture.doctor(store)).toMatchObject(OK);
      expect(await readdir(fixture.disk)).toEqual(files);
    };

    await expectProblemOnlyWhileFull();
    const server = await openAsServer(store);
    await server.records.put("kept", "yes");
    await expectProblemOnlyWhileFull();
    await server.close();
    await expectProblemOnlyWhileFull();

    const restarted = await openAsServer(store);
    expect([...(await restarted.records.list("k"))]).toEqual([["kept", "yes"]]);
    await restarted.close();
  });

  it("fails on a read-only file system, and on a damaged file", async () => {
    await using fixture = await start();
    const store = { path: join(fixture.disk, "sealwatch.db") };
    await (await openAsServer(store)).close();

    await run("mount", ["-o", "remount,ro", fixture.disk]);
    expect(await fixture.doctor(store)).toEqual(failsWith("EROFS"));
    await run("mount", ["-o", "remount,rw", fixture.disk]);
    {
      await using file = await open(store.path, "r+");
      await file.write(Buffer.alloc(4096, 0xff), 0, 4096, (await stat(store.path)).size - 4096);
    }
    expect(await fixture.doctor(store)).toEqual(failsWith("corrupt"));
  });

  it("fails on a PostgreSQL that is full, is read-only, denies a table, or has a newer schema", async () => {
    await using fixture = await start();
    await using server = await startPostgresql();
    const database = await server.createDatabase();
    const sql = async (text: string) => await server.execute(database, text);
    const { host, port } = server;
    const store = { postgres: { host, port, database, password: { env: "PASSWORD" }, tls: { mode: "disable" } } };
    const folder = join(fixture.disk, "tablespace");
    await run("install", ["-d", "-o", "postgres", folder]);
    await sql(`CREATE TABLESPACE small OWNER ${ROLE.user} LOCATION '${folder}'`);
    await sql(`ALTER DATABASE ${database} SET default_tablespace = small`);

    await fixture.fill();
    expect(await fixture.doctor(store)).toEqual(failsWith("53100"));
    await fixture.free();
    await (await openAsServer(store)).close();
    await fixture.fill();
    expect(await fixture.doctor(store)).toEqual(failsWith("53100"));
    await fixture.free();
    const records = await sql("SELECT * FROM sealwatch.records");
    expect(await fixture.doctor(store)).toMatchObject(OK);
    expect(await sql("SELECT * FROM sealwatch.records")).toEqual(records);

    await sql(`ALTER ROLE ${ROLE.user} SET default_transaction_read_only = on`);
    expect(await fixture.doctor(store)).toEqual(failsWith("25006"));
    await sql(`ALTER ROLE ${ROLE.user} RESET default_transaction_read_only`);
    await sql(`REVOKE INSERT ON sealwatch.holders FROM ${ROLE.user}`);
    expect(await fixture.doctor(store)).toEqual(failsWith("holders"));
    await sql("INSERT INTO sealwatch.migrations (number, name) VALUES (999, 'future')");
    expect(await fixture.doctor(store)).toEqual(failsWith("newer"));
  });
});
