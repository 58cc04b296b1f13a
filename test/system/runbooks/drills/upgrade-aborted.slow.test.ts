import { cp } from "node:fs/promises";
import { expect, it, jest } from "@jest/globals";
import type { OpenBaoCluster, OpenBaoNode } from "../../../../src/demo/openbao/openbao.ts";
import { dataDirectory } from "../../../../src/demo/openbao/server-config.ts";
import { requireBinary } from "../../../support/binaries.ts";
import { describeOnBoth } from "../../../support/real.ts";
import { waitUntilSettled } from "../../../support/settled.ts";
import { startDrill } from "./drill-fixture.ts";
import { reconfigureFromInit } from "./from-init.ts";
import { pasteOn } from "./host-commands.ts";
import { standbysOf } from "./inspect.ts";
import { commandsOf } from "./operator-shell.ts";
import { RECOVERING } from "./recovering.ts";
import { versionsOf } from "./rollback-steps.ts";
import { abortedBy, answeredBy, doneBy, runDrill, skippedBy, waitForRun } from "./run-drill.ts";
import { problemsIn, statusOf } from "./status-of.ts";
import { currentNode, saidIn, startedNew, unsealed, upgraded, VERSIONS } from "./upgrade-steps.ts";

jest.setTimeout(500_000);

const SHAMIR = { type: "shamir", shares: 3, threshold: 2 } as const;

async function startAll(cluster: OpenBaoCluster): Promise<void> {
  await Promise.all(cluster.nodes.map(async (node) => await node.start()));
  await Promise.all(cluster.nodes.map(async (node) => await node.unseal()));
  await waitUntilSettled(cluster);
}

describeOnBoth(
  ["vault", "vault-previous", "openbao", "openbao-previous", "openssl"],
  "a node that an unfinished upgrade left with the old version",
  (product) => {
    const { OLD, NEW } = VERSIONS[product];
    const start = async () =>
      await startDrill({ product, nodes: 3, seal: SHAMIR, binary: requireBinary(`${product}-previous`) });
    const restart = async (node: OpenBaoNode, binary: string): Promise<void> => {
      await node.kill("SIGTERM");
      node.useBinary(binary);
      await node.start();
      await node.unseal();
    };

    it("gets the new version before it is started or unsealed, after an abort and a restart of sealwatch", async () => {
      await using fixture = await start();
      const { cluster } = fixture;
      const account = await reconfigureFromInit(fixture);
      const old = await cluster.activeNode();
      await runDrill(
        fixture,
        { command: `runbook upgrade prod version=${NEW} stable=1s` },
        {
          own_snapshot: answeredBy("alice", "yes"),
          rehearsed: doneBy("alice"),
          saved_by_hand: doneBy("alice"),
          "rolling[0].swap": async (moment) => {
            const node = currentNode(moment);
            await node.kill("SIGTERM");
            await node.start();
            await waitForRun(fixture, moment.loaded.run.id, "notices the missing install", ({ run }) =>
              run.status === "open" && run.phase.name === "manual" ? run.phase.progress?.includes(OLD) === true : true,
            );
            await upgraded([])(moment);
          },
          "rolling.swap": upgraded([]),
          "rolling.unseal": unsealed,
          "rolling.stop_leader": async (moment) => await currentNode(moment).kill("SIGTERM"),
          "rolling.swap_leader": abortedBy("alice", "the window has closed"),
        },
      );
      await (
        await fixture.stopApp()
      )();

      const stopped = await statusOf(fixture);
      expect(stopped.next).toMatchObject({ step: "start", nodes: [old.name], title: expect.stringContaining(NEW) });
      expect(stopped.next?.command).toMatch(/install .* && systemctl start/u);
      expect(await fixture.terminal("doctor")).toContain(stopped.next?.title);
      expect((await fixture.scrape()).match(/^sealwatch_problem\{.*/gmu)?.join("\n")).toMatch(
        /^sealwatch_problem\{.*"outdated-version"/mu,
      );

      await old.start();
      const sealed = await statusOf(fixture);
      expect(problemsIn(sealed)).toContain(`outdated-version ${old.name}`);
      expect(sealed.next).toMatchObject({ step: "update", command: expect.not.stringContaining("unseal") });
      const declined = await runDrill(
        fixture,
        { command: `runbook sealed-node prod ${old.name}` },
        { update: skippedBy("alice", "no binary"), go_on: answeredBy("alice", "no") },
      );
      expect(declined.ended.run).toMatchObject({ result: "stopped" });

      const recovered = await runDrill(
        fixture,
        { command: "runbook recover-cluster prod" },
        {
          ...RECOVERING,
          update: async (moment) =>
            await pasteOn(old, { fixture, account, commands: commandsOf(moment) }, requireBinary(product)),
        },
      );
      expect([recovered.ended.run, await versionsOf(cluster)]).toMatchObject([{ result: "resolved" }, [NEW, NEW, NEW]]);
    });

    it("is a problem after an upgrade by hand, is not handed the leadership, and is none after a rollback by hand", async () => {
      await using fixture = await start();
      const { cluster } = fixture;
      const account = await reconfigureFromInit(fixture);
      await fixture.scrape();
      const startAgain = await fixture.stopApp();
      for (const node of cluster.nodes) await node.kill("SIGTERM");
      for (const { directory } of cluster.nodes)
        await cp(dataDirectory(directory), `${directory}/copy`, { recursive: true });
      await startAll(cluster);
      const [old, standbys] = [await cluster.activeNode(), await standbysOf(cluster)];
      for (const node of standbys) {
        await node.kill("SIGTERM");
        await startedNew(product, node, []);
        await node.unseal();
        await waitUntilSettled(cluster);
      }
      await old.kill("SIGTERM");
      await cluster.activeNode();
      await startAgain();

      const stopped = await statusOf(fixture);
      const paste = { fixture, account, commands: [stopped.next?.command ?? ""] };
      await pasteOn(old, paste, requireBinary(product));
      expect(await versionsOf(cluster)).toEqual([NEW, NEW, NEW]);

      await restart(old, requireBinary(`${product}-previous`));
      await waitUntilSettled(cluster);
      const joined = await statusOf(fixture, ({ next }) => next?.step === "update");
      expect(joined.condition).toBe("Degraded");
      expect(joined.problems.flatMap(({ forbids }) => forbids)).toContainEqual(
        expect.objectContaining({ remedy: "step-down" }),
      );
      const declined = await runDrill(
        fixture,
        { command: "runbook recover-cluster prod" },
        { update: skippedBy("alice", "we go back"), go_on: answeredBy("alice", "no") },
      );
      expect(declined.ended.run).toMatchObject({ result: "stopped" });
      expect(await saidIn(fixture, declined)).not.toContain("Every node is healthy");

      for (const node of cluster.nodes) await node.kill("SIGTERM");
      for (const node of cluster.nodes) {
        await node.removeData();
        await cp(`${node.directory}/copy`, dataDirectory(node.directory), { recursive: true });
        node.useBinary(requireBinary(`${product}-previous`));
      }
      await startAll(cluster);
      await fixture.scrape();
      expect(problemsIn(await statusOf(fixture)).join()).not.toContain("outdated-version");
      await (await standbysOf(cluster))[0].kill("SIGTERM");
      const back = await statusOf(fixture);
      expect(back.next?.command).not.toContain("install");
      expect(problemsIn(back).join()).not.toContain("outdated-version");
    });
  },
);
