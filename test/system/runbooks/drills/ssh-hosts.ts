import { execFile } from "node:child_process";
import { once } from "node:events";
import { chmod, cp, mkdir, readdir, readFile, writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { promisify } from "node:util";
import { parse } from "yaml";
import type { OpenBaoCluster, OpenBaoNode } from "../../../../src/demo/openbao/openbao.ts";
import { PACKAGES } from "../../../../src/vocabulary/site.ts";
import { requireBinary } from "../../../support/binaries.ts";
import { startLoopbackServer } from "../../../support/loopback-server.ts";
import { temporaryDirectory } from "../../../support/temporary-directory.ts";
import { root } from "../../repository/planted-tree.ts";

export type Example = "ssh" | "ansible";

export type SshHosts = AsyncDisposable & {
  /** The example's `calls`, and those that its cluster names. */
  readonly calls: readonly { readonly name: string; readonly program: { readonly argv: readonly string[] } }[];
  readonly names: Readonly<Record<string, string>>;
  /** Each `systemctl` that changed something, such as "stop vault-1". */
  readonly log: readonly string[];
  /** Gives the hosts their servers. */
  readonly attach: (cluster: OpenBaoCluster) => void;
  /** Puts a release where the example looks for it. */
  readonly stage: (node: string, version: string, binary: string) => Promise<void>;
  /** Makes one of the example's calls without sealwatch. */
  readonly call: (operation: string, node: string, version?: string) => Promise<unknown>;
};

type Options = { readonly example: Example; readonly product: "vault" | "openbao"; readonly nodes: readonly string[] };

const run = promisify(execFile);

/**
 * Sets an example up as its README says. Each host is a real sshd on loopback, in a mount namespace with its own
 * /usr/bin, /usr/local/sbin and /opt. Only `systemctl` is imitated. Of the shipped files, only the directory
 * /etc/sealwatch, the hosts' addresses and the product's names are changed. It needs root.
 */
export async function startSshHosts(options: Options): Promise<SshHosts> {
  await using resources = new AsyncDisposableStack();
  const { path } = resources.use(await temporaryDirectory());
  const { binary, service } = PACKAGES[options.product];
  const log: string[] = [];
  let cluster: OpenBaoCluster | undefined;
  const systemd = resources.use(
    await startSystemd(
      log,
      (name) => cluster?.node(name),
      (name) => join(path, name, "bin", binary),
    ),
  );
  const etc = join(path, "etc");
  const files = options.example === "ssh" ? etc : join(etc, "ansible");
  await cp(join(root, `docs/examples/hosts-${options.example}`), files, { recursive: true });
  await editFiles(files, (text) =>
    text
      .replaceAll("/etc/sealwatch", etc)
      .replace(/^program=vault\nservice=vault$/mu, `program=${binary}\nservice=${service}`),
  );
  for (const key of ["id_ed25519", "host_key"])
    await run("ssh-keygen", ["-qt", "ed25519", "-N", "", "-f", join(etc, key)]);
  const ports = new Map<string, string>();
  for (const node of options.nodes) {
    const server = await startHost({ ...options, node, home: join(path, node), etc, systemd: systemd.address });
    resources.defer(async () => await server.process.kill("SIGTERM"));
    ports.set(node, new URL(server.address).port);
  }
  await pointAtHosts(options.example, { etc, files }, ports);
  const { calls, clusters } = parse(await readFile(join(files, "sealwatch.yaml"), "utf8"));
  const names = clusters[0].calls;
  const held = resources.move();
  return {
    calls,
    names,
    log,
    attach: (started) => void (cluster = started),
    stage: async (node, version, program) => {
      const directory = join(path, node, "opt", service, "releases", version);
      await mkdir(directory, { recursive: true });
      // A script instead of a copy, because each server has hundreds of megabytes.
      await writeFile(join(directory, binary), `#!/bin/sh\nexec ${program} "$@"\n`, { mode: 0o755 });
    },
    call: async (operation, node, version = "") => {
      const { argv } = (calls as SshHosts["calls"]).find(({ name }) => name === names[operation])?.program ?? {};
      const [program = "", ...rest] = (argv ?? []).map(
        (each) => ({ "{node}": node, "{version}": version })[each] ?? each,
      );
      return await run(program, rest, { env: {} });
    },
    [Symbol.asyncDispose]: async () => await held.disposeAsync(),
  };
}

async function editFiles(directory: string, edit: (text: string) => string): Promise<void> {
  for (const name of await readdir(directory))
    await writeFile(join(directory, name), edit(await readFile(join(directory, name), "utf8")));
}

async function pointAtHosts(
  example: Example,
  { etc, files }: { readonly etc: string; readonly files: string },
  ports: ReadonlyMap<string, string>,
): Promise<void> {
  const hostKey = await readFile(join(etc, "host_key.pub"), "utf8");
  await writeFile(
    join(etc, "known_hosts"),
    [...ports.values()].map((port) => `[127.0.0.1]:${port} ${hostKey}`).join(""),
  );
  const file = join(files, example === "ssh" ? "ssh_config" : "inventory.ini");
  const text = await readFile(file, "utf8");
  const hosts = [...ports].map(([node, port]) =>
    example === "ssh" ? `Host ${node}\n  Port ${port}\n` : `${node} ansible_host=127.0.0.1 ansible_port=${port}\n`,
  );
  await writeFile(
    file,
    example === "ssh"
      ? hosts.join("") + text.replace("%h.example.org", "127.0.0.1")
      : text.replace(/(?:^.* ansible_host=.*\n)+/mu, hosts.join("")),
  );
}

type Host = Options & { readonly node: string; readonly home: string; readonly etc: string; readonly systemd: string };

async function startHost({ example, node, home, etc, systemd }: Host) {
  for (const name of ["bin", "work", "sbin", "opt", "root", "run/sshd"])
    await mkdir(join(home, name), { recursive: true });
  const systemctl = `#!/bin/sh\nexec curl --noproxy '*' -fsS "${systemd}/${node}/$1"\n`;
  await writeFile(join(home, "bin/systemctl"), systemctl, { mode: 0o755 });
  const key = (await readFile(join(etc, "id_ed25519.pub"), "utf8")).trim();
  const line = example === "ssh" ? await readFile(join(etc, "authorized_keys"), "utf8") : "PUBLIC_KEY\n";
  await writeFile(join(home, "authorized_keys"), line.replace("PUBLIC_KEY", key));
  if (example === "ssh") await cp(join(etc, "vault-host"), join(home, "sbin/vault-host"));
  await chmod(join(home, "run/sshd"), 0o755);
  const settings = [
    "ListenAddress 127.0.0.1",
    `HostKey ${etc}/host_key`,
    `AuthorizedKeysFile ${home}/authorized_keys`,
    `PermitRootLogin ${example === "ssh" ? "forced-commands-only" : "prohibit-password"}`,
    "PasswordAuthentication no",
    "StrictModes no",
    "PidFile none",
  ];
  await writeFile(join(home, "sshd_config"), settings.join("\n"));
  const script = [
    `mount -t overlay overlay -o lowerdir=/usr/bin,upperdir=${home}/bin,workdir=${home}/work /usr/bin`,
    ...Object.entries({ sbin: "/usr/local/sbin", opt: "/opt", root: "/root", run: "/run" }).map(
      ([own, shared]) => `mount --bind ${home}/${own} ${shared}`,
    ),
    `exec ${requireBinary("sshd")} -De -f ${home}/sshd_config -p "$0"`,
  ];
  return await startLoopbackServer({
    name: `sshd-${node}`,
    command: "unshare",
    args: (port) => ["--mount", "sh", "-c", script.join(" && "), String(port)],
    directory: home,
  });
}

/** Carries out the hosts' `systemctl`. A node starts with the binary that is installed on its host, if one is. */
async function startSystemd(
  log: string[],
  nodeOf: (name: string) => OpenBaoNode | undefined,
  installed: (name: string) => string,
) {
  const stopped = new Set<string>();
  const handle = async (name: string, verb: string): Promise<string> => {
    const node = nodeOf(name);
    if (node === undefined) throw new Error(`no node ${name}`);
    if (verb === "show") return `LoadState=loaded\nActiveState=${stopped.has(name) ? "inactive" : "active"}\n`;
    if (!["stop", "start", "restart"].includes(verb)) throw new Error(`systemctl ${verb} is not imitated`);
    log.push(`${verb} ${name}`);
    if (verb !== "start") await node.kill("SIGTERM");
    if (verb === "stop") return (stopped.add(name), "");
    if (await readFile(installed(name)).catch(() => undefined)) node.useBinary(installed(name));
    await node.start();
    return (stopped.delete(name), "");
  };
  const server = createServer((request, response) => {
    const [, name = "", verb = ""] = (request.url ?? "").split("/");
    handle(name, verb).then(
      (text) => response.end(text),
      (error: unknown) => response.writeHead(500).end(String(error)),
    );
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const address = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return { address, [Symbol.asyncDispose]: async () => await server[Symbol.asyncDispose]() };
}
