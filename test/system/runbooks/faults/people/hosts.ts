import type { Change } from "../../../../../src/runbook-test/change.ts";
import type { InProcessCluster } from "../../../../../src/runbook-test/environment/simulated-cluster.ts";
import { nodeOf, type NodeState } from "../../../../../src/sandbox/vault/state.ts";
import { isOlderVersion } from "../../../../../src/vocabulary/version.ts";
import { isOpen } from "../truth.ts";

/** Commands that name their node, so that what a screen prints says exactly what it does. */
export const SITE = {
  raftPath: "/data/{node}",
  commands: {
    start: ["ssh {node} systemctl start openbao"],
    stop: ["ssh {node} systemctl stop openbao"],
    restart: ["ssh {node} systemctl restart openbao"],
    install: ["ssh {node} apt-get install openbao={version}"],
  },
};

const PATTERNS = {
  start: /ssh (?<node>\S+) systemctl start/gu,
  stop: /ssh (?<node>\S+) systemctl stop/gu,
  restart: /ssh (?<node>\S+) systemctl restart/gu,
  install: /ssh (?<node>\S+) apt-get install openbao=(?<value>\S+)/gu,
  wipe: /cd (?:\/data\/)?(?<node>[\w-]+) && [^\n]*?mv vault\.db/gu,
  peers: /cd \/data\/(?<node>[\w-]+)\/raft && printf/gu,
  unseal:
    /operator unseal -address=(?:https:\/\/)?(?<node>[\w-]+)|kubectl exec [^\n]*?(?<node>vault-\d)[^\n]* operator unseal/gu,
  init: /operator init -address=https:\/\/(?<node>[\w-]+)/gu,
  restore: /snapshot restore -force -address=https:\/\/(?<node>[\w-]+)/gu,
  recreate: /kubectl delete pod (?<node>\S+)/gu,
  scale: /kubectl scale [^\n]*--replicas=(?<value>\d+)/gu,
  image: /image\.tag=(?<value>[\d.]+)|kubectl (?:patch|set image) [^\n]*openbao:(?<value>[\d.]+)/gu,
};

export type Order = { readonly verb: keyof typeof PATTERNS; readonly node: string; readonly value: string };

/** The simulated machines. They carry out printed commands, and know which version has written which data. */
export class Hosts {
  readonly #cluster: InProcessCluster;
  readonly #installed = new Map<string, string>();
  readonly #wiped = new Set<string>();
  readonly #withPeers = new Set<string>();
  /** The newest version that has been active, under "", and that has been unsealed on each node. */
  readonly #newest = new Map<string, string>();

  constructor(cluster: InProcessCluster) {
    this.#cluster = cluster;
  }

  /** What the commands do, in their order. A placeholder stands for every node. */
  ordersIn(commands: readonly string[]): readonly Order[] {
    const names = this.#cluster.state.nodes.map(({ name }) => name);
    return Object.entries(PATTERNS)
      .flatMap(([verb, pattern]) => [...commands.join("\n").matchAll(pattern)].map((match) => ({ verb, match })))
      .toSorted((left, right) => left.match.index - right.match.index)
      .flatMap(({ verb, match: { groups: { node = "", value = "" } = {} } }) =>
        (/^[A-Z]/u.test(node) ? names : [node]).map((each) => ({ verb, node: each, value }) as Order),
      );
  }

  /** Call this whenever time has passed. An empty node joins through `retry_join`. */
  async update(): Promise<void> {
    const { state } = this.#cluster;
    this.#cluster.now();
    for (const node of state.nodes) {
      if (node.running && !node.initialized && state.leader !== undefined) await this.#change({ join: [node.name] });
      const keys = [...(isOpen(node) ? [node.name] : []), ...(state.leader === node.name ? [""] : [])];
      for (const key of keys)
        if (!isOlderVersion(node.version, this.#newest.get(key))) this.#newest.set(key, node.version);
    }
  }

  /** The nodes that these orders would start or unseal with an older version than their data needs. */
  outdatedBy(orders: readonly Order[]): readonly string[] {
    return orders.flatMap(({ verb, node: name }, index) => {
      if (verb !== "start" && verb !== "restart" && verb !== "unseal") return [];
      const node = nodeOf(this.#cluster.state, name);
      if (verb === "unseal" ? isOpen(node) : verb === "start" && node.running) return [];
      const before = orders.slice(0, index).filter((order) => order.node === name);
      const version = before.findLast((order) => order.verb === "install")?.value ?? this.#installed.get(name);
      const isEmpty = !node.initialized || this.#wiped.has(name) || before.some((order) => order.verb === "wipe");
      const needed = isEmpty && this.#cluster.state.leader === undefined ? [] : isEmpty ? [""] : ["", name];
      return needed.some((key) => isOlderVersion(version ?? node.version, this.#newest.get(key))) ? name : [];
    });
  }

  // oxlint-disable-next-line complexity -- one case a command
  async carryOut({ verb, node: name, value }: Order): Promise<void> {
    if (verb === "scale") return await this.#change({ kubernetes: { replicas: Number(value) } });
    if (verb === "image") return await this.#change({ kubernetes: { version: value } });
    const node = nodeOf(this.#cluster.state, name);
    const isListening = node.running && !node.frozen;
    switch (verb) {
      case "stop":
        return await this.#change({ stop: [name] });
      case "start":
        return node.running ? undefined : await this.#start(node);
      case "restart":
        return await this.#start(node);
      case "install":
        return void this.#installed.set(name, value);
      case "wipe":
        return node.running ? undefined : void this.#wiped.add(name);
      case "peers":
        return void this.#withPeers.add(name);
      case "recreate":
        return await this.#change({ kubernetes: { recreate: [name] } });
      case "unseal":
        return isListening && node.initialized ? await this.#change({ unseal: [name] }) : undefined;
      case "init":
        if (isListening && !node.initialized) this.#newest.delete("");
        return isListening ? await this.#change({ initialize: [name] }) : undefined;
      default:
        return isListening && isOpen(node) ? await this.#change({ restore: [name] }) : undefined;
    }
  }

  async #start(node: NodeState): Promise<void> {
    const { name } = node;
    await this.#change({ stop: [name] });
    node.version = this.#installed.get(name) ?? node.version;
    this.#installed.delete(name);
    if (this.#wiped.has(name)) this.#newest.delete(name);
    if (this.#withPeers.delete(name)) return await this.#change({ recover: [name] });
    await this.#change(this.#wiped.delete(name) ? { empty: [name] } : { start: [name] });
  }

  /** A command that the cluster's state does not allow fails, as it would in a shell. */
  async #change(change: Change): Promise<void> {
    await this.#cluster.change(change).catch(() => undefined);
  }
}
