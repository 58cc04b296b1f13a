import { afterAll, beforeAll, expect, it } from "@jest/globals";
import { createPollCluster } from "../../src/app/diagnose.ts";
import type { OpenBaoCluster, OpenBaoNode, ServerProduct } from "../../src/demo/openbao/openbao.ts";
import { waitFor } from "../../src/demo/wait-for.ts";
import { createDiagnosis } from "../../src/diagnosis/diagnosis.ts";
import type { Evaluation } from "../../src/diagnosis/evaluation/evaluate.ts";
import { createMemoryStore } from "../../src/runs/store/sqlite/open.ts";
import { createVaultCluster } from "../../src/vault/create-cluster.ts";
import { openBaoForTest } from "../support/openbao.ts";
import { describeWith } from "../support/real.ts";
import { blockTakeovers } from "../system/outages/audit-pipes.ts";
import { leaveStandbysWithoutKey } from "../system/outages/cut-rotation.ts";
import { restart } from "../system/outages/operator.ts";

/**
 * A removed HashiCorp Vault node reports its removal and serves nothing. An OpenBao node keeps running with its old
 * data.
 */
const REMOVED: Readonly<Record<ServerProduct, string>> = { vault: "removed-node", openbao: "stale-node" };

describeWith(["vault", "openssl"], "a real HashiCorp Vault", () => testIncidents("vault"));
describeWith(["openbao", "openssl"], "a real OpenBao", () => testIncidents("openbao"));

type Poll = () => Promise<Evaluation>;

function testIncidents(product: ServerProduct): void {
  let servers: OpenBaoCluster;
  let poll: Poll;
  const started = new AsyncDisposableStack();

  const watch = (addressOf: (node: OpenBaoNode) => string): Poll => {
    const nodes = servers.nodes.map((node) => ({ name: node.name, address: addressOf(node) }));
    const config = { name: "prod", product: "auto", clusterId: undefined, nodes, token: { env: "TOKEN" } } as const;
    const cluster = started.adopt(
      createVaultCluster(
        { ...config, tls: { caFile: servers.caFile } },
        { identityMemory: createMemoryStore().identities, env: { TOKEN: servers.rootToken } },
      ),
      async ({ close }) => await close(),
    );
    const pollCluster = createPollCluster(createDiagnosis(), { now: () => Date.now() });
    return async () => await pollCluster(cluster, { signal: AbortSignal.timeout(30_000) });
  };

  beforeAll(async () => {
    servers = started.use(await openBaoForTest({ product, nodes: 3 }));
    poll = watch(({ address }) => address);
  });

  afterAll(async () => {
    await started.disposeAsync();
  });

  /** The problems that have an alert, each with its node. */
  const namesOf = ({ problems }: Evaluation): readonly string[] =>
    problems.flatMap(({ name, node, alert }) => (alert === undefined ? [] : [[name, node ?? ""].join(" ").trim()]));
  /**
   * Polls until these problems are found. On a busy machine the cluster may briefly lack a leader, which hides some
   * problems.
   */
  const untilThere = async (...wanted: readonly string[]): Promise<void> => {
    await waitFor(wanted.join(" and "), async () => {
      expect(namesOf(await poll())).toEqual(expect.arrayContaining([...wanted]));
      return true;
    });
  };
  const untilWell = async (): Promise<void> => {
    await waitFor("no problem", async () => {
      const evaluation = await poll();
      const isEvaluated = evaluation.unknown.every(({ name }) => name !== "quorum-at-risk");
      return isEvaluated && namesOf(evaluation).length === 0 ? true : undefined;
    });
  };
  const standbys = async (): Promise<readonly OpenBaoNode[]> => {
    const active = await servers.activeNode();
    return servers.nodes.filter(({ name }) => name !== active.name);
  };

  it("has no problem when it is well", async () => {
    await untilWell();
  });

  it("has a refusing node, and no stopped one, when a standby's address has the wrong scheme", async () => {
    const [standby] = await standbys();
    const pollWithoutTls = watch((node) => (node === standby ? node.address.replace("https:", "http:") : node.address));

    const evaluation = await pollWithoutTls();

    expect(namesOf(evaluation)).toEqual([`refusing-node ${standby?.name}`]);
    expect(evaluation.problems[0]?.detail).toContain("https");
  });

  it("has standbys without the leader's key after a rotation that was cut off, until each is restarted", async () => {
    await leaveStandbysWithoutKey(servers);
    const nodes = await standbys();

    const lacking = await waitFor("two standbys that are lost for that reason", async () => {
      const evaluation = await poll();
      const lost = evaluation.consequences.filter(({ name }) => name === "quorum-at-risk");
      return lost.length === 2 ? namesOf(evaluation) : undefined;
    });
    const writes = await Promise.all(
      nodes.map(async (node) => await servers.call(node, "PUT", "sys/policies/acl/passed-on", { policy: "# none" })),
    );
    for (const node of nodes) await restart(node);
    await untilWell();

    expect(lacking.toSorted()).toEqual(nodes.map(({ name }) => `missing-key ${name}`));
    for (const { statusCode } of writes) expect(statusCode).toBeGreaterThanOrEqual(500);
  });

  it("has a node that hangs while it takes over, and leads as soon as its audit device has a reader", async () => {
    const leader = await servers.activeNode();
    const unblock = await blockTakeovers(await standbys());

    await leader.kill();
    const hanging = await waitFor("a node that takes over", async () => {
      const { problems } = await poll();
      return problems.find(({ name }) => name === "hanging-takeover")?.node;
    });

    expect(hanging).not.toBe(leader.name);
    started.use(await unblock());
    await waitFor("a leader", async () => ((await poll()).leaderStatus.by === "itself" ? true : undefined));
    await leader.start();
    await leader.unseal();
    await untilWell();
  });

  it("has a removed node, which joins again with an empty data directory", async () => {
    const [node] = await standbys();
    if (node === undefined) throw new Error("a cluster of three has a standby");

    await servers.call(await servers.activeNode(), "PUT", "sys/storage/raft/remove-peer", { server_id: node.name });

    await untilThere(`${REMOVED[product]} ${node.name}`, "too-few-voters");
    await node.kill();
    await node.removeData();
    await node.start();
    await node.unseal();
    await untilWell();
  });
}
