/*
 * `node test/whole-cluster/run.ts vault|openbao`: builds the images, and runs checks.ts in a Kubernetes cluster with a
 * real kubelet and real controllers. test/README.md says what it needs.
 */
import { spawnSync } from "node:child_process";
import { copyFile, mkdir, readFile, writeFile } from "node:fs/promises";
import { delimiter, dirname, join } from "node:path";
import { packageRoot } from "../../src/lib/package/files.ts";
import { findEngine } from "../package/engine.ts";
import { CACHE, readVersion, requireBinary } from "../support/binaries.ts";
import { temporaryDirectory } from "../support/temporary-directory.ts";
import { documented, shell } from "./shell.ts";

const product = process.argv[2];
if (product !== "vault" && product !== "openbao") throw new Error("name the product: vault or openbao");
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
const versions: string[] = [];
for (const tool of [`${product}-previous`, product] as const) {
  const version = await readVersion(tool);
  await copyFile(requireBinary(tool), join(context, program));
  await build(`sealwatch.test/server:${version}`, `COPY ${program} /bin/`);
  versions.push(version);
}

const image = "sealwatch.test/sealwatch:1";
const ours = (line: string): string => line.replace("docker", engine).replace(" sealwatch ", ` ${image} `);
await shell(`cd ${packageRoot} && ${ours(documented("docker build "))}`);
await shell(`cd ${work} && ${ours(documented("docker run "))}`);
if (!(await readFile(join(work, "sealwatch.cdx.json"), "utf8")).includes("CycloneDX"))
  throw new Error("the manual's command gave no SBOM");
await archive(image);

const tools = [join(CACHE, "whole-cluster/bin"), dirname(requireBinary("helm")), dirname(requireBinary("kubectl"))];
const checks = [process.execPath, join(import.meta.dirname, "checks.ts"), program, ...versions];
const { status } = spawnSync(join(import.meta.dirname, "with-cluster"), [archives, ...checks], {
  cwd: packageRoot,
  env: { ...process.env, PATH: [...tools, process.env["PATH"]].join(delimiter) },
  stdio: "inherit",
});
process.exitCode = status ?? 1;
