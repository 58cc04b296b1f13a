import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdir, readFile, realpath, rm, symlink, writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import type { OpenBaoCluster, OpenBaoNode } from "../../../../src/demo/openbao/openbao.ts";
import { dataDirectory } from "../../../../src/demo/openbao/server-config.ts";
import { packageRoot } from "../../../../src/lib/package/files.ts";
import { requireBinary } from "../../../support/binaries.ts";
import type { DrillFixture } from "../drills/drill-fixture.ts";

/** `printed` MAY HOLD KEYS. */
export type CommandResult = { readonly code: number; readonly printed: string };

/** `secret` is typed at every hidden prompt. `token` replaces the administrator's. */
export type CommandOptions = { readonly secret?: string | undefined; readonly token?: string | undefined };

export type Hosts = Disposable & {
  /** Runs a command in a root shell with a terminal, on this node's host. */
  readonly run: (node: OpenBaoNode, command: string, options?: CommandOptions) => Promise<CommandResult>;
  /** Puts a file into the shell's directory. */
  readonly upload: (node: OpenBaoNode, source: string, name: string) => Promise<void>;
  /** Logs in as the administrator on every host. */
  readonly logIn: () => Promise<void>;
};

/** The hosts have no other programs, so a command cannot reach this machine's services or firewall. */
const PROGRAMS =
  `[ awk basename bash cat chmod chown cp cut date df dirname du echo env find flock free grep gzip head id jq ls mkdir
  mktemp mv printf rm rmdir sed sh sha256sum sleep sort stat tail tar tee test top touch tr true uniq vmstat wc xargs`.split(
    /\s+/u,
  );

/** Each host has its own copy of these directories. */
const PRIVATE = ["/run", "/var/tmp", "/var/backups"];

const STOP_TIMEOUT_MS = 10_000;
const COMMAND_TIMEOUT_MS = 40_000;

/** The same path on every host. */
export function raftDirectoryOf({ directory }: DrillFixture): string {
  return dataDirectory(join(directory, "host"));
}

/** A host is a mount namespace with its node's directory, and a `systemctl` for its node's process. Needs root. */
export async function startHosts(fixture: DrillFixture, kms: OpenBaoCluster | undefined): Promise<Hosts> {
  const { cluster, directory, configFile } = fixture;
  const [bin, mountPoint, caFile] = [join(directory, "bin"), join(directory, "host"), join(directory, "hosts-ca.pem")];
  const program = cluster.product === "vault" ? "vault" : "bao";
  const homeOf = (node: OpenBaoNode): string => join(node.directory, "home");
  const manager = createServer((request, response) => {
    const [, name = "", verb = ""] = (request.url ?? "").split("/");
    control(cluster.node(name), verb).then(
      () => response.end(),
      () => response.writeHead(500).end(),
    );
  }).listen(0, "127.0.0.1");
  await once(manager, "listening");
  const ask = (verb: string): string =>
    `/usr/bin/curl -sf "http://127.0.0.1:${(manager.address() as AddressInfo).port}/$NODE/${verb}"`;
  const unit = `case " $* " in *" ${cluster.product} "*|*" ${cluster.product}.service "*) ;; *) echo "Unit not found."; exit 5;; esac`;
  const shims = {
    systemctl: `[ "$1" = daemon-reload ] && exit\n${unit}\n${ask("$1")} || { echo "Job for ${cluster.product}.service failed."; exit 1; }`,
    journalctl: `${unit}\ntail -n 50 ${mountPoint}/server.log`,
    install: `case "$4" in /usr/bin/*) stat "$3" >/dev/null && cp -Pf "$3" ${mountPoint}/installed && ${ask("install")};; *) exec /usr/bin/install "$@";; esac`,
    setcap: `test "$2" = /usr/bin/${program}`,
    hostname: 'echo "$NODE"',
    chronyc: 'echo "Leap status : Normal"',
    nc: 'echo "not tried: the nodes use other ports"',
    sudo: 'exec "$@"',
    sealwatch: `exec "${process.execPath}" "${join(packageRoot, "src/main.ts")}" "$@"`,
  };
  for (const path of [
    bin,
    mountPoint,
    ...cluster.nodes.flatMap((node) => ["home", ...PRIVATE].map((each) => join(node.directory, each))),
  ])
    await mkdir(path, { recursive: true });
  for (const [name, script] of Object.entries(shims))
    await writeFile(join(bin, name), `#!/bin/sh\n${script}\n`, { mode: 0o700 });
  for (const name of PROGRAMS) await symlink(`/usr/bin/${name}`, join(bin, name));
  await symlink(requireBinary(cluster.product), join(bin, program));
  await writeFile(
    caFile,
    await Promise.all([cluster, kms ?? cluster].map(async (each) => await readFile(each.caFile))),
  );

  return {
    run: async (node, command, { secret, token } = {}) => {
      const mounts = [`"$0" ${mountPoint}`, ...PRIVATE.map((path) => `"$0${path}" ${path}`)];
      const enter = `${mounts.map((each) => `/bin/mount -n --bind ${each}`).join(" && ")} && exec /usr/bin/script -qec "$1" /dev/null`;
      const child = spawn("/usr/bin/unshare", ["--mount", "/bin/sh", "-c", enter, node.directory, command], {
        cwd: homeOf(node),
        timeout: COMMAND_TIMEOUT_MS,
        killSignal: "SIGKILL",
        env: {
          PATH: bin,
          HOME: homeOf(node),
          SHELL: "/bin/bash",
          NODE: node.name,
          SEALWATCH_CONFIG: configFile,
          // On a real host, the default address is the host's own node.
          VAULT_ADDR: node.address,
          VAULT_CACERT: caFile,
          VAULT_CLI_NO_COLOR: "1",
          VAULT_CLIENT_TIMEOUT: "10s",
          VAULT_MAX_RETRIES: "0",
          VAULT_TOKEN: token,
        },
      });
      let [printed, typed] = ["", 0];
      child.stdin.on("error", () => undefined);
      for (const stream of [child.stdout, child.stderr])
        stream.setEncoding("utf8").on("data", (piece: string) => {
          printed += piece;
          for (; typed < printed.split("(will be hidden)").length - 1; typed++) child.stdin.write(`${secret ?? ""}\n`);
        });
      const [code] = (await once(child, "close")) as [number | null];
      return { code: code ?? 124, printed: secret === undefined ? printed : printed.replaceAll(secret, "") };
    },
    upload: async (node, source, name) => {
      await rm(join(homeOf(node), name), { force: true });
      await symlink(source, join(homeOf(node), name));
    },
    logIn: async () => {
      for (const node of cluster.nodes)
        await writeFile(join(homeOf(node), ".vault-token"), cluster.rootToken, { mode: 0o600 });
    },
    [Symbol.dispose]: () => void manager.close(),
  };
}

async function control(node: OpenBaoNode, verb: string): Promise<void> {
  if (verb === "stop" || verb === "restart") await stop(node);
  if (verb === "install") node.useBinary(await realpath(join(node.directory, "installed")));
  else if (verb === "start" || verb === "restart") await (node.pid === undefined ? node.start() : undefined);
  else if (verb === "status" || verb === "is-active" ? node.pid === undefined : verb !== "stop")
    throw new Error(`cannot ${verb}`);
}

/** systemd kills what does not exit in time. A frozen process never does, so there is no need to wait for it. */
async function stop(node: OpenBaoNode): Promise<void> {
  const isFrozen = /^State:\s+T/mu.test(await readFile(`/proc/${node.pid}/status`, "utf8").catch(() => ""));
  const timer = setTimeout(() => void node.kill(), isFrozen ? 0 : STOP_TIMEOUT_MS);
  await node.kill("SIGTERM");
  clearTimeout(timer);
}
