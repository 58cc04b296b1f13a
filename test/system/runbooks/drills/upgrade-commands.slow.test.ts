import { mkdir, rm, symlink } from "node:fs/promises";
import { join } from "node:path";
import { expect, it, jest } from "@jest/globals";
import type { OpenBaoNode } from "../../../../src/demo/openbao/openbao.ts";
import { runLine, type Account } from "../../acceptance/quick-start-shell.ts";
import { requireBinary } from "../../../support/binaries.ts";
import { describeOnBoth } from "../../../support/real.ts";
import { answeredBy, runDrill, doneBy, type StepContext } from "./run-drill.ts";
import { startDrill } from "./drill-fixture.ts";
import { reconfigureFromInit } from "./from-init.ts";
import { commandsOf } from "./operator-shell.ts";
import { joined, versionsOf } from "./rollback-steps.ts";
import { OFFERED, startedNew, currentNode, unsealed, VERSIONS } from "./upgrade-steps.ts";

jest.setTimeout(500_000);

/**
 * The nodes are not systemd services and share one host. So these stubs only print their action, and the drill performs
 * it.
 */
const HOST = `systemctl() { echo "did $1"; }; flock() { echo "did move"; }; setcap() { :; }
install() { test -x "$3" && echo "did install"; }`;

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
        for (const binary of wrong === undefined ? [] : [undefined, wrong])
          expect((await effectsOf(moment, account, binary)).filter((effect) => effect !== "start")).toEqual([]);
        for (const effect of await effectsOf(moment, account, right)) {
          if (effect === "stop") await node.kill("SIGTERM");
          if (effect === "move") await node.removeData();
          if (effect === "install") node.useBinary(right);
          if (effect === "start") await node.start();
        }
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

/** Pastes all of a task's commands into a shell whose directory has this binary, or none. */
async function effectsOf(
  moment: StepContext,
  account: Account,
  binary: string | undefined,
): Promise<readonly string[]> {
  const { directory, cluster } = moment.fixture;
  const cwd = join(directory, "host");
  await rm(cwd, { recursive: true, force: true });
  await mkdir(join(cwd, "RAFT_PATH"), { recursive: true });
  if (binary !== undefined) await symlink(binary, join(cwd, cluster.product === "vault" ? "vault" : "bao"));
  const printed = await runLine(["set +e", HOST, ...commandsOf(moment), "true"].join("\n"), { ...account, cwd });
  return printed.match(/(?<=^did )\w+/gmu) ?? [];
}
