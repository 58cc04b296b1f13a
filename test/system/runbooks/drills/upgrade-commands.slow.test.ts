import { expect, it, jest } from "@jest/globals";
import type { OpenBaoNode } from "../../../../src/demo/openbao/openbao.ts";
import { runLine } from "../../acceptance/quick-start-shell.ts";
import { requireBinary } from "../../../support/binaries.ts";
import { describeOnBoth } from "../../../support/real.ts";
import { answeredBy, runDrill, doneBy, type StepContext } from "./run-drill.ts";
import { startDrill } from "./drill-fixture.ts";
import { reconfigureFromInit } from "./from-init.ts";
import { effectsOf, pasteOn } from "./host-commands.ts";
import { commandsOf } from "./operator-shell.ts";
import { joined, versionsOf } from "./rollback-steps.ts";
import { OFFERED, startedNew, currentNode, unsealed, VERSIONS } from "./upgrade-steps.ts";

jest.setTimeout(500_000);

describeOnBoth(
  ["vault", "vault-previous", "openbao", "openbao-previous", "openssl"],
  "the printed commands of upgrade and rollback-upgrade, with the configuration from init",
  (product) => {
    const { OLD, NEW } = VERSIONS[product];

    it("stop no node without the right binary, and reach the end with it", async () => {
      const [previous, next] = [requireBinary(`${product}-previous`), requireBinary(product)];
      await using fixture = await startDrill(
        { product, nodes: 3, seal: { type: "shamir", shares: 3, threshold: 2 }, binary: previous },
        OFFERED,
      );
      const { cluster } = fixture;
      const account = await reconfigureFromInit(fixture);
      const paste = async (moment: StepContext, node: OpenBaoNode, right: string, wrong?: string): Promise<void> => {
        const host = { fixture, account, commands: commandsOf(moment) };
        for (const binary of wrong === undefined ? [] : [undefined, wrong])
          expect((await effectsOf(host, binary)).filter((effect) => effect !== "start")).toEqual([]);
        await pasteOn(node, host, right);
      };

      const leader = await cluster.activeNode();
      const standby = cluster.nodes.find((node) => node !== leader) ?? leader;
      await standby.kill("SIGTERM");
      await startedNew(product, standby, []);
      await standby.unseal();
      const rollback = await runDrill(
        fixture,
        { command: `runbook rollback-upgrade prod ${leader.name} version=${OLD} snapshot=unused.snap` },
        {
          "standbys.replace": async (moment) => {
            await paste(moment, standby, previous, next);
            await joined(cluster, standby);
          },
          "standbys.unseal": async () => await standby.unseal(),
        },
      );
      expect([rollback.ended.run, await versionsOf(cluster)]).toMatchObject([{ result: "resolved" }, [OLD, OLD, OLD]]);

      const upgrade = await runDrill(
        fixture,
        { command: `runbook upgrade prod version=${NEW} stable=1s` },
        {
          own_snapshot: answeredBy("alice", "yes"),
          rehearsed: doneBy("alice"),
          saved_by_hand: async (moment) => {
            await runLine(commandsOf(moment).join("\n"), account);
            await doneBy("alice")(moment);
          },
          "rolling.swap": async (moment) => await paste(moment, currentNode(moment), next, previous),
          "rolling.stop_leader": async (moment) => await paste(moment, currentNode(moment), next, previous),
          "rolling.swap_leader": async (moment) => await paste(moment, currentNode(moment), next),
          "rolling.unseal": unsealed,
        },
      );
      expect([upgrade.ended.run, await versionsOf(cluster)]).toMatchObject([{ result: "resolved" }, [NEW, NEW, NEW]]);
      await runLine("sealwatch snapshot inspect before-upgrade-*.snap", account);
    });
  },
);
