/*
 * Installs sealwatch as the manual says, outside the checkout, and runs it on the Nodes that it supports. Runs the image too.
 * No other test file may build or read the checkout's `dist`, because these tests build it anew.
 */
import assert from "node:assert/strict";
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { access, mkdir, mkdtemp, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { createServer, type AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { promisify } from "node:util";
import { afterAll, beforeAll, describe, it, jest } from "@jest/globals";
import { checkPackages, checkSbom } from "./contents.ts";
import { describeTarball } from "./describe-tarball.ts";
import { findEngine, runRealImage } from "./engine.ts";
import { assembleImage, runImage } from "./image.ts";
import { examine, install, LOCAL_TARBALL, MOST_MEGABYTES, pack, PRINTED } from "./printed-installs.ts";

const run = promisify(execFile);
const root = join(import.meta.dirname, "../../..");
const { version } = JSON.parse(await readFile(join(root, "package.json"), "utf8")) as { version: string };
const engine = await findEngine();
let [work, home, temporary] = ["", "", ""];

jest.setTimeout(900_000);

beforeAll(async () => {
  work = await mkdtemp(join(tmpdir(), "sealwatch-package-"));
  [home, temporary] = [join(work, "home"), join(work, "tmp")];
  await Promise.all([mkdir(home), mkdir(temporary)]);
});
afterAll(async () => await rm(work, { recursive: true, force: true }));

/** The program of one Node version: the one that runs the tests, or one that is installed once into .cache. */
async function nodeOf(version: string): Promise<string> {
  if (process.versions.node.startsWith(`${version}.`)) return process.execPath;
  const folder = join(root, ".cache", "node", version);
  const file = join(folder, "node_modules", ".bin", "node");
  const isThere = await access(file).then(
    () => true,
    () => false,
  );
  if (isThere) return file;
  await mkdir(folder, { recursive: true });
  await writeFile(join(folder, "package.json"), JSON.stringify({ private: true, allowScripts: { node: true } }));
  await run("npm", ["install", "--no-audit", "--no-fund", `node@${version}`], { cwd: folder });
  return file;
}

type Installed = { readonly folder: string; readonly node: string };

const environment = (node: string): NodeJS.ProcessEnv => ({
  PATH: [dirname(node), process.env["PATH"]].join(delimiter),
  HOME: home,
  TMPDIR: temporary,
});

async function sealwatch({ folder, node }: Installed, ...args: readonly string[]): Promise<string> {
  const program = join(folder, "node_modules", ".bin", "sealwatch");
  const { stdout, stderr } = await run(program, args, { cwd: folder, env: environment(node), timeout: 420_000 });
  assert.ok(!/warning/iu.test(stderr), `it warns: ${stderr}`);
  return stdout;
}

async function freePort(): Promise<number> {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  server.close();
  await once(server, "close");
  return port;
}

/** Serves a cluster of which no node responds, is scraped, and exits cleanly. */
async function serve({ folder, node }: Installed): Promise<void> {
  const port = await freePort();
  const config = {
    listen: `127.0.0.1:${port}`,
    store: { path: join(folder, "sealwatch.db") },
    clusters: [{ name: "prod", nodes: [{ name: "vault-0", address: "http://127.0.0.1:1" }] }],
  };
  await writeFile(join(folder, "sealwatch.json"), JSON.stringify(config));
  const program = join(folder, "node_modules", ".bin", "sealwatch");
  const child = spawn(program, ["serve", "--config", "sealwatch.json"], {
    cwd: folder,
    env: environment(node),
    stdio: ["ignore", "ignore", "pipe"],
  });
  let said = "";
  child.stderr.setEncoding("utf8").on("data", (text: string) => (said += text));
  const exited = once(child, "exit");
  try {
    const page = await untilScraped(`http://127.0.0.1:${port}/metrics`, () => child.exitCode === null);
    assert.ok(page.includes('sealwatch_node_up{vault_cluster="prod",vault_node="vault-0"} 0'), `no such node: ${page}`);
  } finally {
    child.kill("SIGTERM");
  }
  const [code] = (await exited) as [number | null];
  assert.ok(code === 0 && !/warning/iu.test(said), `exit code ${code}: ${said}`);
  for (const file of await readdir(folder)) if (file.startsWith("sealwatch.")) await rm(join(folder, file));
}

async function untilScraped(url: string, isAlive: () => boolean): Promise<string> {
  for (let tries = 0; tries < 600 && isAlive(); tries++) {
    const response = await fetch(url).catch(() => undefined);
    if (response?.status === 200) return await response.text();
    await pause(100);
  }
  throw new Error(`nothing answers at ${url}`);
}

/** What is left of a program that ran and was uninstalled: nothing. */
async function uninstall(folder: string): Promise<void> {
  await run("npm", ["uninstall", "--no-audit", "--no-fund", "sealwatch"], { cwd: folder });
  const left = [...(await readdir(home)), ...(await readdir(temporary)), ...(await readdir(folder))];
  const project = new Set(["package.json", "package-lock.json", "node_modules", `sealwatch-${version}.tgz`]);
  const unknown = left.filter((name) => !project.has(name));
  assert.ok(unknown.length === 0, `left behind: ${unknown.join(" ")}`);
  // npm leaves empty folders of scopes, and its own list.
  const inside = await readdir(join(folder, "node_modules"), { recursive: true, withFileTypes: true });
  const files = inside.filter((entry) => entry.isFile() && entry.name !== ".package-lock.json");
  assert.ok(files.length === 0, `files left behind: ${files.map(({ name }) => name).join(" ")}`);
}

async function verifyUnit(): Promise<void> {
  const text = await readFile(join(root, "docs", "install.md"), "utf8");
  const unit = /^```ini\n(?<unit>[\s\S]*?)^```$/mu.exec(text)?.groups?.["unit"] ?? "";
  const file = join(work, "sealwatch.service");
  await writeFile(file, unit.replace("/usr/bin/node", process.execPath));
  const { stdout, stderr } = await run("systemd-analyze", ["verify", file]);
  assert.ok(`${stdout}${stderr}` === "", `${stdout}${stderr}`);
}

describe("the image:", () => {
  let app = "not-assembled";
  it("its tree is assembled by the steps of the Dockerfile", async () => {
    app = await assembleImage(root, work);
    process.stdout.write(`  /app takes ${Number.parseInt((await run("du", ["-sm", app])).stdout, 10)} MiB\n`);
  });
  it("its SBOM names the packages in it, and no others", async () => await checkSbom(root, app));
  it("no package for development, every licence", async () => await checkPackages(root, app));
  it("its own user and another of group 0, nothing but the volume writable, in the clear and with TLS; every part loads", async () => {
    process.stdout.write(await runImage(root, work));
  });
  (engine === undefined ? it.skip : it)(
    "it is built and run, where Docker or Podman answers",
    async () => await runRealImage(engine ?? "", root, work),
  );
});

describe("the package:", () => {
  let folder = "";
  let packed: readonly string[] = [];
  beforeAll(async () => void (packed = await pack(work)));
  describeTarball(() => packed);
  it("the manual installs it globally and locally, from a tarball and from a git URL", () => {
    const kinds = PRINTED.map((line) => `${line.includes(" -g ")} ${line.includes("GIT_URL")}`);
    assert.equal(new Set(kinds).size, 4);
  });
  // from-git.slow.test.ts runs the other lines.
  for (const line of PRINTED.filter((each) => !each.includes("GIT_URL")))
    it(`${line}: every part loads, in at most ${MOST_MEGABYTES} MB`, async () => {
      const installed = await install(line, work);
      const found = await examine(installed);
      process.stdout.write(`  ${line}: ${found.megabytes} MB\n`);
      assert.equal(found.version, version);
      assert.ok(found.megabytes <= MOST_MEGABYTES, `it takes ${found.megabytes} MB`);
      if (line === LOCAL_TARBALL) ({ folder } = installed);
      else await rm(installed.folder, { recursive: true });
    });
  for (const line of ["26.0", "26"])
    it(`Node ${line}: --version, serve, runbook lint and test${line === "26.0" ? ", demo --tour" : ""}`, async () => {
      const installed = { folder, node: await nodeOf(line) };
      assert.ok((await sealwatch(installed, "--version")).trim() === version, "another version");
      await serve(installed);
      const runbooks = join(folder, "node_modules", "sealwatch", "runbooks");
      await sealwatch(installed, "runbook", "lint", runbooks);
      await sealwatch(installed, "runbook", "test", join(runbooks, "stale-backup.yaml"));
      if (line === "26.0") await sealwatch(installed, "demo", "--tour");
    });
  it("docs says that it needs a checkout", async () => {
    const refused = { code: 2, stderr: /In a checkout of sealwatch, run: npm run generate/u };
    await assert.rejects(sealwatch({ folder, node: process.execPath }, "docs", "--check"), refused);
  });

  it("an older Node gets a one-line error that says what is needed", async () => {
    const installed = { folder, node: await nodeOf("24") };
    const output = await sealwatch(installed, "--version").catch((error: { stderr: string }) => error.stderr);
    assert.ok(/^sealwatch: this is Node 24[.]\S+, and sealwatch needs Node 26 .*\n$/u.test(output), output);
  });
  it("npm uninstall leaves nothing behind", async () => await uninstall(folder));
  (existsSync("/usr/bin/systemd-analyze") ? it : it.skip)(
    "systemd-analyze takes the unit of docs/install.md",
    verifyUnit,
  );
});
