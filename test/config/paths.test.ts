import { mkdir, realpath, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { describe, expect, it } from "@jest/globals";
import { allFindings, loadConfig } from "../../src/config/load.ts";
import { isPathKey } from "../../src/config/paths.ts";
import { diskReaders } from "../../src/config/readers.ts";
import { configJsonSchema } from "../../src/config/schema.ts";
import { temporaryDirectory } from "../support/temporary-directory.ts";

const CLUSTER = 'name: prod, nodes: [{ name: vault-0, address: "http://127.0.0.1:1" }]';
const PLAIN = `clusters: [{ ${CLUSTER} }]\n`;

type LoadOptions = { readonly env?: Record<string, string>; readonly file?: string; readonly readOnly?: string };

/** A machine with the configuration in etc/, a person who stands in here/, and these files. `~` is its root, in what goes in and comes out. */
async function machine(files: Readonly<Record<string, string>>) {
  const directory = await temporaryDirectory();
  const root = await realpath(directory.path);
  const real = (path: string): string => path.replaceAll("~", root);
  const write = async (path: string, text = "x"): Promise<void> => {
    await mkdir(dirname(real(path)), { recursive: true });
    await writeFile(real(path), text);
  };
  for (const folder of ["here", "home", "service"]) await mkdir(join(root, folder));
  for (const [path, text] of Object.entries(files)) await write(path, text);
  const before = process.cwd();
  process.chdir(join(root, "here"));
  const load = async ({ env = { HOME: "~/home" }, file = "../etc/c.yaml", readOnly = "none" }: LoadOptions = {}) => {
    const isWritable = async (path: string): Promise<boolean> =>
      !path.startsWith("/var/lib/") && path !== real(readOnly) && (await diskReaders.isWritable(path));
    const loading = await loadConfig({
      file: real(file),
      env: Object.fromEntries(Object.entries(env).map(([name, value]) => [name, real(value)])),
      readers: { ...diskReaders, isWritable },
    });
    const config = loading.ok ? loading.config : loading.rest?.config;
    const result = { config, said: allFindings(loading).map(({ message }) => message) };
    return JSON.parse(JSON.stringify(result).replaceAll(root, "~")) as typeof result;
  };
  return {
    write,
    load,
    store: async (options?: LoadOptions) => (await load(options)).config?.store.path ?? "",
    [Symbol.asyncDispose]: async () => {
      process.chdir(before);
      await directory[Symbol.asyncDispose]();
    },
  };
}

describe("a relative path", () => {
  const TOKEN = `clusters: [{ ${CLUSTER}, token: { file: secrets/token } }]\n`;

  it("counts from the configuration's file", async () => {
    await using fixture = await machine({
      "~/etc/c.yaml": `clusters: [{ ${CLUSTER}, token: { file: token }, backups: [{ name: b, directory: ../backups }] }]
store: { path: runs.db }
runbooks: { directory: . }
exporter: { webConfigFile: web.yaml }`,
      "~/etc/token": "t",
      "~/backups/a.snap": "",
    });
    expect((await fixture.load()).config).toMatchObject({
      clusters: [{ token: { file: "~/etc/token" }, backups: [{ directory: "~/backups" }] }],
      store: { path: "~/etc/runs.db" },
      runbooks: { directory: "~/etc" },
      exporter: { webConfigFile: "~/etc/web.yaml" },
    });
  });

  it("does so too when a wrong part is left out", async () => {
    await using fixture = await machine({ "~/etc/c.yaml": `${TOKEN}log: 3`, "~/etc/secrets/token": "t" });
    expect((await fixture.load()).config?.clusters[0]?.token).toEqual({ file: "~/etc/secrets/token" });
  });

  it("is never taken from the current folder", async () => {
    await using fixture = await machine({ "~/etc/c.yaml": TOKEN, "~/here/secrets/token": "t" });
    expect((await fixture.load()).config?.clusters[0]?.token).toEqual({ file: "~/etc/secrets/token" });
  });

  it("in a variable counts from the current folder", async () => {
    await using fixture = await machine({ "~/etc/c.yaml": PLAIN, "~/etc/ca.pem": "" });
    expect((await fixture.load({ env: { VAULT_CACERT: "ca.pem" } })).config?.clusters[0]?.tls.caFile).toBe(
      "~/here/ca.pem",
    );
  });

  it("is known by its key's name, for every key that is described as a file or directory", () => {
    const missed = new Set<string>();
    JSON.stringify(configJsonSchema(), (key, value: { type?: string; description?: string } | null) => {
      const isPath =
        value?.type === "string" && /\b(?:file|directory|folder|kubeconfig)\b/iu.test(value.description ?? "");
      if (isPath && !isPathKey([key])) missed.add(key);
      return value;
    });
    // `secret` and `mountPath` are about the files inside a drill's Pod.
    expect([...missed]).toEqual(["path", "secret", "mountPath"]);
    expect(isPathKey(["slack", "channels", "directory"])).toBe(false);
  });
});

describe("a relative store.path", () => {
  const RELATIVE = `${PLAIN}store: { path: runs.db }`;

  it("keeps a store in the current folder, even when another lies beside the configuration", async () => {
    await using fixture = await machine({ "~/etc/c.yaml": RELATIVE, "~/etc/runs.db": "", "~/here/runs.db": "" });
    expect(await fixture.load()).toMatchObject({
      config: { store: { path: "~/here/runs.db" } },
      said: [expect.stringContaining("write ~/here/runs.db")],
    });
  });

  it("leads into the current folder when no store can be made beside the configuration", async () => {
    await using fixture = await machine({ "~/etc/c.yaml": RELATIVE });
    expect(await fixture.store({ readOnly: "~/etc" })).toBe("~/here/runs.db");
  });

  it("is not :memory:", async () => {
    await using fixture = await machine({ "~/etc/c.yaml": `${PLAIN}store: { path: ":memory:" }` });
    expect(await fixture.store()).toBe(":memory:");
  });
});

describe("without store.path the store", () => {
  it.each([
    { env: { HOME: "~/home" }, folder: "~/home/.local/state/sealwatch" },
    { env: { HOME: "~/home", XDG_STATE_HOME: "~/state" }, folder: "~/state/sealwatch" },
    { env: { HOME: "~/home", XDG_STATE_HOME: "relative" }, folder: "~/home/.local/state/sealwatch" },
    { env: { HOME: "~/home", STATE_DIRECTORY: "~/service:~/second" }, folder: "~/service" },
    { env: { HOME: "~/nonexistent" }, folder: "~/here" },
    { env: {}, folder: "~/here" },
  ])("is in $folder with $env", async ({ env, folder }) => {
    await using fixture = await machine({ "~/etc/c.yaml": PLAIN });
    expect(dirname(await fixture.store({ env }))).toBe(folder);
  });

  it("is the same however the file is named, and another for another file or another VAULT_ADDR", async () => {
    await using fixture = await machine({ "~/etc/c.yaml": PLAIN, "~/etc/staging.yaml": PLAIN });
    const at = async (address: string): Promise<string> =>
      await fixture.store({ file: "sealwatch.yaml", env: { HOME: "~/home", VAULT_ADDR: address } });
    expect(await fixture.store({ file: "~/etc/c.yaml" })).toBe(await fixture.store());
    expect(await at("https://a.example/")).toBe(await at("https://a.example"));
    const files = [await fixture.store(), await fixture.store({ file: "~/etc/staging.yaml" })];
    expect(new Set([...files, await at("https://a.example"), await at("https://b.example")]).size).toBe(4);
  });

  it("stays where it was made when a variable names a better directory", async () => {
    await using fixture = await machine({ "~/etc/c.yaml": PLAIN });
    const made = await fixture.store();
    await fixture.write(made);
    expect(await fixture.store({ env: { HOME: "~/home", STATE_DIRECTORY: "~/service" } })).toBe(made);
  });

  it("is the sealwatch.db of the current folder when there is one, with a warning", async () => {
    await using fixture = await machine({ "~/etc/c.yaml": PLAIN });
    await fixture.write(await fixture.store());
    await fixture.write("~/here/sealwatch.db");
    expect(await fixture.load()).toMatchObject({
      config: { store: { path: "~/here/sealwatch.db" } },
      said: [expect.stringContaining("write store: { path: ~/here/sealwatch.db }")],
    });
  });
});
