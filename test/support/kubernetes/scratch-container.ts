import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { mkdir, rm, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import type { V1Container, V1PodSpec, V1Volume } from "@kubernetes/client-node";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { packageRoot } from "../../../src/lib/package/files.ts";
import { requireBinary } from "../binaries.ts";

/** Addresses for documentation (RFC 5737). They exist only on the loopback interface of each sandbox. */
export const POD_NETWORK = "192.0.2";

/** All that an image has on its PATH besides the server; both the Alpine and the UBI images have these. */
const TOOLS = ["sh", "cat", "env", "mkdir", "mkfifo", "rm", "sleep"];

const RUNTIME = fileURLToPath(new URL("scratch-runtime.ts", import.meta.url));

export type ContainerPlan = {
  readonly spec: V1PodSpec;
  /** An empty folder, which is removed when the container ends. */
  readonly directory: string;
  /** The programs of the image, by their names. */
  readonly image: Readonly<Record<string, string>>;
  /** The keys and values of a Secret; throws if there is none. */
  readonly secret: (name: string) => Promise<Readonly<Record<string, string>>>;
  readonly onLine: (line: string) => void;
};

export type ScratchContainer = { readonly exited: Promise<number>; readonly kill: () => Promise<void> };

/** Runs a Pod's only container, without root, with a read-only root and with a network namespace of its own. */
export async function startScratchContainer(plan: ContainerPlan): Promise<ScratchContainer> {
  const { spec, directory, image, onLine } = plan;
  const [container = { name: "" }] = spec.containers;
  const env = await environmentOf(container, plan);
  const mounts = await Promise.all(
    (container.volumeMounts ?? []).map(async ({ name, mountPath }) => {
      const volume = spec.volumes?.find((each) => each.name === name) ?? { name };
      return [volume.secret === undefined ? "--bind" : "--ro-bind", await fill(volume, plan), mountPath];
    }),
  );
  const sandbox = [
    ["--unshare-user", "--unshare-pid", "--as-pid-1", "--die-with-parent", "--cap-drop", "ALL", "--chdir", "/"],
    ["--uid", String(spec.securityContext?.runAsUser ?? 1_000_680_000), "--dev", "/dev", "--proc", "/proc"],
    ["/usr", "/lib", "/lib64", packageRoot].flatMap((path) => ["--ro-bind-try", path, path]),
    ["--ro-bind", process.execPath, "/node", "--bind", directory, "/run/pod"],
    TOOLS.flatMap((name) => ["--symlink", `/usr/bin/${name}`, `/bin/${name}`]),
    Object.entries(image).flatMap(([name, path]) => ["--ro-bind", path, `/image/${name}`]),
    ...mounts,
    ["--remount-ro", "/", "/node", RUNTIME],
  ].flat();
  const network = `"$0" link set lo up && "$0" route add local ${POD_NETWORK}.0/24 dev lo && exec "$@"`;
  const command = (container.command ?? []).map((word) => word.replaceAll("$$", "$"));
  const child = spawn(
    "unshare",
    ["--map-root-user", "--net", "sh", "-c", network, requireBinary("ip"), requireBinary("bwrap"), ...sandbox],
    { env: { PATH: process.env["PATH"], CONTAINER: JSON.stringify({ command, env }) } },
  );
  for (const input of [child.stdout, child.stderr]) createInterface({ input }).on("line", onLine);
  const exited = once(child, "close").then(async ([code]) => {
    await rm(directory, { recursive: true, force: true });
    return (code as number | null) ?? 137;
  });
  await waitFor(
    "the container",
    async () => child.exitCode ?? (existsSync(join(directory, "runtime.sock")) || undefined),
  );
  return {
    exited,
    kill: async () => {
      child.stdin.destroy();
      await exited;
    },
  };
}

async function environmentOf({ env = [] }: V1Container, { secret }: ContainerPlan): Promise<Record<string, string>> {
  const variables: Record<string, string> = { PATH: "/image:/bin" };
  for (const { name, value = "", valueFrom } of env) {
    const reference = valueFrom?.secretKeyRef;
    variables[name] = reference === undefined ? value : ((await secret(reference.name ?? ""))[reference.key] ?? "");
  }
  return variables;
}

async function fill({ name, secret: source }: V1Volume, { directory, secret }: ContainerPlan): Promise<string> {
  const folder = join(directory, name);
  await mkdir(folder, { recursive: true });
  const data = source === undefined ? {} : await secret(source.secretName ?? "");
  for (const { key, path } of source?.items ?? Object.keys(data).map((each) => ({ key: each, path: each }))) {
    await mkdir(dirname(join(folder, path)), { recursive: true });
    await writeFile(join(folder, path), data[key] ?? "");
  }
  return folder;
}
