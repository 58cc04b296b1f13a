import { expect, it, jest } from "@jest/globals";
import { waitFor } from "../../../../src/demo/wait-for.ts";
import { describeOnBoth } from "../../../support/real.ts";
import { answeredBy, approvedBy, playOut } from "./run-drill.ts";
import { startDrill } from "./drill-fixture.ts";
import { begin } from "../../../support/slack-actions.ts";
import { pathOf } from "./path-of.ts";
import { readActiveTime } from "./raft-of.ts";
import { endDrill } from "./record.ts";

describeOnBoth(
  ["vault", "openbao", "openssl"],
  "no-leader on a real cluster whose leader should not lead",
  (product) => {
    jest.setTimeout(300_000);

    it("with the leader's own machine unhealthy: hands over through the gate, and reports that the old leader comes back after 10 s", async () => {
      await using fixture = await startDrill({ product, nodes: 3, links: true });
      const { cluster } = fixture;
      const sick = await cluster.activeNode();
      sick.link?.delay(40);
      const ledSince = await readActiveTime(cluster, sick);

      const runId = await begin(fixture, { command: "runbook no-leader prod leader_sick=yes" });
      const played = playOut(fixture, runId, { hand_over: answeredBy("alice", "yes"), step_down: approvedBy("bob") });
      await waitFor("another leader", async () => ((await cluster.activeNode()) === sick ? undefined : true), {
        timeoutMs: 120_000,
      });
      // The new leader steps down while the third node is cut off, so only the old leader can win. The old leader
      // stands for election again after 10 s.
      const next = await cluster.activeNode();
      const third = cluster.nodes.find((node) => node !== next && node !== sick);
      third?.link?.cut();
      await waitFor(
        "the old leader leads again",
        async () => {
          if ((await cluster.activeNode()) === sick) return true;
          await cluster.call(next, "PUT", "sys/step-down");
          return undefined;
        },
        { timeoutMs: 100_000, everyMs: 2000 },
      );
      third?.link?.reconnect();
      const carried = await played;

      expect(carried.ended.run).toMatchObject({
        status: "finished",
        result: "stopped",
        text: expect.stringContaining(`\`${sick.name}\` stepped down, and won the election again`),
        gates: [{ outcome: "agreed" }],
      });
      expect(pathOf(carried.ended)).toEqual(expect.arrayContaining(["numbers", "hand_over", "step_down", "settled"]));
      expect(Date.parse(await readActiveTime(cluster, sick))).toBeGreaterThan(Date.parse(ledSince) + 10_000);
      await endDrill(fixture, carried, {
        name: "no-leader-sick-leader-steps-down",
        fault: "the leader's raft traffic 40 ms late; after its step-down two more, until it led again",
        cluster: "3 nodes, Shamir 2 of 3",
        begun: "/vault runbook no-leader prod leader_sick=yes",
        verified: "the old leader leads since later than its step-down, by its active_time",
      });
    });
  },
);
