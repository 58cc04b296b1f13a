/* Builds and runs the real image, on a machine with a container engine. */
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { randomUUID } from "node:crypto";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { promisify } from "node:util";
import { checkPackages, checkSbom } from "./contents.ts";

const run = promisify(execFile);

/** The first build fetches the base image and installs the packages twice. */
const TIMEOUT_MS = 900_000;
const REVISION = "0123abc";
const CONFIG = 'clusters: [{ name: prod, nodes: [{ name: vault-0, address: "http://127.0.0.1:1" }] }]\n';
/** As on OpenShift, but the user is below 65536, because an engine without root has no more ids. */
const CONFINED = [
  "--user=54321:0",
  "--read-only",
  "--cap-drop=ALL",
  "--security-opt=no-new-privileges",
  "--network=none",
];

/** The first engine that responds. A client without an engine does not count. */
export async function findEngine(): Promise<string | undefined> {
  for (const engine of ["docker", "podman"]) {
    const responds = await run(engine, ["info"], { timeout: 10_000 }).then(
      () => true,
      () => false,
    );
    if (responds) return engine;
  }
  return undefined;
}

/** Leaves no container, volume or tagged image behind. */
export async function runRealImage(engine: string, root: string, work: string): Promise<void> {
  const name = `sealwatch-test-${randomUUID()}`;
  const call = async (args: readonly string[], input = ""): Promise<string> => {
    const running = run(engine, args, { timeout: TIMEOUT_MS, maxBuffer: 1e8 });
    running.child.stdin?.on("error", () => {}).end(input);
    return (await running).stdout.trim();
  };

  await call(["build", `--build-arg=REVISION=${REVISION}`, `--tag=${name}`, root]);
  try {
    const label = '{{index .Config.Labels "org.opencontainers.image.revision"}}';
    assert.equal(await call(["image", "inspect", `--format=${label}`, name]), REVISION);

    // The configuration is put into a volume by the engine, because one in a virtual machine cannot mount our files.
    const volume = `--volume=${name}:/etc/sealwatch`;
    const write = ["--user=0", "--entrypoint=tee", name, "/etc/sealwatch/config.yaml"];
    await call(["run", "--rm", "--interactive", "--network=none", volume, ...write], CONFIG);
    await call(["run", "--detach", `--name=${name}`, ...CONFINED, volume, name]);
    await untilHealthy(engine, name);
    await call(["exec", name, "sealwatch", "--version"]);
    const parts = await readFile(join(import.meta.dirname, "load-parts.ts"), "utf8");
    await call(["exec", "--interactive", "--workdir=/app", name, "node", "--input-type=module-typescript"], parts);
    await call(["stop", name]);
    assert.equal(await call(["container", "inspect", "--format={{.State.ExitCode}}", name]), "0");

    const app = join(work, "built");
    await call(["cp", `${name}:/app`, app]);
    await checkSbom(root, app);
    await checkPackages(root, app);
  } finally {
    for (const what of [["rm", "--volumes"], ["volume", "rm"], ["rmi"]])
      await call([...what, "--force", name]).catch(() => "");
  }
}

async function untilHealthy(engine: string, name: string): Promise<void> {
  for (let tries = 0; tries < 100; tries++) {
    if ((await run(engine, ["exec", name, "node", "/app/dist/healthcheck.js"]).catch(() => undefined)) !== undefined)
      return;
    await pause(300);
  }
  const { stderr } = await run(engine, ["logs", name]);
  throw new Error(`the container did not become healthy: ${stderr}`);
}
