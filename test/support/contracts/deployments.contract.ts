import { expect, it } from "@jest/globals";
import type { ServerProduct } from "../../../src/demo/openbao/openbao.ts";
import { eventually, watch } from "../../system/deployments/deployment.ts";
import type { Deployment, Shape, Watch } from "../../system/deployments/deployment.ts";
import { ROLE } from "../postgresql.ts";

type Subject = {
  /** Default: all. */
  readonly rows?: RegExp;
  readonly start: (shape: Shape) => Promise<Deployment>;
  /**
   * Asserts that `alert` is raised, or without `alert` that no alert is. Set only for subjects that have a Prometheus.
   */
  readonly expectAlert?: (watching: Watch, alert?: string) => Promise<void>;
};

type Row = Shape & {
  readonly name: string;
  readonly only?: ServerProduct;
  readonly play: (deployment: Deployment, subject: Subject) => Promise<void>;
};

/** Once it has started, a healthy cluster is healthy at every poll, whichever node a load balancer picks. */
async function expectQuiet(watching: Watch, { expectAlert }: Subject, nodes: number) {
  const once = async () => {
    const { code, server, status, failing, report, page } = await watching.poll();
    const quiet = { code: 0, server: [], status: [], failing: [], nodes };
    expect({ code, server, status, failing, nodes: report.nodes.length }).toEqual(quiet);
    expect(page).toContain(`sealwatch_cluster_reachable_nodes{vault_cluster="prod"} ${nodes}`);
  };
  await eventually("a quiet cluster", once);
  for (let poll = 0; poll < 3; poll++) await once();
  await expectAlert?.(watching);
  const { out } = await watching.terminal("status");
  return out.match(/Not checked: .*/gu) ?? [];
}

async function expectProblems(watching: Watch, ...wanted: string[]) {
  await eventually(wanted.join(", "), async () => {
    const { server, status } = await watching.poll();
    expect({ server, status }).toEqual({ server: wanted, status: wanted });
  });
  return (await watching.terminal("status")).out.replaceAll(/\s+/gu, " ");
}

const sharedStorage: Row["play"] = async (deployment, subject) => {
  await using watching = await watch(deployment);
  expect(await expectQuiet(watching, subject, 3)).toEqual([]);
  expect(await (await fetch(watching.app.address)).text()).not.toContain("Failure tolerance");

  await deployment.setStorage("slow");
  expect(await expectProblems(watching, "slow-storage")).toMatch(/(?:postgresql|consul): a write takes \d{3} ms/u);

  await deployment.setStorage("down");
  const said = await expectProblems(watching, "storage-down");
  expect(said).toContain("connection refused");
  expect(said).not.toContain(ROLE.password);
  await subject.expectAlert?.(watching, "VaultStorageDown");

  await deployment.setStorage("up");
  await eventually("a leader", async () => expect((await watching.poll()).code).toBe(0));
  for (const name of ["vault-1", "vault-2"]) await deployment.stop(name);
  await eventually("one node that leads alone", async () =>
    expect((await watching.poll()).status).toContain("no-standby vault-0"),
  );
};

const alone: Row["play"] = async (deployment, subject) => {
  await using watching = await watch(deployment);
  expect(await expectQuiet(watching, subject, 1)).toEqual([]);
  await deployment.seal("vault-0");
  await expectProblems(watching, "majority-sealed", "sealed-node vault-0");
};

const nonVoters: Row["play"] = async (deployment, subject) => {
  await using watching = await watch(deployment);
  await expectQuiet(watching, subject, 5);
  expect(await watching.scrape()).toContain('sealwatch_raft_margin{vault_cluster="prod"} 1');

  await deployment.seal("vault-1");
  const gone = ["vault-2", "vault-3", "vault-4"];
  for (const name of gone) await deployment.stop(name);
  const said = await expectProblems(
    watching,
    "majority-sealed",
    "sealed-node vault-1",
    ...gone.map((name) => `stopped-node ${name}`),
  );
  expect(said).toContain("1 more must be unsealed, of vault-1");

  await deployment.unseal("vault-1");
  await eventually("a leader", async () =>
    expect(await watching.scrape()).toContain('sealwatch_raft_margin{vault_cluster="prod"} 0'),
  );
};

const standby: Row["play"] = async (deployment, subject) => {
  await using watching = await watch(deployment, { nodes: [{ name: "entry", address: deployment.nodes[1]?.address }] });
  expect(await expectQuiet(watching, subject, 3)).toEqual([expect.stringContaining("the leader's own metrics")]);
  // A standby's own metrics report no leases, so sealwatch must not export that count.
  expect(await watching.scrape()).not.toMatch(/^sealwatch_leases\{/mu);
  await deployment.seal("vault-2");
  await expectProblems(watching, "sealed-node vault-2");
};

const balanced =
  (balancing: Parameters<Deployment["balance"]>[0]): Row["play"] =>
  async (deployment, subject) => {
    await using balancer = await deployment.balance(balancing);
    await using watching = await watch(deployment, { nodes: [{ name: "lb", address: balancer.address }] });
    expect(await expectQuiet(watching, subject, 3)).toEqual([]);
    expect(await watching.scrape()).toMatch(/^sealwatch_leases\{.* [1-9]\d*$/mu);
    expect(await watching.scrape()).toContain('sealwatch_node_up{vault_cluster="prod",vault_node="lb"} 1');

    await deployment.seal("vault-2");
    await expectProblems(watching, "sealed-node vault-2");
    await subject.expectAlert?.(watching, "VaultNodeSealed");
    await balancer.stop();
    await expectProblems(watching, "balancer-down lb", "sealed-node vault-2");
  };

const hidden: Row["play"] = async (deployment, subject) => {
  await using balancer = await deployment.balance("round-robin");
  await using watching = await watch(deployment, {
    nodes: [{ name: "lb", address: balancer.address }],
    expectedNodes: 1,
  });
  expect(await expectQuiet(watching, subject, 1)).toEqual([expect.stringContaining("the state of each node")]);

  await deployment.seal("vault-2");
  expect(await expectProblems(watching, "quorum-at-risk", "unheard-member")).not.toContain("lost-member");
  await deployment.stop("vault-0");
  // The load balancer may drop the last standby too, once that has lost its leader.
  const outage = expect.arrayContaining([expect.stringMatching(/^(?:unseen-leader|address-down lb)$/u)]);
  await eventually("an outage", async () =>
    expect(await watching.poll()).toMatchObject({ code: 1, server: outage, status: outage }),
  );
};

const withoutToken: Row["play"] = async (deployment) => {
  await using watching = await watch(deployment, {
    nodes: [{ name: "entry", address: deployment.nodes[1]?.address }],
    token: undefined,
  });
  await eventually("a cluster that serves", async () => {
    expect(await watching.poll()).toMatchObject({ code: 0, server: [], status: [] });
  });
  for (const name of ["vault-2", "vault-0"]) await deployment.stop(name);
  await eventually("an outage", async () => {
    expect(await watching.poll()).toMatchObject({ code: 1, server: ["unseen-leader"] });
  });
};

const ROWS: readonly Row[] = [
  { name: "HA on PostgreSQL", nodes: 3, storage: "postgresql", play: sharedStorage },
  { name: "HA on Consul", only: "vault", nodes: 3, storage: "consul", play: sharedStorage },
  { name: "one node, file", only: "vault", nodes: 1, storage: "file", play: alone },
  { name: "one node, raft", nodes: 1, play: alone },
  { name: "3 voters and 2 non-voters", only: "openbao", nodes: 5, nonVoters: 2, play: nonVoters },
  { name: "a standby's address", nodes: 3, play: standby },
  { name: "a standby's address and no token", nodes: 3, play: withoutToken },
  { name: "round robin by request", nodes: 3, play: balanced("round-robin") },
  { name: "round robin by connection", nodes: 3, tls: true, play: balanced("round-robin") },
  { name: "active only", nodes: 3, tls: true, play: balanced("active-only") },
  { name: "round robin with nodes that are not asked", nodes: 3, play: hidden },
];

/** The table of docs/reference/clusters.md. The simulator and the real servers must give the same results. */
export function describeDeployments(product: ServerProduct, subject: Subject): void {
  it.each(ROWS.filter(({ name, only = product }) => only === product && (subject.rows?.test(name) ?? true)))(
    "$name: quiet when healthy, and its fault is named",
    async (row) => {
      await using deployment = await subject.start(row);
      await row.play(deployment, subject);
    },
  );
}
