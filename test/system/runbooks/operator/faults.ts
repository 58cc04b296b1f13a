import { existsSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { createApiClient } from "../../../../src/demo/openbao/api-client.ts";
import type { OpenBaoCluster, OpenBaoNode } from "../../../../src/demo/openbao/openbao.ts";
import { dataDirectory } from "../../../../src/demo/openbao/server-config.ts";
import { othersThan } from "../drills/raft-of.ts";
import { DESTRUCTIVE, type Fault, type FaultKind, type Scenario } from "./scenario.ts";
import type { Transcript } from "./transcript.ts";

/** What a person can find out on the hosts, and the repairs for which sealwatch can have no command. */
export type GroundTruth = {
  readonly hasData: (node: OpenBaoNode) => Promise<boolean>;
  readonly kmsWorks: () => boolean;
  /** `repairKms` and `repairNetwork` return whether there was something to repair. */
  readonly repairKms: () => Promise<boolean>;
  readonly repairNetwork: (nodes: readonly OpenBaoNode[]) => boolean;
  /** Powers off those of the given nodes whose machine is broken. */
  readonly powerOffBroken: (nodes: readonly OpenBaoNode[]) => Promise<void>;
};

export type Faults = GroundTruth & {
  /** The leader at the start, then the standbys. */
  readonly nodes: readonly OpenBaoNode[];
  /**
   * Injects the faults that are due, and returns whether there were any. The first call with `before` precedes the run.
   */
  readonly inject: (moment: Fault["moment"], named?: readonly OpenBaoNode[]) => Promise<boolean>;
  /** For a cluster that has recovered before all faults were due. Returns whether any were left. */
  readonly injectRest: () => Promise<boolean>;
  /** For an outage that has spoiled a node's data. */
  readonly markBroken: (node: OpenBaoNode) => void;
};

/** Autopilot calls a silent node healthy for this long. With a much lower threshold, healthy standbys flap. */
const LAST_CONTACT_MS = 10_000;

export async function prepareFaults(
  scenario: Scenario,
  cluster: OpenBaoCluster,
  kms: OpenBaoCluster | undefined,
  transcript: Transcript,
): Promise<Faults> {
  const api = await createApiClient(cluster.caFile);
  const leader = await cluster.activeNode();
  const nodes = [leader, ...othersThan(cluster, leader)];
  const pending = new Set(scenario.faults);
  const [lost, removed, cut] = [new Set<OpenBaoNode>(), new Set<OpenBaoNode>(), new Set<OpenBaoNode>()];
  const broken = new Set<OpenBaoNode>();
  let isKmsSealed = false;
  let task = -1;

  const request = async ({ address }: OpenBaoNode, method: string, path: string, body?: unknown): Promise<number> =>
    (await api({ address, method, path, body, token: cluster.rootToken, timeoutMs: 3000 }).catch(() => undefined))
      ?.statusCode ?? 0;
  const isUnsealed = async (node: OpenBaoNode): Promise<boolean> =>
    [200, 429].includes(await request(node, "GET", "sys/health"));

  // The marker file moves with the raft data. A node that has rejoined gets a new marker.
  const markerOf = (node: OpenBaoNode): string => join(dataDirectory(node.directory), "raft/has-data");
  const hasData = async (node: OpenBaoNode): Promise<boolean> => {
    if (!existsSync(dirname(markerOf(node))) && (await isUnsealed(node))) return true;
    if (existsSync(markerOf(node))) return !lost.has(node);
    if (!(await isUnsealed(node))) return false;
    await writeFile(markerOf(node), "");
    lost.delete(node);
    removed.delete(node);
    return true;
  };

  const restart = async (node: OpenBaoNode): Promise<void> => {
    await node.kill();
    await node.start().catch(() => transcript.add(`${node.name} exits at its start`));
  };

  /** Returns false if the cluster's state does not allow the fault. */
  const apply = async (kind: FaultKind, node: OpenBaoNode): Promise<boolean> => {
    const intact = await Promise.all(
      nodes.map(async (each) => (await hasData(each)) && !removed.has(each) && each !== node),
    );
    if (DESTRUCTIVE.includes(kind) && !intact.includes(true)) return false;
    switch (kind) {
      case "seal":
        return (await isUnsealed(node)) && (await request(node, "PUT", "sys/seal")) === 204;
      case "remove":
        for (const other of othersThan(cluster, node))
          if (
            !removed.has(node) &&
            (await request(other, "POST", "sys/storage/raft/remove-peer", { server_id: node.name })) === 204
          )
            removed.add(node);
        return removed.has(node);
      case "kill":
        await node.kill();
        break;
      case "restart":
        await restart(node);
        break;
      case "freeze":
        if (node.pid === undefined) await restart(node);
        if (node.pid === undefined) return false;
        node.suspend();
        break;
      case "empty":
        await node.kill();
        await node.removeData();
        if (task > 0) await restart(node);
        break;
      case "damage":
        await node.kill();
        await writeFile(join(dataDirectory(node.directory), "vault.db"), Buffer.alloc(65_536, "damaged"), {
          mode: 0o600,
        });
        lost.add(node);
        break;
      case "seal-kms":
        await kms?.nodes[0]?.seal();
        isKmsSealed = true;
        break;
      case "cut":
      case "break":
        node.link?.cut();
        (kind === "cut" ? cut : broken).add(node);
        await delay(LAST_CONTACT_MS);
    }
    return true;
  };

  /** The run may end after this task, so later faults must come now. An upgrade has a task for each node. */
  const mayBeLastTask = async (named: readonly OpenBaoNode[], hasStarted: boolean): Promise<boolean> => {
    if (scenario.runbook === "upgrade" || (hasStarted && scenario.seal === "shamir")) return false;
    const isBack = async (node: OpenBaoNode) =>
      named.includes(node) || kms !== undefined ? node.pid !== undefined : await isUnsealed(node);
    return (await Promise.all(nodes.map(isBack))).every(Boolean);
  };

  const injectAll = async (due: readonly Fault[], named: readonly OpenBaoNode[]): Promise<boolean> => {
    for (const fault of due) {
      pending.delete(fault);
      const node =
        (fault.node === "bystander" ? othersThan(cluster, leader, ...named)[0] : nodes[fault.node]) ?? leader;
      const isApplied = await apply(fault.kind, node);
      if (!isApplied) await node.kill();
      transcript.add(
        `FAULT ${isApplied ? fault.kind : `${fault.kind} is impossible now, so kill`} ${fault.kind === "seal-kms" ? "" : node.name}`,
      );
    }
    return due.length > 0;
  };

  await Promise.all(nodes.map(hasData));
  let pidsBefore: readonly (number | undefined)[] = [];
  return {
    nodes,
    hasData,
    injectRest: async () => await injectAll([...pending], []),
    inject: async (moment, named = []) => {
      if (moment === "before") {
        task++;
        pidsBefore = nodes.map(({ pid }) => pid);
      }
      if (pending.size === 0) return false;
      const hasStarted = named.some(({ pid }) => !pidsBefore.includes(pid));
      const isLastChance = moment === "after" && (await mayBeLastTask(named, hasStarted));
      const due = [...pending].filter(
        (fault) =>
          isLastChance || (fault.task <= task && (task === 0 || moment === "after" || fault.moment === moment)),
      );
      return await injectAll(due, named);
    },
    kmsWorks: () => !isKmsSealed,
    repairKms: async () => {
      const server = kms?.nodes[0];
      if (!isKmsSealed || server === undefined) return false;
      // OpenBao sometimes exits when it is sealed.
      if (server.pid === undefined) await server.start();
      await server.unseal();
      await kms?.activeNode();
      isKmsSealed = false;
      transcript.add("REPAIR the transit server is unsealed");
      return true;
    },
    repairNetwork: (checked) => {
      const found = checked.filter((node) => cut.has(node));
      for (const node of found) {
        node.link?.reconnect();
        cut.delete(node);
        transcript.add(`REPAIR the raft link of ${node.name}`);
      }
      return found.length > 0;
    },
    markBroken: (node) => void broken.add(node),
    powerOffBroken: async (checked) => {
      for (const node of checked.filter((each) => broken.delete(each))) {
        await apply("damage", node);
        node.link?.reconnect();
        transcript.add(`POWER OFF ${node.name}`);
      }
    },
  };
}
