import { expect, it } from "@jest/globals";
import type { OpenBaoCluster } from "../../../../src/demo/openbao/openbao.ts";
import { startHaproxy } from "../../../support/haproxy.ts";
import { describeOnBoth } from "../../../support/real.ts";
import { reconfigure } from "../../deployments/real.ts";
import { autoUnsealOf, startKms } from "./auto-unsealed.ts";
import {
  answeredBy,
  approvedBy,
  runDrill,
  doneBy,
  type StepContext,
  type StepHandler,
  type Script,
  skippedBy,
} from "./run-drill.ts";
import { startDrill, type DrillFixture } from "./drill-fixture.ts";
import { prepareLogin, startIntruder } from "./intruder.ts";
import { endDrill } from "./record.ts";
import { listTokensOf, LISTS } from "./revocation-list.ts";
import { closedByHand, sealedByTwo } from "./sealed-by-two.ts";

/** This timeout is passed to each test, because `describeWith` sets the default timeout. */
const PATIENCE_MS = 240_000;

/** What people do when the run asks for a node: somebody restarts it, or the holders enter their shares there. */
const unsealRequestedNode: StepHandler = async ({ fixture: { cluster }, loaded: { run } }: StepContext) => {
  const instruction = run.status === "open" && run.phase.name === "manual" ? run.phase.text : "";
  const node = cluster.nodes.find(({ name }) => instruction.includes(`\`${name}\``));
  if (node === undefined) throw new Error(`no node is named: ${instruction}`);
  const { body } = await cluster.call(node, "GET", "sys/seal-status").catch(() => ({ body: undefined }));
  const { type = "" } = (body ?? {}) as { readonly type?: string };
  if (type !== "shamir") await node.kill();
  // OpenBao 2.7.2 sometimes exits when it is sealed.
  if (node.pid === undefined) await node.start();
  await node.unseal();
};

const OPENED: Script = {
  findings: doneBy("alice"),
  cut_off: doneBy("alice"),
  "first.shares": unsealRequestedNode,
  "first.start": unsealRequestedNode,
  "rest.open": unsealRequestedNode,
  by_hand: doneBy("alice"),
  credentials: doneBy("alice"),
  let_in: doneBy("alice"),
};

describeOnBoth(["vault", "openbao", "openssl"], "reopen-after-seal on real clusters", (product) => {
  it(
    "with Shamir: a majority is unsealed, stolen tokens and logins are revoked, the key is rotated, and then the last node is opened",
    async () => {
      await using fixture = await startDrill({ product, nodes: 3 }, LISTS);
      const { cluster } = fixture;
      const logIn = await prepareLogin(cluster);
      await using attacker = await startIntruder(cluster);
      await using contractor = await startIntruder(cluster, (await logIn()).token);
      await using bystander = await startIntruder(cluster);
      await attacker.getsFrom();
      await listTokensOf(fixture, attacker);
      const before = await termOf(cluster);
      await sealAll(fixture);
      await bystander.getsNothing();

      const carried = await runDrill(
        fixture,
        { command: "runbook reopen-after-seal prod" },
        {
          ...OPENED,
          storage: answeredBy("alice", "yes"),
          which_list: async (moment) => {
            // The stolen token works again, because a seal revokes nothing. That is why this step is urgent.
            await attacker.getsFrom(await cluster.activeNode());
            await answeredBy("alice", "leaked-ci")(moment);
          },
          prefix: answeredBy("alice", "auth/userpass/login/contractor"),
          revoke_list: approvedBy("bob", "carol"),
          revoke_prefix: approvedBy("bob", "carol"),
          by_hand: async (moment) => {
            await attacker.getsNothing();
            await contractor.getsNothing();
            await doneBy("alice")(moment);
          },
          rotate: approvedBy("carol"),
        },
      );

      expect(carried.ended.run).toMatchObject({ status: "finished", result: "resolved" });
      await attacker.getsNothing();
      await contractor.getsNothing();
      await bystander.getsFrom();
      expect(await termOf(cluster)).toBe(before + 1);
      await endDrill(fixture, carried, {
        name: "reopen-after-seal-shamir",
        fault:
          "all three nodes sealed on purpose; one token of a list and one user's logins were stolen; storage was in reach",
        cluster: "3 nodes, Shamir 2 of 3",
        begun: "/vault runbook reopen-after-seal prod",
        verified:
          "both are refused on every node, another client reads on every node, sys/key-status tells the next term",
      });
    },
    PATIENCE_MS,
  );
});

describeOnBoth(["vault", "openbao", "haproxy", "openssl"], "reopen-after-seal behind a load balancer", (product) => {
  it(
    "does not end as resolved until the clients' address works again",
    async () => {
      await using fixture = await startDrill({ product, nodes: 1 });
      await using haproxy = await startHaproxy(fixture.cluster.nodes, "active-only");
      await reconfigure(fixture, { clients: { address: haproxy.address } });
      await fixture.cluster.nodes[0]?.seal();
      await haproxy.stop();
      const reopen = async (letIn: () => Promise<void>) => {
        const { ended } = await runDrill(
          fixture,
          { command: "runbook reopen-after-seal prod" },
          {
            ...OPENED,
            storage: answeredBy("alice", "no"),
            which_list: answeredBy("alice", "none"),
            prefix: answeredBy("alice", "none"),
            let_in: async (moment) => {
              await letIn();
              await doneBy("alice")(moment);
            },
          },
        );
        return ended.run;
      };

      expect(await reopen(async () => {})).toMatchObject({ status: "finished", result: "stopped" });
      expect(await reopen(async () => await haproxy.restart())).toMatchObject({ result: "resolved" });
    },
    2 * PATIENCE_MS,
  );
});

describeOnBoth(
  ["vault", "openbao", "openssl"],
  "reopen-after-seal on real clusters that unseal themselves",
  (product) => {
    it(
      "with auto-unseal: nodes are restarted one by one, and what no list names is revoked by hand",
      async () => {
        await using kms = await startKms(product);
        await using fixture = await startDrill({ product, nodes: 3, seal: autoUnsealOf(kms) });
        const { cluster } = fixture;
        await using attacker = await startIntruder(cluster);
        await attacker.getsFrom();
        await sealAll(fixture);

        const carried = await runDrill(
          fixture,
          { command: "runbook reopen-after-seal prod" },
          {
            ...OPENED,
            storage: answeredBy("alice", "no"),
            which_list: answeredBy("alice", "none"),
            prefix: answeredBy("alice", "none"),
            by_hand: async (moment) => {
              const { accessor } = attacker;
              await cluster.call(await cluster.activeNode(), "POST", "auth/token/revoke-accessor", { accessor });
              await attacker.getsNothing();
              await doneBy("alice")(moment);
            },
          },
        );

        expect(carried.ended.run).toMatchObject({ status: "finished", result: "resolved" });
        expect(carried.ended.run.gates).toEqual([]);
        await attacker.getsNothing();
        for (const node of cluster.nodes)
          expect((await cluster.call(node, "GET", "sys/seal-status")).body).toMatchObject({ sealed: false });
        await endDrill(fixture, carried, {
          name: "reopen-after-seal-auto-unseal",
          fault: "all three nodes sealed on purpose; a token was stolen that no list names",
          cluster: "3 nodes, auto-unseal",
          begun: "/vault runbook reopen-after-seal prod",
          verified: "every node's own sys/seal-status says unsealed, and the token is refused on every node",
        });
      },
      PATIENCE_MS,
    );
  },
);

/**
 * Runs emergency-seal first, so that the cluster was really sealed by people, and their run has released the cluster.
 */
async function sealAll(fixture: DrillFixture): Promise<void> {
  const { ended } = await runDrill(
    fixture,
    { command: "runbook emergency-seal prod" },
    {
      measure: answeredBy("alice", "seal everything"),
      reason: answeredBy("alice", "a token leaked"),
      seal_all: sealedByTwo,
      stop_open: closedByHand,
      silent: doneBy("alice"),
      "rounds[0].guard": skippedBy("alice", "the investigation knows enough"),
    },
  );
  expect(ended.run).toMatchObject({ status: "finished", result: "resolved" });
}

async function termOf(cluster: OpenBaoCluster): Promise<number> {
  const { body } = await cluster.call(await cluster.activeNode(), "GET", "sys/key-status");
  return (body as { readonly data: { readonly term: number } }).data.term;
}
