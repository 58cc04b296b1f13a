import { execFile } from "node:child_process";
import { cp, mkdir, readFile, symlink, writeFile } from "node:fs/promises";
import { basename, join } from "node:path";
import { promisify } from "node:util";
import { parseDockerfile, type Instruction } from "./read-dockerfile.ts";

const run = promisify(execFile);

/** The image's server is tested in two ways: in the clear, then with TLS, client certificates and a password. */
const CONFIG = `
listen: 0.0.0.0:9411
clusters:
  - { name: prod, nodes: [{ name: vault-0, address: "http://127.0.0.1:1" }] }
`;
const WEB_CONFIG = `
tls_server_config: { cert_file: server.crt, key_file: server.key, client_auth_type: RequireAnyClientCert }
basic_auth_users: { prometheus: "$2y$10$N9qo8uLOickgx2ZMRZoMyeIjZAgcfl7p92ldGxad68LJZdL17lhWy" }
`;

/** A user of the range that OpenShift gives a project. The image's /etc/passwd does not know it. */
const RANDOM_USER = "1000650000:0";

/** The stages of a Dockerfile, each from its FROM on. */
function stagesOf(instructions: readonly Instruction[]): readonly (readonly Instruction[])[] {
  const starts = instructions.flatMap(({ name }, index) => (name === "FROM" ? [index] : []));
  return starts.map((start, index) => instructions.slice(start, starts[index + 1]));
}

const one = (stage: readonly Instruction[], name: string): string =>
  stage.findLast((instruction) => instruction.name === name)?.args ?? "";
const quoted = (word: string): string => `'${word.replaceAll("'", `'\\''`)}'`;
const words = (json: string): string => (JSON.parse(json) as string[]).map(quoted).join(" ");

async function readStages(root: string): Promise<readonly (readonly Instruction[])[]> {
  return stagesOf(parseDockerfile(await readFile(join(root, "Dockerfile"), "utf8")));
}

/** Assembles the image's `/app` by the steps of the Dockerfile, and returns its folder. */
export async function assembleImage(root: string, work: string): Promise<string> {
  const [build = [], install = [], last = []] = await readStages(root);
  // The checkout stands in for the stage `build`, whose packages it has.
  const steps = build.filter(({ name, args }) => name === "RUN" && !args.startsWith("npm ci "));
  const built = join(work, "build");
  await mkdir(built);
  for (const { args } of steps) await run("sh", ["-c", args.replace("> ", `> ${built}/`)], { cwd: root });
  await cp(join(root, "dist"), join(built, "dist"), { recursive: true });

  const packages = join(work, "packages");
  const stages = new Map([
    ["build", built],
    ["packages", packages],
  ]);
  await copyInto(install, root, packages, stages);
  for (const { args } of install.filter(({ name }) => name === "RUN"))
    await run("sh", ["-c", args], { cwd: packages, maxBuffer: 1e8 });

  const app = join(work, "image", "app");
  await copyInto(last, root, app, stages);
  return app;
}

/**
 * Runs the assembled tree as a container would: a root of its own that cannot be written, a network of its own, the image's user, and one that OpenShift
 * chose. Needs root, which a container engine has too. The base image is this machine's Debian with the Node of the checkout.
 */
export async function runImage(root: string, work: string): Promise<string> {
  const image = join(work, "image");
  await makeBase(image);
  await writeFile(join(image, "run.sh"), script((await readStages(root)).at(-1) ?? []));
  await cp(join(import.meta.dirname, "load-parts.ts"), join(work, "load-parts.ts"));
  const { stdout } = await run("unshare", ["--mount", "--net", "--pid", "--fork", "sh", "run.sh"], {
    cwd: image,
    timeout: 240_000,
  });
  return stdout;
}

async function copyInto(
  stage: readonly Instruction[],
  root: string,
  app: string,
  stages: ReadonlyMap<string, string>,
): Promise<void> {
  await mkdir(app, { recursive: true });
  for (const { args } of stage.filter(({ name }) => name === "COPY")) {
    const { from, paths = "" } = /^(?:--from=(?<from>\S+) )?(?<paths>.+)$/u.exec(args)?.groups ?? {};
    const sources = paths.split(" ");
    const target = sources.pop() ?? "";
    for (const source of sources)
      await cp(
        join(from === undefined ? root : (stages.get(from) ?? from), source.replace(/^\/app\//u, "")),
        join(app, target, target.endsWith("/") ? basename(source) : ""),
        { recursive: true, verbatimSymlinks: true },
      );
  }
}

/** What `node:26-slim` has and the program needs: Debian, Node, and a user. */
async function makeBase(image: string): Promise<void> {
  for (const folder of ["usr", "local/bin", "etc", "proc", "dev", "tmp", "var/lib"])
    await mkdir(join(image, folder), { recursive: true });
  for (const folder of ["bin", "lib", "lib64", "sbin"]) await symlink(`usr/${folder}`, join(image, folder));
  await writeFile(join(image, "etc/passwd"), "root:x:0:0::/:/bin/sh\nnode:x:1000:1000::/:/bin/sh\n");
  await cp(process.execPath, join(image, "local/bin/node"));
}

/** Mounts the root, carries out the stage's RUN lines, and starts the server as both users. */
function script(stage: readonly Instruction[]): string {
  const environment = stage.filter(({ name }) => name === "ENV" || name === "ARG").map(({ args }) => args);
  const steps: string[] = [];
  let user = "0:0";
  let directory = "/";
  for (const { name, args } of stage) {
    if (name === "USER") user = args;
    if (name === "WORKDIR") directory = args;
    if (name === "RUN") steps.push(`inside ${user} ${quoted(`cd ${directory} && ${args}`)}`);
  }
  const health = words(one(stage, "HEALTHCHECK").replace(/^.*?CMD /u, ""));
  const server = `${words(one(stage, "ENTRYPOINT"))} ${words(one(stage, "CMD"))}`;
  return `
set -eu
python3 -c 'import fcntl, socket, struct; fcntl.ioctl(socket.socket(), 0x8914, struct.pack("16sH14s", b"lo", 1, b""))'
mount --bind . .
cd "$PWD"
mount --bind /usr usr
mount -o remount,ro,bind usr
mount --bind local usr/local
mount --bind /dev dev
mount -t tmpfs shm dev/shm
mount -t proc proc proc
chmod 1777 tmp

# inside USER:GROUP COMMAND: runs a command in the image, as a container engine does.
inside() {
  env -i PATH=/usr/local/bin:/usr/sbin:/usr/bin HOME=/ ${environment.join(" ")} \\
    chroot . setpriv --reuid "\${1%:*}" --regid "\${1#*:}" --clear-groups sh -c "$2"
}

${steps.join("\n")}

openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 2 -subj /CN=sealwatch.example.org \\
  -keyout etc/sealwatch/server.key -out etc/sealwatch/server.crt 2>/dev/null
chmod 644 etc/sealwatch/server.key
printf %s ${quoted(CONFIG)} >etc/sealwatch/config.yaml
printf %s ${quoted(WEB_CONFIG)} >etc/sealwatch/web.yaml

# Nothing can be written but the volume, and the /dev/shm that every container has.
mount --bind var/lib/sealwatch var/lib/sealwatch
mount -o remount,ro,bind usr/local
mount -o remount,ro,bind .
for user in ${user} ${RANDOM_USER}; do
  for more in "" "--web-config-file /etc/sealwatch/web.yaml"; do
    if inside "$user" "touch /tmp/written" 2>/dev/null; then echo "the root can be written"; exit 1; fi
    inside "$user" "cd ${directory} && echo \\$\\$ >pid && exec ${server} $more" 2>../server.log &
    tries=0
    until inside "$user" ${quoted(health)} 2>/dev/null; do
      tries=$((tries + 1))
      if [ $tries = 50 ] || ! kill -0 $!; then cat ../server.log; exit 1; fi
      sleep 0.3
    done
    kill "$(cat var/lib/sealwatch/pid)"
    wait $!
    if inside "$user" ${quoted(health)} 2>/dev/null; then echo "healthy without a server"; exit 1; fi
    rm -r var/lib/sealwatch/*
    echo "  user $user\${more:+, TLS, client certificates and a password}: healthy"
  done
done
inside ${RANDOM_USER} "sealwatch --version" >/dev/null
inside ${RANDOM_USER} "cd /app && node --input-type=module-typescript" <../load-parts.ts
`;
}
