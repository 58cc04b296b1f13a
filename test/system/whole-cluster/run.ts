/*
 * `node test/system/whole-cluster/run.ts vault|openbao [transit|shamir] [CHART]`: builds a release and the servers' images,
 * and runs checks.ts in a Kubernetes cluster with a real kubelet and real controllers. test/README.md says what it needs.
 */
import { spawnSync } from "node:child_process";
import { copyFile, mkdir, writeFile } from "node:fs/promises";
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

/** Builds an image into an archive, which the cluster imports. Only sealwatch's own image comes from the registry. */
const build = async (image: string, step: string): Promise<void> => {
  await writeFile(join(context, "Dockerfile"), `FROM node:26-slim\n${step}\n`);
  await shell(`${engine} build --tag ${image} ${context}`);
  await shell(`${engine} save --output ${join(archives, image.replaceAll(/\W/gu, "-"))}.tar ${image}`);
  await shell(`${engine} rmi --no-prune ${image}`);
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

// The audit is left out, because its result depends on today's advisories and not on this commit.
await shell(`${packageRoot}/.ci/release tarball sbom chart image`);
// People's own terminals get the release's tarball.
await shell(`cd ${packageRoot}/.cache/release && npm_config_prefix=${work} ${documented("npm install -g ./")}`);

const clients = (["helm", "kubectl", product] as const).map((tool) => dirname(requireBinary(tool)));
const tools = [join(work, "bin"), dirname(process.execPath), join(CACHE, "whole-cluster/bin"), ...clients];
const checks = [
  process.execPath,
  join(import.meta.dirname, "checks.ts"),
  product,
  seal,
  resolve(chart),
  ...versions,
  work,
];
const { status } = spawnSync(join(import.meta.dirname, "with-cluster"), [archives, ...checks], {
  cwd: packageRoot,
  env: { ...process.env, PATH: [...tools, process.env["PATH"]].join(delimiter) },
  stdio: "inherit",
});
process.exitCode = status ?? 1;
