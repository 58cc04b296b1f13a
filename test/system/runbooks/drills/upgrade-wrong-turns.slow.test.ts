import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, it, jest } from "@jest/globals";
import { requireBinary } from "../../../support/binaries.ts";
import { describeOnBoth } from "../../../support/real.ts";
import { abortedBy, runDrill, doneBy, inSequence } from "./run-drill.ts";
import { startDrill } from "./drill-fixture.ts";
import { endDrill } from "./record.ts";
import {
  OFFERED,
  onRecoveredNodes,
  preparedBy,
  saidIn,
  startedNew,
  currentNode,
  unsealed,
  upgraded,
  VERSIONS,
} from "./upgrade-steps.ts";

jest.setTimeout(300_000);

describeOnBoth(
  ["vault", "vault-previous", "openbao", "openbao-previous", "openssl"],
  "upgrade on a real cluster, and wrong turns",
  (product) => {
    const { OLD, NEW } = VERSIONS[product];

    it("refuses an older version and a snapshot's name that is taken, and recovers in the same run when a second node is lost", async () => {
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
      const faults = new Set(["swap", "stop_leader"]);
      const finished = await runDrill(
        fixture,
        { command: `runbook upgrade prod version=${NEW} snapshot=before.snap stable=1s` },
        {
          ...preparedBy("alice"),
          "rolling.swap": async (moment) => {
            if (!faults.delete("swap")) return await upgraded([])(moment);
            await currentNode(moment).kill("SIGTERM");
            await cluster.nodes.find((other) => other !== currentNode(moment) && other !== leader)?.kill();
          },
          "rolling.swap withdrawn": async () => {},
          "rolling.unseal": unsealed,
          "rolling.stop_leader": async (moment) => {
            if (!faults.delete("stop_leader")) return await currentNode(moment).kill("SIGTERM");
            await cluster.nodes.find((other) => other !== currentNode(moment))?.kill();
          },
          "rolling.stop_leader withdrawn": async () => {},
          "rolling.swap_leader": async (moment) => await startedNew(product, currentNode(moment), []),
          "rolling.recovery.start_node": onRecoveredNodes(async (node) => node.pid ?? (await node.start())),
          "rolling.recovery.each.key_shares": onRecoveredNodes(async (node) => await node.unseal()),
        },
      );

      expect([...faults]).toEqual([]);
      expect(await saidIn(fixture, finished)).toContain("Keep `before.snap`");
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
        begun: "command /vault runbook upgrade",
        verified: `every node's own sys/health says ${NEW} and unsealed`,
      });
    });
  },
);
