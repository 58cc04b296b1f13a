import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { mkdir, rename, symlink, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { Agent, request } from "undici";
import { findFreePorts } from "../../../src/demo/openbao/free-ports.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { serveProcess } from "../../support/program/serve-process.ts";
import type { KubernetesApi } from "../../support/kubernetes-api.ts";
import { portsOfWorker } from "../../support/ports.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";

type Probe = { readonly httpGet: { readonly path: string; readonly port: string; readonly scheme: string } };
type Volume = {
  readonly name: string;
  readonly configMap?: { readonly name: string };
  readonly secret?: { readonly secretName: string; readonly optional?: boolean };
};
type Container = Readonly<Record<"startupProbe" | "livenessProbe" | "readinessProbe", Probe>> & {
  readonly args: readonly string[];
  readonly env: readonly { readonly name: string; readonly value: string }[];
  readonly ports: readonly { readonly name: string; readonly containerPort: number }[];
  readonly volumeMounts: readonly { readonly name: string; readonly mountPath: string }[];
};
type PodSpec = { readonly containers: readonly [Container]; readonly volumes: readonly Volume[] };

/** Pod is `sealwatch serve` as a stored Deployment describes it. */
export type Pod = AsyncDisposable & {
  /** Gives `host:port` of the container's port with this name. */
  readonly hostOf: (portName: string) => string;
  /** Makes the startup, liveness and readiness probe, and gives the status of each response, or the error's message. */
  readonly probe: () => Promise<readonly (number | string)[]>;
  /** Brings the mounted ConfigMaps and Secrets up to date. */
  readonly sync: () => Promise<void>;
  readonly configFile: string;
  readonly output: () => string;
};

/**
 * Does a kubelet's work for the pod of a Deployment, without a container: the volumes lie below a temporary directory and the ports are free ones of
 * 127.0.0.1, so these paths and ports are replaced wherever the pod names them. Everything else is as the API server stored it,
 * but for what `adaptConfig` changes in the configuration file.
 */
export async function startPod(
  api: KubernetesApi,
  namespace: string,
  deployment: string,
  adaptConfig = (text: string): string => text,
): Promise<Pod> {
  await using stack = new AsyncDisposableStack();
  const { path: root } = stack.use(await temporaryDirectory());
  const stored = await api.admin("GET", `/apis/apps/v1/namespaces/${namespace}/deployments/${deployment}`);
  const { containers, volumes } = (stored as { spec: { template: { spec: PodSpec } } }).spec.template.spec;
  const [container] = containers;
  const free = await findFreePorts(container.ports.length, portsOfWorker());
  const hostOf = (portName: string): string =>
    `127.0.0.1:${free[container.ports.findIndex(({ name }) => name === portName)]}`;
  const localize = (text: string): string =>
    container.ports.reduce(
      (sofar, { name, containerPort }) => sofar.replace(new RegExp(`[0.]*:${containerPort}$`, "mu"), hostOf(name)),
      text.replaceAll(/\/(?:etc|var\/lib)\/sealwatch\//gu, (path) => root + path),
    );

  let version = 0;
  const sync = async (): Promise<void> => {
    version++;
    for (const { name, mountPath } of container.volumeMounts) {
      const files = await filesOf(api, namespace, volumes.find((volume) => volume.name === name) ?? { name });
      const localized = Object.entries(files).map(
        ([key, text]) => [key, localize(key === "config.yaml" ? adaptConfig(text) : text)] as const,
      );
      await mount(join(root, mountPath), localized, version);
    }
  };
  await sync();

  const env = Object.fromEntries(container.env.map(({ name, value }) => [name, localize(value)]));
  const [configFile = "", ...flags] = container.args.slice(container.args.indexOf("--config") + 1).map(localize);
  const served = stack.use(await serveProcess(configFile, env, { whole: false, flags }));
  // A kubelet verifies no certificate and shows none.
  const dispatcher = new Agent({ connect: { rejectUnauthorized: false }, pipelining: 0 });
  stack.defer(async () => await dispatcher.destroy());
  const runProbe = async ({ httpGet: { scheme, port, path } }: Probe): Promise<number | string> =>
    await request(`${scheme.toLowerCase()}://${hostOf(port)}${path}`, { dispatcher }).then(
      ({ statusCode }) => statusCode,
      ({ message }: Error) => message,
    );
  const owned = stack.move();
  return {
    hostOf,
    probe: async () =>
      await Promise.all([container.startupProbe, container.livenessProbe, container.readinessProbe].map(runProbe)),
    sync,
    configFile,
    output: served.output,
    [Symbol.asyncDispose]: async () => await owned.disposeAsync(),
  };
}

type TestContainer = {
  readonly command: readonly string[];
  readonly args: readonly string[];
  readonly env: readonly {
    name: string;
    value?: string;
    valueFrom?: { secretKeyRef: { name: string; key: string } };
  }[];
};

/**
 * Waits for the pod of `helm test`, runs its command with the Service's address replaced by `host`, and reports its end
 * to the API server. Gives what it printed.
 */
export async function runTestPod(api: KubernetesApi, namespace: string, name: string, host: string): Promise<string> {
  const path = `/api/v1/namespaces/${namespace}/pods/${name}`;
  const stored = await waitFor(`the pod ${name}`, async () => await api.admin("GET", path));
  const [{ command, args, env: variables }] = (stored as { spec: { containers: [TestContainer] } }).spec.containers;
  const env: Record<string, string | undefined> = { PATH: dirname(process.execPath) };
  for (const { name: variable, value, valueFrom } of variables) {
    const from = valueFrom?.secretKeyRef;
    env[variable] = from ? (await filesOf(api, namespace, { secret: { secretName: from.name } }))[from.key] : value;
  }
  const [program = "", ...words] = [...command, ...args.map((url) => url.replace(/[\w.-]+[.]svc:\d+/u, host))];
  const { status, stdout, stderr } = spawnSync(program, words, { env, encoding: "utf8" });
  await api.admin("PATCH", `${path}/status`, { status: { phase: status === 0 ? "Succeeded" : "Failed" } });
  return stdout + stderr;
}

/** Gives the texts of a ConfigMap or a Secret by key; any other volume is empty. */
export async function filesOf(
  api: KubernetesApi,
  namespace: string,
  { configMap, secret }: Omit<Volume, "name">,
): Promise<Readonly<Record<string, string>>> {
  // The API leaves `data` out of an empty ConfigMap, which a kubelet mounts as an empty folder.
  const dataOf = async (path: string): Promise<Record<string, string>> =>
    ((await api.admin("GET", `/api/v1/namespaces/${namespace}/${path}`)) as { data?: Record<string, string> }).data ??
    {};
  if (configMap !== undefined) return await dataOf(`configmaps/${configMap.name}`);
  if (secret === undefined) return {};
  const encoded = await dataOf(`secrets/${secret.secretName}`).catch((error: unknown) => {
    if (secret.optional === true) return {};
    throw error;
  });
  return Object.fromEntries(Object.entries(encoded).map(([key, text]) => [key, atob(text)]));
}

/** As a kubelet does it: each file is a link into `..data`, which is a link to the latest version and is swapped at once. */
async function mount(directory: string, files: readonly (readonly [string, string])[], version: number): Promise<void> {
  await mkdir(join(directory, `..${version}`), { recursive: true });
  for (const [key, text] of files) {
    await writeFile(join(directory, `..${version}`, key), text);
    if (!existsSync(join(directory, key))) await symlink(join("..data", key), join(directory, key));
  }
  await symlink(`..${version}`, join(directory, "..data_tmp"));
  await rename(join(directory, "..data_tmp"), join(directory, "..data"));
}
