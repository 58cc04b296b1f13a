import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, it, jest } from "@jest/globals";
import { viewRun } from "../../../src/runs/engine/view.ts";
import { requireBinary } from "../../support/binaries.ts";
import { describeOnBoth } from "../../support/real.ts";
import { waitUntilSettled } from "../../support/settled.ts";
import { waitForRun, type StepContext, abortedBy, runDrill, doneBy, inSequence } from "./run-drill.ts";
import { startDrill } from "./drill-fixture.ts";
import { endDrill } from "./record.ts";
import { OFFERED, preparedBy, saidIn, startedNew, currentNode, unsealed, upgraded, VERSIONS } from "./upgrade-steps.ts";

jest.setTimeout(300_000);

describeOnBoth(
  ["vault", "vault-previous", "openbao", "openbao-previous", "openssl"],
  "upgrade on a real cluster, and wrong turns",
  (product) => {
    const { OLD, NEW } = VERSIONS[product];

    it("refuses an older version and a snapshot's name that is taken, and stops with the arithmetic when a second node is lost", async () => {
      await using fixture = await startDrill(
        {
          product,
          nodes: 3,
          seal: { type: "shamir", shares: 3, threshold: 2 },
          binary: requireBinary(`${product}-previous`),
        },
        OFFERED,
      );
      const { cluster, directory } = fixture;

      const older = await runDrill(
        fixture,
        { command: "runbook upgrade prod version=1.18.5 snapshot=a.snap stable=1s" },
        {},
      );
      expect(older.ended.run).toMatchObject({ result: "stopped" });
      expect(await saidIn(fixture, older)).toContain(`Do not install 1.18.5. A node runs ${OLD}, which is newer`);

      await writeFile(join(directory, "backups", "taken.snap"), "not a snapshot");
      const taken = await runDrill(
        fixture,
        { command: `runbook upgrade prod version=${NEW} snapshot=taken.snap stable=1s` },
        {
          ...preparedBy("alice"),
          snapshot: inSequence(
            preparedBy("alice")["snapshot"] ?? doneBy("alice"),
            abortedBy("alice", "another name is wanted"),
          ),
        },
      );
      expect(taken.ended.run).toMatchObject({ result: "aborted" });
      expect(await saidIn(fixture, taken)).toContain("there is a file of this name; choose another name");

      const leader = await cluster.activeNode();
      const worked: string[] = [];
      const stopped = await runDrill(
        fixture,
        { command: `runbook upgrade prod version=${NEW} snapshot=before.snap stable=1s` },
        {
          ...preparedBy("alice"),
          "rolling.swap": async (moment) => {
            const node = currentNode(moment);
            worked.push(node.name);
            await node.kill("SIGTERM");
            await cluster.nodes.find((other) => other !== node && other !== leader)?.kill();
          },
        },
      );
      const [first = ""] = worked;
      const lost = cluster.nodes.find(({ name }) => name !== first && name !== leader.name) ?? leader;
      expect(stopped.ended.run).toMatchObject({ result: "stopped" });
      expect(await saidIn(fixture, stopped)).toContain(
        `The cluster lost ${lost.name} during the upgrade of \`${first}\`: 3 voters, 1 healthy, 2 needed. It is down until 1 more voter is back.`,
      );

      // What it says to do: the one that was worked on first, then the lost one as it was; and again, to the end.
      await startedNew(product, cluster.node(first), []);
      await cluster.node(first).unseal();
      await lost.start();
      await lost.unseal();
      await waitUntilSettled(cluster);
      const touched: string[] = [];
      const finished = await runDrill(
        fixture,
        { command: `runbook upgrade prod version=${NEW} snapshot=again.snap stable=1s` },
        {
          ...preparedBy("alice"),
          "rolling.swap": upgraded(touched),
          "rolling.unseal": unsealed,
          "rolling.stop_leader": async (moment) => {
            await loseStandbyForAWhile(moment);
            await currentNode(moment).kill("SIGTERM");
          },
          "rolling.swap_leader": async (moment) => await startedNew(product, currentNode(moment), touched),
        },
      );

      expect(finished.ended.run).toMatchObject({ result: "resolved" });
      for (const node of cluster.nodes)
        expect((await cluster.call(node, "GET", "sys/health", undefined, "")).body).toMatchObject({
          version: NEW,
          sealed: false,
        });
      await endDrill(fixture, finished, {
        name: "upgrade-second-node-lost",
        fault: "a second node killed while the first was stopped for its upgrade",
        cluster: "3 nodes, Shamir 2 of 3",
        begun: "command /vault runbook upgrade, again after it had stopped",
        verified: `every node's own sys/health says ${NEW} and unsealed`,
      });
    });
  },
);

/** The order to stop the leader must go with the standby, and come back with it. */
async function loseStandbyForAWhile(moment: StepContext): Promise<void> {
  const { fixture, loaded } = moment;
  const leader = currentNode(moment);
  const standby = fixture.cluster.nodes.find((node) => node !== leader) ?? leader;
  const see = async (state: string): Promise<unknown> =>
    (
      await waitForRun(
        fixture,
        loaded.run.id,
        `has its order ${state}`,
        ({ run }) => viewRun(run).guard?.state === state,
      )
    ).run;

  await standby.kill();
  expect(await see("withdrawn")).toMatchObject({
    phase: { commands: [], text: expect.stringContaining(`Do not stop ${leader.name}: prod would have no quorum`) },
  });
  await standby.start();
  await standby.unseal();
  expect(await see("shown")).toMatchObject({ phase: { commands: [expect.stringContaining("systemctl stop")] } });
}
