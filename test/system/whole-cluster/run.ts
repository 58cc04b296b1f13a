/*
 * `node test/system/whole-cluster/run.ts vault|openbao [transit|shamir] [CHART]`: builds the images, and runs checks.ts in a
 * Kubernetes cluster with a real kubelet and real controllers. test/README.md says what it needs.
 */
import { spawnSync } from "node:child_process";
import { copyFile, mkdir, readFile, symlink, writeFile } from "node:fs/promises";
import { delimiter, dirname, join, resolve } from "node:path";
import { packageRoot } from "../../../src/lib/package/files.ts";
import { findEngine } from "../package/engine.ts";
import { CACHE, readVersion, requireBinary } from "../../support/binaries.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { documented, shell } from "./shell.ts";

const [, , product, seal = "transit", chart = join(import.meta.dirname, "servers")] = process.argv;
if (product !== "vault" && product !== "openbao") throw new Error("name the product: vault or openbao");
if (seal !== "transit" && seal !== "shamir") throw new Error("name the seal: transit or shamir");
const engine = await findEngine();
if (engine === undefined) throw new Error("cannot build the images, because neither docker nor podman answers");

await using directory = await temporaryDirectory();
const work = directory.path;
const [archives, context] = [join(work, "archives"), join(work, "context")];
await Promise.all([mkdir(archives), mkdir(context)]);

/** Moves an image from the engine into an archive, from which the cluster takes it. */
const archive = async (image: string): Promise<void> => {
  await shell(`${engine} save --output ${join(archives, image.replaceAll(/\W/gu, "-"))}.tar ${image}`);
  await shell(`${engine} rmi --no-prune ${image}`);
};

const build = async (image: string, step: string): Promise<void> => {
  await writeFile(join(context, "Dockerfile"), `FROM node:24-slim\n${step}\n`);
  await shell(`${engine} build --tag ${image} ${context}`);
  await archive(image);
};

await build("sealwatch.test/pause:1", 'ENTRYPOINT ["sleep", "infinity"]');
const program = product === "vault" ? "vault" : "bao";
// The official charts call this script, and need a shell whose `kill` knows SIGTERM by that name.
await writeFile(join(context, "docker-entrypoint.sh"), '#!/bin/sh\nexec "$@"\n', { mode: 0o755 });
await writeFile(join(context, "sh"), '#!/bin/bash\nexec bash "$@"\n', { mode: 0o755 });
const serverSteps = `COPY sh /bin/\nCOPY ${program} docker-entrypoint.sh /usr/local/bin/`;
const versions: string[] = [];
for (const tool of [`${product}-previous`, product] as const) {
  const version = await readVersion(tool);
  await copyFile(requireBinary(tool), join(context, program));
  await build(`sealwatch.test/server:${version}`, serverSteps);
  versions.push(version);
}

const image = "sealwatch.test/sealwatch:1";
const ours = (line: string): string => line.replace("docker", engine).replace(" sealwatch ", ` ${image} `);
await shell(`cd ${packageRoot} && ${ours(documented("docker build "))}`);
await shell(`cd ${work} && ${ours(documented("docker run "))}`);
if (!(await readFile(join(work, "sealwatch.cdx.json"), "utf8")).includes("CycloneDX"))
  throw new Error("the manual's command gave no SBOM");
// People's own terminals get the same build.
await shell(`${engine} run --rm --network none --entrypoint tar ${image} -c /app | tar -x -C ${work}`);
await symlink(join(work, "app/dist/sealwatch.cjs"), join(work, "sealwatch"));
await archive(image);

const clients = (["helm", "kubectl", product] as const).map((tool) => dirname(requireBinary(tool)));
const tools = [work, dirname(process.execPath), join(CACHE, "whole-cluster/bin"), ...clients];
const checks = [process.execPath, join(import.meta.dirname, "checks.ts"), product, seal, resolve(chart), ...versions];
const { status } = spawnSync(join(import.meta.dirname, "with-cluster"), [archives, ...checks], {
  cwd: work,
  env: { ...process.env, PATH: [...tools, process.env["PATH"]].join(delimiter) },
  stdio: "inherit",
});
process.exitCode = status ?? 1;
