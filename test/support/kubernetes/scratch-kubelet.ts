import { EventEmitter, once } from "node:events";
import { mkdir, readFile } from "node:fs/promises";
import { get, type IncomingMessage, type ServerResponse } from "node:http";
import { createServer as createHttpsServer } from "node:https";
import { connect, createServer, type AddressInfo, type Socket } from "node:net";
import { join } from "node:path";
import { pipeline, type Duplex } from "node:stream";
import { setTimeout as delay } from "node:timers/promises";
import type { V1LabelSelector, V1NetworkPolicyPeer, V1NetworkPolicyPort } from "@kubernetes/client-node";
import { createCertificateAuthority } from "../../../src/demo/openbao/certificates.ts";
import type { KubernetesApi } from "../kubernetes-api.ts";
import { temporaryDirectory } from "../temporary-directory.ts";
import { registerHost } from "./hosts.ts";
import { isTerminating, pathOf, type Pod } from "./objects.ts";
import { POD_NETWORK, startScratchContainer, type ContainerPlan, type ScratchContainer } from "./scratch-container.ts";

/** Where a Pod finds a server of the test, if it listens on 127.0.0.1. The Pod also finds it at 127.0.0.1. */
export const OUTSIDE_IP = `${POD_NETWORK}.250`;

const HOST = "scratch-host";

/** Scheduler, kubelet and network plugin for the Pods of one namespace. */
export type ScratchKubelet = AsyncDisposable & {
  /** What the network plugin does with a connection that the policies forbid. */
  plugin: "rejects" | "drops" | "ignores policies";
  /** The ports of the test's servers that a Pod could reach. */
  readonly outside: Set<number>;
  /** Each Pod that was started, with the policies that were there. */
  readonly started: readonly { readonly pod: Pod; readonly policies: readonly string[] }[];
  /** Each connection that a Pod tried to open. */
  readonly connections: readonly { readonly port: number; readonly isForbidden: boolean }[];
  /** How often `pods/portforward` was used. */
  readonly forwards: () => number;
  /** The Pods whose container runs. */
  readonly running: () => readonly string[];
};

type Admitted = {
  readonly pod: Pod;
  readonly ip: string;
  readonly directory: string;
  readonly log: { readonly at: Date; readonly text: string }[];
  readonly events: EventEmitter;
  readonly routes: Set<string>;
  container?: ScratchContainer;
  exitCode?: number;
  reported?: string;
};

type Options = { readonly namespace: string; readonly images: Readonly<Record<string, ContainerPlan["image"]>> };

export async function startScratchKubelet(api: KubernetesApi, { namespace, images }: Options): Promise<ScratchKubelet> {
  const stack = new AsyncDisposableStack();
  const { path: home } = stack.use(await temporaryDirectory());
  const admitted = new Map<string, Admitted>();
  const started: ScratchKubelet["started"][number][] = [];
  const connections: ScratchKubelet["connections"][number][] = [];
  let forwards = 0;
  const list = async <T>(path: string): Promise<T[]> => ((await api.admin("GET", path)) as { items: T[] }).items;
  const policies = async () => await list<Policy>(`/apis/networking.k8s.io/v1/namespaces/${namespace}/networkpolicies`);
  const live = (): Admitted[] => [...admitted.values()].filter((each) => each.container && each.exitCode === undefined);

  const secret: ContainerPlan["secret"] = async (name) => {
    const { data } = (await api.admin("GET", `/api/v1/namespaces/${namespace}/secrets/${name}`).catch(() => {
      throw new Error(`secret "${name}" not found`);
    })) as { data: Record<string, string> };
    return Object.fromEntries(
      Object.entries(data).map(([key, value]) => [key, Buffer.from(value, "base64").toString()]),
    );
  };

  async function carry(from: Admitted, near: Socket): Promise<void> {
    const [ip = "", port] = String(await once(near, "data")).split(/\s/u);
    const to = { ip, port: Number(port), pod: live().find((each) => each.ip === ip) };
    const isForbidden = !permits(await policies(), from, to);
    connections.push({ port: to.port, isForbidden });
    if (isForbidden && kubelet.plugin === "drops") return;
    if (isForbidden && kubelet.plugin === "rejects") return void near.destroy();
    if (to.pod === undefined) {
      near.write("\n");
      return void pipeline(near, connect(to.port, "127.0.0.1"), near, () => {});
    }
    const far = connect(join(to.pod.directory, "runtime.sock"));
    far.write(`CONNECT ${ip}:${port} HTTP/1.1\r\nhost: pod\r\n\r\n`);
    pipeline(near, far, near, () => {});
  }

  async function admit(pod: Pod): Promise<Admitted> {
    const { name } = pod.metadata;
    const number = admitted.size + 1;
    const directory = join(home, String(number));
    const entry: Admitted = {
      pod,
      ip: `${POD_NETWORK}.${number}`,
      directory,
      log: [],
      events: new EventEmitter(),
      routes: new Set(),
    };
    admitted.set(name, entry);
    const target = { kind: "Node", name: HOST };
    await api.admin("POST", pathOf({ namespace }, "pods", name, "binding"), { metadata: { name }, target });
    const image = images[pod.spec.containers[0]?.image ?? ""];
    if (image === undefined) return await hold(entry, "ImagePullBackOff", "Back-off pulling image");
    await mkdir(directory);
    const way = createServer(
      (near) =>
        void carry(
          entry,
          near.on("error", () => {}),
        ).catch(() => near.destroy()),
    );
    await once(way.listen(join(directory, "out.sock")), "listening");
    stack.defer(() => void way.close());
    const onLine = (text: string): void => {
      entry.log.push({ at: new Date(), text });
      entry.events.emit("line");
    };
    started.push({ pod, policies: (await policies()).map(({ metadata }) => metadata.name) });
    try {
      entry.container = await startScratchContainer({ spec: pod.spec, directory, image, secret, onLine });
    } catch (error) {
      return await hold(entry, "CreateContainerConfigError", (error as Error).message);
    }
    void entry.container.exited.then((code) => {
      entry.exitCode = code;
      return entry.events.emit("exit");
    });
    return entry;
  }

  async function hold(entry: Admitted, reason: string, message: string): Promise<Admitted> {
    await report(entry, "Pending", { waiting: { reason, message } });
    return entry;
  }

  async function report(entry: Admitted, phase: string, state: object): Promise<void> {
    if (entry.reported === phase) return;
    const [{ name, image } = { name: "" }] = entry.pod.spec.containers;
    const containerStatuses = [{ name, image, imageID: "", ready: phase === "Running", restartCount: 0, state }];
    const status = { phase, podIP: entry.ip, containerStatuses };
    await api.admin("PATCH", pathOf({ namespace }, "pods", entry.pod.metadata.name, "status"), { status });
    entry.reported = phase;
  }

  /** Every address of the network exists in every Pod, whatever the policies say. */
  async function addRoutes(entry: Admitted): Promise<void> {
    const ofPods = live().flatMap(({ ip, pod }) =>
      ip === entry.ip
        ? []
        : (pod.spec.containers[0]?.ports ?? []).map(({ containerPort }) => `/${ip}/${containerPort}`),
    );
    const ofTest = [...kubelet.outside].flatMap((port) => [`/${OUTSIDE_IP}/${port}`, `/127.0.0.1/${port}`]);
    for (const path of [...ofPods, ...ofTest].filter((each) => !entry.routes.has(each))) {
      await once(get({ socketPath: join(entry.directory, "runtime.sock"), path, agent: false }), "response");
      entry.routes.add(path);
    }
  }

  async function reconcile(pod: Pod): Promise<void> {
    const { name } = pod.metadata;
    const entry = admitted.get(name) ?? (isTerminating(pod) ? undefined : await admit(pod));
    if (isTerminating(pod)) {
      await entry?.container?.kill();
      await api.admin("DELETE", pathOf({ namespace }, "pods", name), { gracePeriodSeconds: 0 });
    } else if (entry?.exitCode !== undefined) {
      const [phase, reason] = entry.exitCode === 0 ? ["Succeeded", "Completed"] : ["Failed", "Error"];
      await report(entry, phase, { terminated: { exitCode: entry.exitCode, reason } });
    } else if (entry?.container !== undefined) {
      for (const each of live()) await addRoutes(each);
      await report(entry, "Running", { running: {} });
    }
  }

  const entryOf = ({ url = "" }: IncomingMessage) => admitted.get(url.split(/[/?]/u)[3] ?? "");
  const { certFile, keyFile } = await (await createCertificateAuthority(join(home, "tls"), "kubelet")).issue("kubelet");
  const server = createHttpsServer({ cert: await readFile(certFile), key: await readFile(keyFile) })
    .on("request", (request, response) => followLog(entryOf(request), request, response))
    .on("upgrade", (request, stream) => {
      if (request.url?.startsWith("/portForward/") === true) forwards += 1;
      handOver(entryOf(request), request, stream);
    });
  await once(server.listen(0, "127.0.0.1"), "listening");
  stack.defer(() => server.close().closeAllConnections());
  await registerHost(api, HOST, (server.address() as AddressInfo).port);

  const stopping = new AbortController();
  const kubelet: ScratchKubelet = {
    plugin: "rejects",
    outside: new Set(),
    started,
    connections,
    forwards: () => forwards,
    running: () => live().map(({ pod }) => pod.metadata.name),
    [Symbol.asyncDispose]: async () => {
      stopping.abort();
      await loop;
      for (const { container } of admitted.values()) await container?.kill();
      await stack.disposeAsync();
    },
  };
  // A round fails while the API server is unavailable, or when a Pod goes in the middle of it.
  const loop = (async () => {
    while (!stopping.signal.aborted) {
      for (const pod of await list<Pod>(pathOf({ namespace }, "pods")).catch(() => []))
        await reconcile(pod).catch(() => {});
      await delay(200);
    }
  })();
  return kubelet;
}

function followLog(entry: Admitted | undefined, { url = "" }: IncomingMessage, response: ServerResponse): void {
  if (entry === undefined || !url.startsWith("/containerLogs/")) return void response.writeHead(404).end();
  const since = new Date(new URL(url, "https://kubelet").searchParams.get("sinceTime") ?? 0);
  let sent = 0;
  const send = (): void => {
    for (const { at, text } of entry.log.slice(sent)) if (at >= since) response.write(`${at.toISOString()} ${text}\n`);
    sent = entry.log.length;
  };
  response.writeHead(200).flushHeaders();
  send();
  if (entry.exitCode !== undefined) return void response.end();
  entry.events.on("line", send).once("exit", () => response.end());
  response.on("close", () => entry.events.off("line", send));
}

/** As a real kubelet does, it leaves `exec` and `portforward` to the container's runtime. */
function handOver(entry: Admitted | undefined, { url, headers }: IncomingMessage, stream: Duplex): void {
  if (entry === undefined) return void stream.destroy();
  const runtime = connect(join(entry.directory, "runtime.sock"));
  const lines = Object.entries(headers).map(([name, value]) => `${name}: ${String(value)}\r\n`);
  runtime.write(`GET ${url} HTTP/1.1\r\n${lines.join("")}\r\n`);
  pipeline(stream, runtime, stream, () => {});
}

type Rule = { from?: V1NetworkPolicyPeer[]; to?: V1NetworkPolicyPeer[]; ports?: V1NetworkPolicyPort[] };
type Policy = {
  readonly metadata: { readonly name: string };
  readonly spec: { podSelector: V1LabelSelector; policyTypes: string[]; ingress?: Rule[]; egress?: Rule[] };
};
type End = { readonly ip: string; readonly pod: Admitted | undefined };

/** Knows `matchLabels`, pods of this namespace, single addresses and numbered ports. */
function permits(policies: readonly Policy[], from: Admitted, to: End & { readonly port: number }): boolean {
  const selects = ({ matchLabels = {} }: V1LabelSelector, { pod }: Admitted): boolean =>
    Object.entries(matchLabels).every(([key, value]) => pod.metadata.labels?.[key] === value);
  const names = ({ ipBlock, podSelector, namespaceSelector }: V1NetworkPolicyPeer, { ip, pod }: End): boolean =>
    podSelector === undefined
      ? ipBlock?.cidr === `${ip}/32`
      : namespaceSelector === undefined && pod !== undefined && selects(podSelector, pod);
  const lets = (own: Admitted, type: "Ingress" | "Egress", other: End): boolean => {
    const covering = policies.filter(({ spec }) => spec.policyTypes.includes(type) && selects(spec.podSelector, own));
    const rules = covering.flatMap(({ spec }) => (type === "Egress" ? spec.egress : spec.ingress) ?? []);
    const fits = (rule: Rule): boolean =>
      ((rule.to ?? rule.from)?.some((peer) => names(peer, other)) ?? true) &&
      (rule.ports?.some(({ port }) => port === to.port) ?? true);
    return covering.length === 0 || rules.some(fits);
  };
  return lets(from, "Egress", to) && (to.pod === undefined || lets(to.pod, "Ingress", { ip: from.ip, pod: from }));
}
