import { mkdir, readdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, it } from "@jest/globals";
import { stringify } from "yaml";
import { openStore } from "../../src/app/open-store.ts";
import { waitFor } from "../../src/demo/wait-for.ts";
import { silentLogger } from "../../src/lib/logger.ts";
import { call } from "../cli/captured-io.ts";
import { logged, serveProcess } from "../support/program/serve-process.ts";
import { usableSettingsOf } from "../support/program/settings.ts";
import { temporaryDirectory } from "../support/temporary-directory.ts";
import { json, startRawServer } from "../vault/raw-server.ts";

const SEALED = { initialized: true, sealed: true, standby: true, server_time_utc: 1, version: "2.7.2" };
const ACCESS = { people: [{ name: "bob", role: "approver", cli: "bob" }] };
const ABOUT_RUNS = /^sealwatch_(?:run|approval|gate|step|restore_drill)|part="(?:store|runs|runbooks)/u;

/** Makes a process append the URL of every module that it loads to the file in `LOADED`. */
const TRACE = `
  import { appendFileSync } from "node:fs";
  import { registerHooks } from "node:module";
  registerHooks({ load: (url, context, next) => (appendFileSync(process.env.LOADED, url + "\\n"), next(url, context)) });`;

async function setUp() {
  await using stack = new AsyncDisposableStack();
  const { path } = stack.use(await temporaryDirectory());
  const node = stack.use(await startRawServer(json(200, SEALED)));
  const [file, home, loaded] = [join(path, "sealwatch.yaml"), join(path, "home"), join(path, "loaded")];
  await Promise.all([mkdir(home), mkdir(join(path, "backups")), writeFile(join(path, "trace.mjs"), TRACE)]);
  const cluster = {
    name: "prod",
    nodes: [{ name: "vault-0", address: node.address }],
    backups: [{ name: "disk", directory: "backups" }],
  };
  const configure = async (more: object = {}): Promise<void> =>
    await writeFile(file, stringify({ listen: "127.0.0.1:0", clusters: [cluster], ...more }));
  await configure();
  const env = { HOME: home, TMPDIR: home, LOADED: loaded, NODE_OPTIONS: `--import=${join(path, "trace.mjs")}` };
  const owned = stack.move();
  return {
    file,
    env,
    configure,
    written: async () => await readdir(home, { recursive: true }),
    loaded: async () => (await readFile(loaded, "utf8")).split("\n"),
    [Symbol.asyncDispose]: async () => await owned.disposeAsync(),
  };
}

const aboutRuns = (page: string): readonly string[] => page.split("\n").filter((line) => ABOUT_RUNS.test(line));

describe("the server where nobody can start a run", () => {
  it("has no store, engine, runbooks or metrics about them, until a reload adds a person", async () => {
    await using site = await setUp();
    await using served = await serveProcess(site.file, site.env);

    served.hangUp();
    await logged(served, /"reloaded"/u);
    const page = await served.until(
      "/metrics",
      'sealwatch_backup_listing_success{vault_cluster="prod",destination="disk"} 1',
    );

    expect(page).toMatch(/^sealwatch_node_sealed\{.*\} 1$/mu);
    expect(aboutRuns(page)).toEqual([]);
    expect(page).not.toMatch(/state="(?:starting|waiting|failed)"\} 1|^sealwatch_misconfigured/mu);
    const heavy = /node:sqlite|src\/runs\/(?:engine|store\/(?:sqlite|postgres))\/|catalog\/load|actions\/registry/u;
    expect((await site.loaded()).filter((url) => heavy.test(url))).toEqual([]);

    const linked = await served.get("/runbooks/sealed-node?cluster=prod&node=vault-0");
    expect(linked).toContain("operator unseal");
    expect(linked).not.toContain("sealwatch run ");
    for (const command of ["doctor", "status"]) {
      const { out } = await call([command, "--config", site.file], site.env);
      expect(out).not.toContain("no recent listing");
      const [, ...advised] = /sealwatch (?:run|runbook) .*/u.exec(out)?.[0].split(" ") ?? [];
      expect(await call([...advised, "--config", site.file], site.env)).toMatchObject({
        code: 0,
        out: expect.stringContaining("operator unseal"),
      });
    }
    expect(await site.written()).toEqual([]);
    expect(served.output()).not.toMatch(/store/u);

    await site.configure({ access: ACCESS });
    served.hangUp();
    await served.until("/metrics", 'sealwatch_part_state{part="runs",state="ready"} 1');
    await served.until("/metrics", "sealwatch_restore_drill_last_timestamp_seconds{");

    expect(await served.get("/metrics")).toContain("sealwatch_runs_readable 1");
    expect(await served.get("/runbooks/sealed-node?cluster=prod&node=vault-0")).toContain("sealwatch run ");
    expect(await site.written()).toContainEqual(expect.stringMatching(/\.db$/u));
  });

  it("keeps using a store that exists, and says how to do without it", async () => {
    await using site = await setUp();
    const { config } = await usableSettingsOf(site.file, site.env);
    const store = await openStore(config.store, { env: {}, logger: silentLogger });
    await using served = await serveProcess(site.file, site.env);

    const page = await served.get("/metrics");

    expect(await logged(served, /delete it/u)).toContain(config.store.path);
    expect(page).toContain('sealwatch_part_state{part="store",state="ready"} 1');
    expect(page).not.toMatch(/^sealwatch_run/mu);
    await waitFor("the cluster's state in the store", async () => (await store.diagnoses.list()).at(0));
    await store.close();
  });

  it("is not only an exporter while the people's entries are invalid", async () => {
    await using site = await setUp();
    await site.configure({ access: { people: [{ name: "bob", role: "boss" }] } });
    await using served = await serveProcess(site.file, site.env);

    expect(await served.get("/metrics")).toContain("sealwatch_runs_readable 1");
  });
});
